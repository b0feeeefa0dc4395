//go:build ignore

// A naive counter: it uses a key of seq-kv like a variable. README.md shows two ways in which it fails.
package main

import "node/helper"

var n = helper.NewNode()

var kv = n.KV("seq-kv")

func onAdd(msg helper.Message) error {
	var body struct{ Delta int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	total := 0
	kv.Read("total", &total) // there is no value before the first write
	kv.Write("total", total+body.Delta)
	return n.Reply(msg, helper.Body{"type": "add_ok"})
}

func onRead(msg helper.Message) error {
	total := 0
	kv.Read("total", &total)
	return n.Reply(msg, helper.Body{"type": "read_ok", "value": total})
}

func main() {
	n.Handle("add", onAdd)
	n.Handle("read", onRead)
	n.Run()
}
