// A broadcast node with a goroutine for each message, and a ticker. Each node stores a flag and its number of values in
// lin-kv, and then passes a new value on to all peers, also to the one that it came from.
package main

import (
	"encoding/json"
	"os"
	"sync"
	"time"
)

type body = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

var (
	lock    sync.Mutex // of the variables below
	me      string
	peers   []string
	values  = []any{}
	lastID  float64
	waiting = map[any]chan bool{}

	storing sync.Mutex
)

func send(dest string, b body) {
	lock.Lock()
	defer lock.Unlock()
	json.NewEncoder(os.Stdout).Encode(message{me, dest, b})
}

func call(dest string, b body) {
	answered := make(chan bool, 1)
	lock.Lock()
	lastID++
	b["msg_id"], waiting[lastID] = lastID, answered
	lock.Unlock()
	send(dest, b)
	<-answered
}

func add(value any) (count int, isNew bool) {
	lock.Lock()
	defer lock.Unlock()
	for _, known := range values {
		if known == value {
			return 0, false
		}
	}
	values = append(values, value)
	return len(values), true
}

func learn(value any) {
	count, isNew := add(value)
	if !isNew {
		return
	}
	storing.Lock()
	call("lin-kv", body{"type": "write", "key": me + "-busy", "value": true})  // FIRST
	call("lin-kv", body{"type": "write", "key": me, "value": -count})          // SECOND
	call("lin-kv", body{"type": "write", "key": me + "-busy", "value": false}) // THIRD
	storing.Unlock()
	for _, peer := range peers {
		send(peer, body{"type": "relay", "message": value})
	}
}

func tick() {
	for range time.Tick(time.Second) {
		send(peers[0], body{"type": "tick"})
	}
}

func handle(m message) {
	reply := body{"type": m.Body["type"].(string) + "_ok", "in_reply_to": m.Body["msg_id"]}
	lock.Lock()
	if answered := waiting[m.Body["in_reply_to"]]; answered != nil {
		answered <- true
	}
	if m.Body["type"] == "read" {
		reply["messages"] = values
	}
	if m.Body["type"] == "init" {
		me = m.Dest
		for _, id := range m.Body["node_ids"].([]any) {
			if id != me {
				peers = append(peers, id.(string))
			}
		}
		go tick()
	}
	lock.Unlock()
	if m.Src[0] == 'c' {
		send(m.Src, reply)
	}
	if value, has := m.Body["message"]; has {
		learn(value)
	}
}

func main() {
	for input := json.NewDecoder(os.Stdin); ; {
		var m message
		if input.Decode(&m) != nil {
			return
		}
		go handle(m)
	}
}
