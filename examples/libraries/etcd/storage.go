// The library's MemoryStorage, with a copy on eddy's simulated disk.

package main

import (
	"encoding/json"
	"fmt"
	"math"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// record is one atomic change. Any of its parts may be empty.
type record struct {
	State    raftpb.HardState
	Snapshot raftpb.Snapshot
	Entries  []raftpb.Entry
}

type storage struct {
	*raft.MemoryStorage
}

// recoverStorage replays the records that the node stored before it was killed.
func recoverStorage(stored []json.RawMessage) *storage {
	s := &storage{raft.NewMemoryStorage()}
	for _, text := range stored {
		s.remember(decode[record](text))
	}
	return s
}

// bootstrap begins the log with a snapshot that names the voters. It is the same on all nodes.
func (s *storage) bootstrap(voters int, data []byte) {
	first := raftpb.SnapshotMetadata{Index: 1, Term: 1}
	for id := 1; id <= voters; id++ {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(id))
	}
	s.save(record{
		State:    raftpb.HardState{Term: first.Term, Commit: first.Index},
		Snapshot: raftpb.Snapshot{Metadata: first, Data: data},
	})
}

// save stores a change. eddy holds back the messages that follow until the record is safe.
func (s *storage) save(change record) {
	if raft.IsEmptyHardState(change.State) && raft.IsEmptySnap(change.Snapshot) && len(change.Entries) == 0 {
		return
	}
	fmt.Fprintf(out, "store %s\n", encode(change))
	s.remember(change)
}

func (s *storage) remember(change record) {
	if !raft.IsEmptyHardState(change.State) {
		check(s.SetHardState(change.State))
	}
	if !raft.IsEmptySnap(change.Snapshot) {
		check(s.ApplySnapshot(change.Snapshot))
	}
	check(s.Append(change.Entries))
}

func (s *storage) snapshot() raftpb.Snapshot {
	return must(s.Snapshot())
}

// compact replaces the entries up to this index with a snapshot, and all records on the disk with one.
func (s *storage) compact(index uint64, data []byte) {
	state, _, err := s.InitialState()
	check(err)
	all := record{State: state, Snapshot: must(s.CreateSnapshot(index, nil, data))}
	if last := must(s.LastIndex()); last > index {
		all.Entries = must(s.Entries(index+1, last+1, math.MaxUint64))
	}
	check(s.Compact(index))
	fmt.Fprintf(out, "replace [%s]\n", encode(all))
}
