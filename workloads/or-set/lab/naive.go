//go:build ignore

// A naive replicated set: a node applies each change, and tells it to all others. README.md shows how it fails.
package main

import (
	"sort"

	"node/helper"
)

var n = helper.NewNode()

var elements = map[int]bool{}

func elementOf(msg helper.Message) int {
	var body struct{ Element int }
	if err := msg.Decode(&body); err != nil {
		panic(err)
	}
	return body.Element
}

func tellOthers(body helper.Body) {
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.Send(node, body)
		}
	}
}

func onAdd(msg helper.Message) error {
	elements[elementOf(msg)] = true
	tellOthers(helper.Body{"type": "added", "element": elementOf(msg)})
	return n.Reply(msg, helper.Body{"type": "add_ok"})
}

func onAdded(msg helper.Message) error {
	elements[elementOf(msg)] = true
	return nil
}

func onRemove(msg helper.Message) error {
	delete(elements, elementOf(msg))
	tellOthers(helper.Body{"type": "removed", "element": elementOf(msg)})
	return n.Reply(msg, helper.Body{"type": "remove_ok"})
}

func onRemoved(msg helper.Message) error {
	delete(elements, elementOf(msg))
	return nil
}

func onRead(msg helper.Message) error {
	list := []int{}
	for element := range elements {
		list = append(list, element)
	}
	sort.Ints(list)
	return n.Reply(msg, helper.Body{"type": "read_ok", "value": list})
}

func main() {
	n.Handle("add", onAdd)
	n.Handle("added", onAdded)
	n.Handle("remove", onRemove)
	n.Handle("removed", onRemoved)
	n.Handle("read", onRead)
	n.Run()
}
