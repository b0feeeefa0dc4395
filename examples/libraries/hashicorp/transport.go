// A raft.Transport over Maelstrom's messages, in place of the library's TCP.

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/rand"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const rpcTimeout = time.Second

// rpcBody is a request of the library, or the response to one.
type rpcBody struct {
	Header
	Raft     json.RawMessage `json:"raft"`
	Snapshot []byte          `json:"snapshot,omitempty"`
}

type transport struct {
	name     string
	requests chan raft.RPC
	output   sync.Mutex // keeps the lines of stdout whole
	calls    sync.Map   // for each msg_id, the channel on which its caller waits
}

func newTransport(name string) *transport {
	return &transport{name: name, requests: make(chan raft.RPC)}
}

func (t *transport) send(dest string, body any) {
	t.output.Lock()
	defer t.output.Unlock()
	check(json.NewEncoder(os.Stdout).Encode(message{Src: t.name, Dest: dest, Body: encode(body)}))
}

// call sends a request and waits for its response.
func (t *transport) call(dest raft.ServerAddress, kind string, request, response any, snapshot []byte) error {
	// A counter would start again after a kill, and take a late response for that to a new request.
	id := 1 + rand.Int63n(1<<52)
	answered := make(chan rpcBody, 1)
	t.calls.Store(id, answered)
	defer t.calls.Delete(id)

	t.send(string(dest), rpcBody{Header: Header{Type: kind, MsgID: id}, Raft: encode(request), Snapshot: snapshot})
	timeout := time.NewTimer(rpcTimeout)
	defer timeout.Stop()
	select {
	case body := <-answered:
		return json.Unmarshal(body.Raft, response)
	case <-timeout.C:
		return errors.New("no response")
	}
}

// answer takes a response from another node to the call that waits for it. It never blocks.
func (t *transport) answer(body rpcBody) {
	if answered, waits := t.calls.LoadAndDelete(body.InReplyTo); waits {
		answered.(chan rpcBody) <- body
	}
}

// submit hands a request to the library and waits for the result.
func (t *transport) submit(request any, snapshot []byte) raft.RPCResponse {
	done := make(chan raft.RPCResponse, 1)
	t.requests <- raft.RPC{Command: request, Reader: bytes.NewReader(snapshot), RespChan: done}
	return <-done
}

// respond sends the result of a request. If the library has failed, it sends nothing, and the caller times out.
func (t *transport) respond(dest string, request Header, result raft.RPCResponse) {
	if result.Error != nil {
		return
	}
	// Types should tell what happens, since eddy's reports and searches go by them.
	header := Header{Type: request.Type + "_refused", InReplyTo: request.MsgID}
	if accepted(result) {
		header.Type = request.Type + "_ok"
	}
	t.send(dest, rpcBody{Header: header, Raft: encode(result.Response)})
}

func decodeRequest(body rpcBody) any {
	switch body.Type {
	case "request_vote":
		return decode[*raft.RequestVoteRequest](body.Raft)
	case "install_snapshot":
		return decode[*raft.InstallSnapshotRequest](body.Raft)
	default:
		return decode[*raft.AppendEntriesRequest](body.Raft)
	}
}

func accepted(result raft.RPCResponse) bool {
	switch response := result.Response.(type) {
	case *raft.RequestVoteResponse:
		return response.Granted
	case *raft.InstallSnapshotResponse:
		return response.Success
	case *raft.AppendEntriesResponse:
		return response.Success
	}
	return false
}

func (t *transport) AppendEntries(_ raft.ServerID, dest raft.ServerAddress, request *raft.AppendEntriesRequest,
	response *raft.AppendEntriesResponse) error {
	kind := "heartbeat"
	if len(request.Entries) > 0 {
		kind = "append_entries"
	}
	return t.call(dest, kind, request, response, nil)
}

func (t *transport) RequestVote(_ raft.ServerID, dest raft.ServerAddress, request *raft.RequestVoteRequest,
	response *raft.RequestVoteResponse) error {
	return t.call(dest, "request_vote", request, response, nil)
}

func (t *transport) InstallSnapshot(_ raft.ServerID, dest raft.ServerAddress, request *raft.InstallSnapshotRequest,
	response *raft.InstallSnapshotResponse, snapshot io.Reader) error {
	return t.call(dest, "install_snapshot", request, response, must(io.ReadAll(snapshot)))
}

func (t *transport) Consumer() <-chan raft.RPC { return t.requests }

func (t *transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(t.name) }

func (t *transport) EncodePeer(_ raft.ServerID, peer raft.ServerAddress) []byte { return []byte(peer) }

func (t *transport) DecodePeer(peer []byte) raft.ServerAddress { return raft.ServerAddress(peer) }

// The library does without the rest: a fast path for heartbeats, pipelines, and handing over the leadership.

func (t *transport) SetHeartbeatHandler(func(raft.RPC)) {}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) TimeoutNow(raft.ServerID, raft.ServerAddress, *raft.TimeoutNowRequest,
	*raft.TimeoutNowResponse) error {
	return errors.New("not supported")
}
