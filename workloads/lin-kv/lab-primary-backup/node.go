// Your node for the lab lin-kv-primary-backup. README.md has the task; TASKS.md and GO.md explain the helper.
package main

import (
	"encoding/json"

	"node/helper"
)

var n = helper.NewNode()

// A read, a write or a cas, which the primary must perform. Its copies have the same msg.Src and MsgID.
type operation struct {
	Type                 string
	MsgID                int `json:"msg_id"`
	Key, Value, From, To int
}

// Called first, and again after a kill. Servers start their heartbeats to the view service, n0, here.
func start(records []json.RawMessage) {
}

func onOperation(msg helper.Message) error {
	var request operation
	if err := msg.Decode(&request); err != nil {
		return err
	}
	return n.Reply(msg, helper.Body{"type": "error", "code": 10, "text": "the store is not written yet"})
}

func main() {
	n.OnStart(start)
	n.Handle("read", onOperation)
	n.Handle("write", onOperation)
	n.Handle("cas", onOperation)
	n.Run()
}
