//go:build ignore

// Naive ids: the name of the node and a counter. README.md shows how they fail.
package main

import (
	"fmt"

	"node/helper"
)

var n = helper.NewNode()

var counter int

func onGenerate(msg helper.Message) error {
	counter++
	return n.Reply(msg, helper.Body{"type": "generate_ok", "id": fmt.Sprintf("%s-%d", n.ID(), counter)})
}

func main() {
	n.Handle("generate", onGenerate)
	n.Run()
}
