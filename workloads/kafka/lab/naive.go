//go:build ignore

// A naive log: each node has a copy, appends to it, and tells the others. README.md shows how it fails.
package main

import "node/helper"

var n = helper.NewNode()

var logs = map[string][]int{}

type entry struct {
	Key string
	Msg int
}

func tellOthers(body helper.Body) {
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.Send(node, body)
		}
	}
}

func onSend(msg helper.Message) error {
	var body entry
	if err := msg.Decode(&body); err != nil {
		return err
	}
	logs[body.Key] = append(logs[body.Key], body.Msg)
	tellOthers(helper.Body{"type": "copy", "key": body.Key, "msg": body.Msg})
	return n.Reply(msg, helper.Body{"type": "send_ok", "offset": len(logs[body.Key]) - 1})
}

func onCopy(msg helper.Message) error {
	var body entry
	if err := msg.Decode(&body); err != nil {
		return err
	}
	logs[body.Key] = append(logs[body.Key], body.Msg)
	return nil
}

func onPoll(msg helper.Message) error {
	var body struct{ Offsets map[string]int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	msgs := map[string][][2]int{}
	for key, offset := range body.Offsets {
		msgs[key] = [][2]int{}
		for ; offset < len(logs[key]); offset++ {
			msgs[key] = append(msgs[key], [2]int{offset, logs[key][offset]})
		}
	}
	return n.Reply(msg, helper.Body{"type": "poll_ok", "msgs": msgs})
}

func onCommit(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "commit_offsets_ok"})
}

func onList(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "list_committed_offsets_ok", "offsets": helper.Body{}})
}

func main() {
	n.Handle("send", onSend)
	n.Handle("copy", onCopy)
	n.Handle("poll", onPoll)
	n.Handle("commit_offsets", onCommit)
	n.Handle("list_committed_offsets", onList)
	n.Run()
}
