//go:build ignore

// Naive transactions: a node works on its own copy, and passes on each write. README.md shows how it fails.
package main

import "node/helper"

var n = helper.NewNode()

var values = map[any]any{}

func tellOthers(body helper.Body) {
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.Send(node, body)
		}
	}
}

func onTxn(msg helper.Message) error {
	var body struct{ Txn [][]any }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	for _, step := range body.Txn {
		kind, key, value := step[0], step[1], step[2]
		if kind == "w" {
			values[key] = value
			tellOthers(helper.Body{"type": "put", "key": key, "value": value})
		}
		step[2] = values[key]
	}
	return n.Reply(msg, helper.Body{"type": "txn_ok", "txn": body.Txn})
}

func onPut(msg helper.Message) error {
	var body struct{ Key, Value any }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	values[body.Key] = body.Value
	return nil
}

func main() {
	n.Handle("txn", onTxn)
	n.Handle("put", onPut)
	n.Run()
}
