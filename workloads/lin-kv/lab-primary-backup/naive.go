//go:build ignore

// A naive pair: n1 is the primary, and n2 takes over if n1 is silent. README.md shows how it fails.
package main

import (
	"time"

	"node/helper"
)

var n = helper.NewNode()

var values = map[int]int{}
var primary = "n1"

type operation struct {
	Type                 string
	Key, Value, From, To int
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
	var request operation
	if err := msg.Decode(&request); err != nil {
		return err
	}
	for n.ID() != primary {
		reply, err := n.Call(primary, msg.Body, 500*time.Millisecond)
		if err == nil || helper.ErrorCode(err) != helper.Timeout {
			return n.Reply(msg, reply.Body)
		}
		primary = "n2" // no answer: the primary must be dead
	}
	if n.ID() == "n1" { // if the backup does not answer, it must be dead
		_, _ = n.Call("n2", helper.Body{"type": "forward", "request": msg.Body}, 200*time.Millisecond)
	}
	return n.Reply(msg, execute(request))
}

func onForward(msg helper.Message) error {
	var body struct{ Request operation }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	execute(body.Request)
	return n.Reply(msg, helper.Body{"type": "forward_ok"})
}

func main() {
	n.Handle("forward", onForward)
	n.Handle("read", onOperation)
	n.Handle("write", onOperation)
	n.Handle("cas", onOperation)
	n.Run()
}
