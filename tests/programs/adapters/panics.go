// An echo node that panics in a cluster of one, and in another place at its fifth request.
package main

import (
	"encoding/json"
	"os"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func answer(count int, body map[string]any) map[string]any {
	if count == 0 && len(body["node_ids"].([]any)) == 1 {
		panic("out of luck")
	}
	if count == 5 && os.Getenv("ADAPTER_MODE") != "lucky" {
		panic("out of luck") // LATE
	}
	return map[string]any{"type": body["type"].(string) + "_ok", "in_reply_to": body["msg_id"], "echo": body["echo"]}
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for count := 0; ; count++ {
		var m message
		if input.Decode(&m) != nil || output.Encode(message{m.Dest, m.Src, answer(count, m.Body)}) != nil {
			return
		}
	}
}
