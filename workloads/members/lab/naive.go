//go:build ignore

// A naive failure detector: a node that has been silent is struck off the list. README.md shows how it fails.
package main

import (
	"encoding/json"
	"time"

	"node/helper"
)

var n = helper.NewNode()

var members []string
var heard = map[string]bool{} // since the last roll call

func rollCall() {
	var alive []string
	for _, node := range members {
		if node == n.ID() {
			alive = append(alive, node)
		} else if heard[node] {
			alive = append(alive, node)
			n.Send(node, helper.Body{"type": "here"})
		}
	}
	members, heard = alive, map[string]bool{}
	n.After(2*time.Second, rollCall)
}

func onHere(msg helper.Message) error {
	heard[msg.Src] = true
	return nil
}

func onMembers(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "members_ok", "members": members})
}

func main() {
	n.OnStart(func([]json.RawMessage) {
		members = n.NodeIDs()
		for _, node := range members {
			heard[node] = true
		}
		n.After(time.Second, rollCall)
	})
	n.Handle("here", onHere)
	n.Handle("members", onMembers)
	n.Run()
}
