// Stores each number that it hands out.
package main

import (
	"encoding/json"
	"fmt"

	"node/helper"
)

func main() {
	n, count := helper.NewNode(), 0
	n.OnStart(func(records []json.RawMessage) { count = len(records) })
	n.Handle("generate", func(msg helper.Message) error {
		count++
		n.Store(count)
		return n.Reply(msg, helper.Body{"type": "generate_ok", "id": fmt.Sprint(n.ID(), "/", count)})
	})
	n.Run()
}
