// Echoes in the style of Maelstrom's library.
package main

import (
	"encoding/json"

	"node/helper"
)

func main() {
	n := helper.NewNode()
	n.Handle("echo", func(msg helper.Message) error {
		var body map[string]any
		if err := json.Unmarshal(msg.Body, &body); err != nil {
			return err
		}
		return n.Reply(msg, helper.Body{"type": "echo_ok", "echo": body["echo"]})
	})
	n.Run()
}
