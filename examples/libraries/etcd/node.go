// lin-kv on etcd's raft, for `eddy sim --cooperative`.
//
// A RawNode has no goroutine, clock, network or disk. It takes ticks, messages and proposals, and hands back a Ready:
// what to store, what to send and what to apply, in this order.

package main

import (
	"io"
	"log"
	"sort"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

const (
	tickMs         = 50
	heartbeatTicks = 2
	electionTicks  = 8
	snapshotEvery  = 10 // entries; so few that short runs compact their logs and send snapshots
)

// raftBody carries a message of the library.
type raftBody struct {
	Header
	Raft raftpb.Message `json:"raft"`
}

type node struct {
	name    string
	names   []string // of all nodes, sorted; Raft's ids count them from 1
	raft    *raft.RawNode
	storage *storage
	kv      *KV
	applied uint64
}

func main() {
	n := &node{}
	Run(n.handle)
}

func (n *node) handle(message Message) {
	if n.storage == nil {
		n.storage = recoverStorage(message.Stored)
	}
	switch header := decode[Header](message.Body); {
	case header.Type == "init":
		n.start(decode[Init](message.Body))
		Send(n.name, message.Src, header.ok())
	case n.raft == nil:
		return // The message has overtaken init.
	case header.Type == "read" || header.Type == "write" || header.Type == "cas":
		n.propose(n.kv.Accept(message.Src, message.Body))
	default:
		// Step fails for a proposal that has come too late to a former leader. Its client gets no answer.
		_ = n.raft.Step(decode[raftBody](message.Body).Raft)
	}
	n.advance()
}

func (n *node) start(init Init) {
	n.name, n.names = init.NodeID, init.NodeIDs
	sort.Strings(n.names)
	n.kv = NewKV(func(client string, reply Reply) { Send(n.name, client, reply) })
	if raft.IsEmptySnap(n.storage.snapshot()) {
		n.storage.bootstrap(len(n.names), n.kv.Snapshot())
	}
	n.restore(n.storage.snapshot())
	seedLibrary()
	n.raft = must(raft.NewRawNode(&raft.Config{
		ID:              uint64(sort.SearchStrings(n.names, n.name) + 1),
		ElectionTick:    electionTicks,
		HeartbeatTick:   heartbeatTicks,
		Storage:         n.storage,
		Applied:         n.applied,
		MaxSizePerMsg:   256, // bytes, or about three entries
		MaxInflightMsgs: 16,
		CheckQuorum:     true,
		PreVote:         true,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	After(tickMs, n.tick)
}

func (n *node) tick() {
	n.raft.Tick()
	n.advance()
	After(tickMs, n.tick)
}

// propose hands a command to the library, which forwards it to the leader, or drops it at once if it knows of none.
func (n *node) propose(command Command) {
	if n.raft.Propose(encode(command)) == raft.ErrProposalDropped {
		Send(n.name, command.Client, command.refuse(temporarilyUnavailable))
	}
}

// advance does all that the library asks for.
func (n *node) advance() {
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.storage.save(record{State: ready.HardState, Snapshot: ready.Snapshot, Entries: ready.Entries})
		n.send(ready.Messages)
		if !raft.IsEmptySnap(ready.Snapshot) {
			n.restore(ready.Snapshot)
		}
		n.apply(ready.CommittedEntries)
		n.raft.Advance(ready)
	}
	if n.applied >= n.storage.snapshot().Metadata.Index+snapshotEvery {
		n.storage.compact(n.applied, n.kv.Snapshot())
	}
}

// send gives each message a type that tells what it is, since eddy's reports and searches go by types.
func (n *node) send(messages []raftpb.Message) {
	for _, message := range messages {
		body := raftBody{Header: Header{Type: message.Type.String()}, Raft: message}
		if message.Reject {
			body.Type += "Reject"
		}
		Send(n.name, n.names[message.To-1], body)
		if message.Type == raftpb.MsgSnap {
			// Until this report the leader sends that follower no entries, even if the snapshot is lost.
			n.raft.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
}

func (n *node) restore(snapshot raftpb.Snapshot) {
	n.kv.Restore(snapshot.Data)
	n.applied = snapshot.Metadata.Index
}

func (n *node) apply(entries []raftpb.Entry) {
	for _, entry := range entries {
		if len(entry.Data) > 0 { // Each leader begins with an empty entry.
			n.kv.Apply(entry.Index, entry.Data)
		}
		n.applied = entry.Index
	}
}
