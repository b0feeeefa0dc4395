//go:build ignore

// A naive store: after a change, nodes send away the keys that they have lost. README.md shows how it fails.
package main

import (
	"encoding/json"
	"sort"
	"time"

	"node/helper"
)

var n = helper.NewNode()

const moveTime = 500 * time.Millisecond // surely enough for the keys to arrive

var members []string
var values = map[int]any{}

// body has the members of all messages.
type body struct {
	Type            string
	Key             int
	Value, From, To any
	Members         []string
	NodeID          string `json:"node_id"`
}

func owner(key int) string {
	return members[key%len(members)]
}

func onMembers(msg helper.Message, b body) error {
	members = b.Members
	for _, key := range sortedKeys() {
		if owner(key) != n.ID() {
			n.Send(owner(key), helper.Body{"type": "take", "key": key, "value": values[key]})
			delete(values, key)
		}
	}
	return nil
}

func sortedKeys() (keys []int) {
	for key := range values {
		keys = append(keys, key)
	}
	sort.Ints(keys)
	return keys
}

func onTake(msg helper.Message, b body) error {
	values[b.Key] = b.Value
	return nil
}

func onChange(msg helper.Message, b body) error {
	isMember := map[string]bool{}
	for _, node := range members {
		isMember[node] = true
	}
	isMember[b.NodeID] = b.Type == "add_member"
	var wanted []string
	for _, node := range n.NodeIDs()[1:] {
		if isMember[node] {
			wanted = append(wanted, node)
		}
	}
	if len(wanted) == 0 || b.NodeID == n.NodeIDs()[0] {
		return n.Reply(msg, helper.Body{"type": "error", "code": 22})
	}
	for _, node := range n.NodeIDs() {
		n.Send(node, helper.Body{"type": "members", "members": wanted})
	}
	n.Sleep(moveTime)
	return n.Reply(msg, helper.Body{"type": b.Type + "_ok"})
}

func execute(request body) helper.Body {
	value, exists := values[request.Key]
	switch {
	case request.Type == "write":
		values[request.Key] = request.Value
		return helper.Body{"type": "write_ok"}
	case !exists:
		return helper.Body{"type": "error", "code": 20}
	case request.Type == "read":
		return helper.Body{"type": "read_ok", "value": value}
	case value != request.From:
		return helper.Body{"type": "error", "code": 22}
	}
	values[request.Key] = request.To
	return helper.Body{"type": "cas_ok"}
}

func onOperation(msg helper.Message, b body) error {
	if owner(b.Key) == n.ID() {
		return n.Reply(msg, execute(b))
	}
	reply, err := n.Call(owner(b.Key), msg.Body, time.Second)
	if err != nil {
		return err
	}
	return n.Reply(msg, reply.Body)
}

func handle(handler func(helper.Message, body) error, types ...string) {
	for _, typ := range types {
		n.Handle(typ, func(msg helper.Message) error {
			var b body
			if err := msg.Decode(&b); err != nil {
				return err
			}
			return handler(msg, b)
		})
	}
}

func main() {
	n.OnStart(func([]json.RawMessage) { members = n.NodeIDs()[1:] })
	handle(onMembers, "members")
	handle(onTake, "take")
	handle(onChange, "add_member", "remove_member")
	handle(onOperation, "read", "write", "cas")
	n.Run()
}
