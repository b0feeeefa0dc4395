// As echo.py.
package main

import (
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var guard sync.Mutex
var count int32

func reply(request message, body map[string]any) {
	body["in_reply_to"] = request.Body["msg_id"]
	json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, body})
}

func choose(text any, number int32) any {
	if number == 3 {
		return "wrong" // WRONG
	}
	return text
}

func handleEcho(request message) {
	number := atomic.AddInt32(&count, 1) // FIRST
	if number == 3 && os.Args[1] == "returns" {
		return // RETURNS
	}
	if number >= 3 && os.Args[1] == "waits" {
		guard.Lock() // WAITS
	}
	for number == 3 && os.Args[1] == "spins" { // SPINS
		atomic.AddInt32(&count, 0) // SPINS
	}
	reply(request, map[string]any{"type": "echo_ok", "echo": choose(request.Body["echo"], number)}) // SENDS
}

func main() {
	guard.Lock()
	for input := json.NewDecoder(os.Stdin); ; {
		var request message
		if input.Decode(&request) != nil {
			return
		}
		if request.Body["type"] == "init" {
			reply(request, map[string]any{"type": "init_ok"})
		} else {
			go handleEcho(request)
		}
	}
}
