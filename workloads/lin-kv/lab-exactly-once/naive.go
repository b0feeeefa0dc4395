//go:build ignore

// A naive server: it performs every request that arrives. README.md shows how it fails.
package main

import "node/helper"

var n = helper.NewNode()

var values = map[int]int{}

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
	return n.Reply(msg, execute(request))
}

func main() {
	n.Handle("read", onOperation)
	n.Handle("write", onOperation)
	n.Handle("cas", onOperation)
	n.Run()
}
