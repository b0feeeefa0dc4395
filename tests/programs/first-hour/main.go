// A first node in Go. It answers with the wrong text.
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

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		var m message
		if input.Decode(&m) != nil {
			return
		}
		reply := map[string]any{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
		if m.Body["type"] == "echo" {
			reply["echo"] = m.Body["type"]
		}
		json.NewEncoder(os.Stdout).Encode(message{m.Dest, m.Src, reply})
	}
}
