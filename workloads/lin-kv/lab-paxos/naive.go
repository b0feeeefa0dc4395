//go:build ignore

// A naive store: read from a majority, then write to a majority, with no promises. README.md shows how it fails.
package main

import (
	"encoding/json"
	"time"

	"node/helper"
)

var n = helper.NewNode()

// A version is a stamp and a value. In JSON it is [[time, writer], value].
type version struct {
	time   int
	writer string
	value  any
}

func (v version) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{[]any{v.time, v.writer}, v.value})
}

func (v *version) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[]any{&[]any{&v.time, &v.writer}, &v.value})
}

func newer(a, b version) version {
	if b.time > a.time || b.time == a.time && b.writer > a.writer {
		return b
	}
	return a
}

type operation struct {
	Type            string
	Key             int
	Value, From, To any
}

var copies = map[int]version{}

func onQuestion(msg helper.Message) error {
	var body struct {
		Key  int
		Copy version
	}
	if err := msg.Decode(&body); err != nil {
		return err
	}
	if msg.Type() == "get" {
		return n.Reply(msg, helper.Body{"type": "get_ok", "copy": copies[body.Key]})
	}
	copies[body.Key] = newer(copies[body.Key], body.Copy)
	return n.Reply(msg, helper.Body{"type": "put_ok"})
}

// askMajority asks the other nodes. Once they and this node are a majority, it goes on with the newest of their copies.
func askMajority(question helper.Body, own version, then func(newest version)) {
	newest, missing := own, len(n.NodeIDs())/2
	onReply := func(reply helper.Message, err error) {
		var body struct{ Copy version }
		if err == nil && reply.Decode(&body) == nil {
			newest = newer(newest, body.Copy)
			if missing--; missing == 0 {
				then(newest)
			}
		}
	}
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.RPC(node, question, time.Second, onReply)
		}
	}
}

// execute returns the new value and the reply.
func execute(request operation, value any) (any, helper.Body) {
	switch {
	case request.Type == "write":
		return request.Value, helper.Body{"type": "write_ok"}
	case value == nil:
		return value, helper.Body{"type": "error", "code": 20}
	case request.Type == "read":
		return value, helper.Body{"type": "read_ok", "value": value}
	case value != request.From:
		return value, helper.Body{"type": "error", "code": 22}
	}
	return request.To, helper.Body{"type": "cas_ok"}
}

func change(msg helper.Message) error {
	var body operation
	if err := msg.Decode(&body); err != nil {
		return err
	}
	askMajority(helper.Body{"type": "get", "key": body.Key}, copies[body.Key], func(old version) {
		value, reply := execute(body, old.value)
		next := version{old.time + 1, n.ID(), value}
		copies[body.Key] = newer(copies[body.Key], next)
		askMajority(helper.Body{"type": "put", "key": body.Key, "copy": next}, next, func(version) {
			n.Reply(msg, reply)
		})
	})
	return nil
}

func main() {
	n.Handle("get", onQuestion)
	n.Handle("put", onQuestion)
	n.Handle("read", change)
	n.Handle("write", change)
	n.Handle("cas", change)
	n.Run()
}
