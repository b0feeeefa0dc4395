// A workaround for the library's livelocks, which examples/libraries/README.md describes. They have one cause: a follower refuses
// requests that reach back into its snapshot. A snapshot holds only committed entries, and every leader of the current
// term has those, too. So the follower may skip that part of a request without comparing anything.

package main

import (
	"strconv"

	"github.com/hashicorp/raft"
)

// retry gets a request that the library has refused. If the request reaches into the node's snapshot, retry submits
// the rest of it, and returns that result. The library still checks the term. No other request may run meanwhile.
func (n *node) retry(request any, refusal raft.RPCResponse) raft.RPCResponse {
	compacted := must(strconv.ParseUint(n.raft.Stats()["last_snapshot_index"], 10, 64))
	switch request := request.(type) {
	case *raft.AppendEntriesRequest:
		if compacted > 0 && request.PrevLogEntry <= compacted {
			return n.appendAfter(compacted, *request)
		}
	case *raft.InstallSnapshotRequest:
		if request.LastLogIndex <= compacted {
			return n.skipSnapshot(request)
		}
	}
	return refusal
}

// appendAfter submits the entries that follow the snapshot.
func (n *node) appendAfter(compacted uint64, request raft.AppendEntriesRequest) raft.RPCResponse {
	// Trailing entries may contradict the snapshot. As the leader, this node would send them to others.
	check(n.logs.DeleteRange(0, compacted))

	// The library commits as far as its own log goes, but the log may be stale beyond this request.
	if last := request.PrevLogEntry + uint64(len(request.Entries)); request.LeaderCommitIndex > last {
		request.LeaderCommitIndex = last
	}
	for len(request.Entries) > 0 && request.Entries[0].Index <= compacted {
		request.Entries = request.Entries[1:]
	}
	request.PrevLogEntry, request.PrevLogTerm = 0, 0 // With these, the library does not look for a previous entry.
	return n.transport.submit(&request, nil)
}

// skipSnapshot treats a snapshot that brings nothing new as a heartbeat.
func (n *node) skipSnapshot(request *raft.InstallSnapshotRequest) raft.RPCResponse {
	heartbeat := raft.AppendEntriesRequest{RPCHeader: request.RPCHeader, Term: request.Term, Leader: request.Leader}
	result := n.transport.submit(&heartbeat, nil)
	if response, answered := result.Response.(*raft.AppendEntriesResponse); answered {
		result.Response = &raft.InstallSnapshotResponse{Term: response.Term, Success: response.Success}
	}
	return result
}
