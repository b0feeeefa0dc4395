// A g-set with goroutines. Its gossip shows the time, random numbers and the order of a map, and makes garbage.
package main

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"time"
)

type object = map[string]any
type message struct {
	Src, Dest string
	Body      struct {
		Type            string
		Msg_id, Element *int
		Node_ids        []string
		Elements        []int
	}
}

var elements, garbage = map[int]bool{}, []byte{}

func list() []int {
	all := []int{}
	for element := range elements {
		all = append(all, element)
	}
	return all
}

func main() {
	var first message
	var ticks <-chan time.Time
	inbox, out := make(chan message), json.NewEncoder(os.Stdout)
	go func() {
		for in, m := json.NewDecoder(os.Stdin), (message{}); in.Decode(&m) == nil; m = (message{}) {
			inbox <- m
		}
		os.Exit(0)
	}()
	for {
		select {
		case now := <-ticks:
			garbage = make([]byte, 1<<16)
			rand.Read(garbage[:1])
			peer := first.Body.Node_ids[int(garbage[0])%len(first.Body.Node_ids)]
			out.Encode(object{"src": first.Dest, "dest": peer, "body": object{"type": "gossip", "elements": list(), "noise": now}})
		case m := <-inbox:
			reply := object{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.Msg_id}
			switch m.Body.Type {
			case "init":
				first, ticks = m, time.Tick(200*time.Millisecond)
			case "add":
				elements[*m.Body.Element] = true
			case "read":
				reply["value"] = list()
			default:
				for _, element := range m.Body.Elements {
					elements[element] = true
				}
				continue
			}
			out.Encode(object{"src": m.Dest, "dest": m.Src, "body": reply})
		}
	}
}
