// As node.py.
package main

import "node/helper"

const MISTAKE = "none"

func main() {
	n := helper.NewNode()
	values, asked := []any{}, 0
	valueOf := func(m helper.Message) any {
		var body struct{ Message any }
		m.Decode(&body)
		return body.Message
	}

	n.Handle("topology", func(m helper.Message) error { return n.Reply(m, helper.Body{"type": "topology_ok"}) })
	n.Handle("read", func(m helper.Message) error {
		return n.Reply(m, helper.Body{"type": "read_ok", "messages": values})
	})
	n.Handle("gossip", func(m helper.Message) error {
		values = append(values, valueOf(m))
		return nil
	})
	n.Handle("broadcast", func(m helper.Message) error {
		asked++
		if MISTAKE == "refuses" && asked%2 == 0 {
			return n.Reply(m, helper.Body{"type": "error", "code": 10, "text": "not today"})
		}
		values = append(values, valueOf(m))
		if MISTAKE == "repeats" {
			values = append(values, valueOf(m))
		}
		for _, peer := range n.NodeIDs() {
			if peer != n.ID() && MISTAKE != "hides" {
				n.Send(peer, helper.Body{"type": "gossip", "message": valueOf(m)})
			}
		}
		if (MISTAKE == "drops" && asked == 3) || (MISTAKE == "hangs" && asked >= 3) {
			return nil
		}
		return n.Reply(m, helper.Body{"type": "broadcast_ok"})
	})
	n.Run()
}
