//go:build ignore

// A naive broadcast: a node tells each value once to all others. README.md shows how it fails.
package main

import (
	"sort"

	"node/helper"
)

var n = helper.NewNode()

var values = map[int]bool{}

func tellOthers(body helper.Body) {
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.Send(node, body)
		}
	}
}

func onBroadcast(msg helper.Message) error {
	var body struct{ Message int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	values[body.Message] = true
	tellOthers(helper.Body{"type": "news", "value": body.Message})
	return n.Reply(msg, helper.Body{"type": "broadcast_ok"})
}

func onNews(msg helper.Message) error {
	var body struct{ Value int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	values[body.Value] = true
	return nil
}

func onRead(msg helper.Message) error {
	list := []int{}
	for value := range values {
		list = append(list, value)
	}
	sort.Ints(list)
	return n.Reply(msg, helper.Body{"type": "read_ok", "messages": list})
}

func onTopology(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "topology_ok"})
}

func main() {
	n.Handle("broadcast", onBroadcast)
	n.Handle("news", onNews)
	n.Handle("read", onRead)
	n.Handle("topology", onTopology)
	n.Run()
}
