//go:build ignore

// A naive echo: the node remembers the request, and answers it 100 ms later. README.md shows how it fails.
package main

import (
	"time"

	"node/helper"
)

var n = helper.NewNode()

var request helper.Message
var body struct{ Echo any }

func onEcho(msg helper.Message) error {
	request = msg
	n.After(100*time.Millisecond, answer)
	return msg.Decode(&body)
}

func answer() {
	n.Reply(request, helper.Body{"type": "echo_ok", "echo": body.Echo})
}

func main() {
	n.Handle("echo", onEcho)
	n.Run()
}
