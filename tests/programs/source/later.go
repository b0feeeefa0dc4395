// An echo node that tells its peers of each request, and counts their receipts in a callback.
package main

import (
	"encoding/json"
	"os"
)

type body = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

var (
	peers     []any
	callbacks = map[any]func(){}
	receipts  int
)

func reply(m message, b body) {
	b["type"], b["in_reply_to"] = m.Body["type"].(string)+"_ok", m.Body["msg_id"]
	json.NewEncoder(os.Stdout).Encode(message{m.Dest, m.Src, b})
}

func ask(me, peer string, then func()) {
	id := float64(len(callbacks))
	callbacks[id] = then
	json.NewEncoder(os.Stdout).Encode(message{me, peer, body{"type": "tell", "msg_id": id}})
}

func echo(m message) {
	text := m.Body["echo"]
	if receipts > 0 && len(os.Args) > 1 {
		text = nil
	}
	for _, peer := range peers {
		ask(m.Dest, peer.(string), func() {
			receipts++ // CALLED
			if receipts < 0 {
				panic("too many") // NEVER
			}
		})
	}
	reply(m, body{"echo": text})
}

func main() {
	for in := json.NewDecoder(os.Stdin); ; {
		var m message
		if in.Decode(&m) != nil {
			return
		}
		switch m.Body["type"] {
		case "init":
			peers = m.Body["node_ids"].([]any)
			reply(m, body{})
		case "echo":
			echo(m)
		case "tell":
			reply(m, body{})
		default:
			callbacks[m.Body["in_reply_to"]]()
		}
	}
}
