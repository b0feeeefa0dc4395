// Your node for the lab lin-kv-shards. README.md has the task; TASKS.md and GO.md explain the helper.
package main

import (
	"encoding/json"
	"log"

	"node/helper"
)

const shards = 12

var n = helper.NewNode()

// groups lists the nodes of each group. The first node is the controller. The others form groups of one, or of three
// if there are enough of them.
func groups() (all [][]string) {
	ids, size := n.NodeIDs(), 1
	if len(ids) >= 7 {
		size = 3
	}
	for first := 1; first+size <= len(ids); first += size {
		all = append(all, ids[first:first+size])
	}
	return all
}

// start is called first, and again after a kill, with the records that this node has stored.
func start(records []json.RawMessage) {
	log.Printf("%d shards, %d groups, %d stored records", shards, len(groups()), len(records))
}

// onOperation gets a read, a write or a cas, for the owner of the shard key % shards.
func onOperation(msg helper.Message) error {
	return &helper.Error{Code: helper.NotSupported, Text: "the store is not written yet"}
}

// onChange gets an add_member or a remove_member for the group of node_id. The controller performs it.
func onChange(msg helper.Message) error {
	return &helper.Error{Code: helper.NotSupported, Text: "changes are not written yet"}
}

func main() {
	n.OnStart(start)
	n.Handle("read", onOperation)
	n.Handle("write", onOperation)
	n.Handle("cas", onOperation)
	n.Handle("add_member", onChange)
	n.Handle("remove_member", onChange)
	n.Run()
}
