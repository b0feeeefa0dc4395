//go:build ignore

// A naive register: a write waits for a majority, and a read asks nobody. README.md shows how it fails.
package main

import (
	"time"

	"node/helper"
)

var n = helper.NewNode()

var values = map[int]any{}

type operation struct {
	Key   int
	Value any
}

func onWrite(msg helper.Message) error {
	var body operation
	if err := msg.Decode(&body); err != nil {
		return err
	}
	missing := len(n.NodeIDs()) / 2 // with this node, they are a majority
	onReply := func(_ helper.Message, err error) {
		if err == nil {
			if missing--; missing == 0 {
				n.Reply(msg, helper.Body{"type": "write_ok"})
			}
		}
	}
	values[body.Key] = body.Value
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.RPC(node, helper.Body{"type": "copy", "key": body.Key, "value": body.Value}, time.Second, onReply)
		}
	}
	return nil
}

func onCopy(msg helper.Message) error {
	var body operation
	if err := msg.Decode(&body); err != nil {
		return err
	}
	values[body.Key] = body.Value
	return n.Reply(msg, helper.Body{"type": "copy_ok"})
}

func onRead(msg helper.Message) error {
	var body operation
	if err := msg.Decode(&body); err != nil {
		return err
	}
	return n.Reply(msg, helper.Body{"type": "read_ok", "value": values[body.Key]})
}

func main() {
	n.Handle("write", onWrite)
	n.Handle("copy", onCopy)
	n.Handle("read", onRead)
	n.Run()
}
