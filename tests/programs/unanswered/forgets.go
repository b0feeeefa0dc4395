// A broadcast node that never replies to a broadcast.
package main

import (
	"encoding/json"
	"os"
	"sync"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var guard sync.Mutex
var values = []any{}

func reply(request message, body map[string]any) {
	guard.Lock()
	defer guard.Unlock()
	body["in_reply_to"] = request.Body["msg_id"]
	json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, body})
}

func handleBroadcast(request message) {
	guard.Lock()
	values = append(values, request.Body["message"])
	guard.Unlock() // FORGETS
}

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		var request message
		if input.Decode(&request) != nil {
			return
		}
		switch kind := request.Body["type"].(string); kind {
		case "broadcast":
			go handleBroadcast(request)
		case "read":
			guard.Lock()
			known := append([]any{}, values...)
			guard.Unlock()
			reply(request, map[string]any{"type": "read_ok", "messages": known})
		default:
			reply(request, map[string]any{"type": kind + "_ok"})
		}
	}
}
