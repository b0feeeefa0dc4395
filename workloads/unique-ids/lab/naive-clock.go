//go:build ignore

// Naive ids: the time of day and the name of the node. README.md shows how they fail.
package main

import (
	"fmt"

	"node/helper"
)

var n = helper.NewNode()

func onGenerate(msg helper.Message) error {
	id := fmt.Sprintf("%d-%s", n.Wall().UnixMilli(), n.ID())
	return n.Reply(msg, helper.Body{"type": "generate_ok", "id": id})
}

func main() {
	n.Handle("generate", onGenerate)
	n.Run()
}
