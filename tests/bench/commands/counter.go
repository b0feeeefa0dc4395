// A counter for commands.sh, with a goroutine for each message. Another one gossips the counts of all nodes.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"time"
)

type message struct {
	Src  string
	Body struct {
		Type    string
		ID      int      `json:"msg_id"`
		NodeID  string   `json:"node_id"`
		NodeIDs []string `json:"node_ids"`
		Delta   int
		Counts  map[string]int
	}
}

var (
	lock   sync.Mutex
	me     string
	counts = map[string]int{}
)

func send(dest string, body map[string]any) {
	json.NewEncoder(os.Stdout).Encode(map[string]any{"src": me, "dest": dest, "body": body})
}

func gossip(nodes []string) {
	for range time.Tick(300 * time.Millisecond) {
		lock.Lock()
		for _, peer := range nodes {
			if peer != me {
				send(peer, map[string]any{"type": "gossip", "counts": counts})
			}
		}
		lock.Unlock()
	}
}

func handle(m message) {
	lock.Lock()
	defer lock.Unlock()
	reply := map[string]any{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.ID}
	switch m.Body.Type {
	case "gossip":
		for node, count := range m.Body.Counts {
			if count > counts[node] {
				counts[node] = count // MERGE
			}
		}
		return
	case "read":
		sum := 0
		for _, count := range counts {
			sum += count
		}
		reply["value"] = sum
	case "add":
		counts[me] += m.Body.Delta
	case "init":
		me = m.Body.NodeID
		go gossip(m.Body.NodeIDs)
	}
	send(m.Src, reply)
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		go handle(m)
	}
}
