// A g-set on the helper for cooperative programs.
package main

import "encoding/json"

var elements, known = []int{}, map[int]bool{}

func learn(news ...int) {
	for _, element := range news {
		if !known[element] {
			known[element], elements = true, append(elements, element)
		}
	}
}

func gossip(me string, nodes []string) {
	After(200, func() {
		Send(me, nodes[Random.Intn(len(nodes))], map[string]any{"type": "gossip", "elements": elements})
		gossip(me, nodes)
	})
}

func main() {
	Run(func(message Message) {
		var body struct {
			Type            string
			Msg_id, Element int
			Node_ids        []string
			Elements        []int
		}
		json.Unmarshal(message.Body, &body)
		reply := map[string]any{"type": body.Type + "_ok", "in_reply_to": body.Msg_id}
		switch body.Type {
		case "init":
			gossip(message.Dest, body.Node_ids)
		case "add":
			learn(body.Element)
		case "read":
			reply["value"] = elements
		default:
			learn(body.Elements...)
			return
		}
		Send(message.Dest, message.Src, reply)
	})
}
