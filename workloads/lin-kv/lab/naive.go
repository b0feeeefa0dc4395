//go:build ignore

// A naive store: the first living node leads, and copies its values to the others. README.md shows how it fails.
package main

import (
	"encoding/json"
	"time"

	"node/helper"
)

var n = helper.NewNode()

const beatTime, deadTime = 500 * time.Millisecond, 1200 * time.Millisecond

var values = map[int]any{}
var heard = map[string]time.Duration{} // when each node's last heartbeat came

type operation struct {
	Type            string
	Key             int
	Value, From, To any
}

func leader() string {
	for _, node := range n.NodeIDs() {
		if node == n.ID() || n.Now()-heard[node] < deadTime {
			return node
		}
	}
	return n.ID()
}

func beat() {
	for _, node := range n.NodeIDs() {
		if leader() == n.ID() && node != n.ID() {
			n.Send(node, helper.Body{"type": "heartbeat", "values": values})
		}
	}
	n.After(beatTime, beat)
}

func onHeartbeat(msg helper.Message) error {
	heard[msg.Src] = n.Now()
	if leader() != msg.Src {
		return nil
	}
	return msg.Decode(&struct{ Values map[int]any }{values}) // adds to the map
}

func execute(request operation) helper.Body {
	value, exists := values[request.Key]
	switch {
	case request.Type == "write":
		values[request.Key] = request.Value
		return helper.Body{"type": "write_ok"}
	case !exists:
		return helper.Body{"type": "error", "code": 20}
	case request.Type == "read":
		return helper.Body{"type": "read_ok", "value": value}
	case value != request.From:
		return helper.Body{"type": "error", "code": 22}
	}
	values[request.Key] = request.To
	return helper.Body{"type": "cas_ok"}
}

func onOperation(msg helper.Message) error {
	var body operation
	if err := msg.Decode(&body); err != nil {
		return err
	}
	if leader() == n.ID() {
		return n.Reply(msg, execute(body))
	}
	reply, err := n.Call(leader(), msg.Body, time.Second)
	if err != nil {
		return err
	}
	return n.Reply(msg, reply.Body)
}

func main() {
	n.OnStart(func([]json.RawMessage) {
		for _, node := range n.NodeIDs() {
			heard[node] = n.Now()
		}
		beat()
	})
	n.Handle("heartbeat", onHeartbeat)
	n.Handle("read", onOperation)
	n.Handle("write", onOperation)
	n.Handle("cas", onOperation)
	n.Run()
}
