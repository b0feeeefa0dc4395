// lin-kv on HashiCorp's raft. It is an ordinary program with goroutines, timers and files, so eddy traces it.
// It keeps its log and its snapshots in the library's own stores, in the working directory.

package main

import (
	"encoding/json"
	"flag"
	"io"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

var workaround = flag.Bool("workaround", true, "avoid the library's livelocks")

// message is a line of stdin or stdout.
type message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

// forwardBody carries a command to the leader.
type forwardBody struct {
	Header
	Command Command `json:"command"`
}

type node struct {
	transport *transport
	raft      *raft.Raft
	logs      raft.LogStore
	kv        *KV
	serving   sync.Mutex // admits one request of another node at a time
}

func main() {
	flag.Parse()
	n := &node{}
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var received message
		check(input.Decode(&received))
		n.handle(received)
	}
}

func (n *node) handle(received message) {
	switch header := decode[Header](received.Body); {
	case header.Type == "init":
		n.start(decode[Init](received.Body))
		n.transport.send(received.Src, header.ok())
	case n.raft == nil:
		return // The message has overtaken init.
	case header.Type == "read" || header.Type == "write" || header.Type == "cas":
		n.propose(n.kv.Accept(received.Src, received.Body))
	case header.Type == "forward":
		n.append(decode[forwardBody](received.Body).Command)
	case header.InReplyTo != 0:
		n.transport.answer(decode[rpcBody](received.Body))
	default:
		go n.serve(received.Src, decode[rpcBody](received.Body))
	}
}

// serve answers a request of another node's library.
func (n *node) serve(src string, body rpcBody) {
	n.serving.Lock()
	defer n.serving.Unlock()
	request := decodeRequest(body)
	result := n.transport.submit(request, body.Snapshot)
	if !accepted(result) && *workaround {
		result = n.retry(request, result)
	}
	n.transport.respond(src, body.Header, result)
}

func configure(name string) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(name)
	config.LogLevel = "INFO"
	// All of these are so small that runs of some seconds elect leaders, compact their logs and send snapshots.
	config.HeartbeatTimeout = 400 * time.Millisecond
	config.ElectionTimeout = config.HeartbeatTimeout
	config.LeaderLeaseTimeout = config.HeartbeatTimeout
	config.SnapshotInterval = 300 * time.Millisecond
	config.SnapshotThreshold = 5
	config.TrailingLogs = 2
	return config
}

func (n *node) start(init Init) {
	n.transport = newTransport(init.NodeID)
	n.kv = NewKV(func(client string, reply Reply) { n.transport.send(client, reply) })
	config := configure(init.NodeID)
	store := must(raftboltdb.NewBoltStore("raft.db"))
	snapshots := must(raft.NewFileSnapshotStore(".", 1, os.Stderr))
	if !must(raft.HasExistingState(store, store, snapshots)) {
		var cluster raft.Configuration
		for _, name := range init.NodeIDs {
			server := raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)}
			cluster.Servers = append(cluster.Servers, server)
		}
		check(raft.BootstrapCluster(config, store, store, snapshots, n.transport, cluster))
	}
	n.logs = store
	n.raft = must(raft.NewRaft(config, fsm{n.kv}, n.logs, store, snapshots, n.transport))
}

// propose brings a client's command to the leader.
func (n *node) propose(command Command) {
	switch leader := n.raft.Leader(); leader {
	case "":
		n.transport.send(command.Client, command.refuse(temporarilyUnavailable))
	case n.transport.LocalAddr():
		n.append(command)
	default:
		n.transport.send(string(leader), forwardBody{Header: Header{Type: "forward"}, Command: command})
	}
}

// append does not wait for the outcome. After ErrLeadershipLost, the next leader may still commit the command.
func (n *node) append(command Command) {
	go n.raft.Apply(encode(command), 0)
}

// fsm is the key-value store as a raft.FSM.
type fsm struct{ kv *KV }

func (f fsm) Apply(entry *raft.Log) any {
	f.kv.Apply(entry.Index, entry.Data)
	return nil
}

func (f fsm) Snapshot() (raft.FSMSnapshot, error) {
	return snapshot(f.kv.Snapshot()), nil
}

func (f fsm) Restore(source io.ReadCloser) error {
	f.kv.Restore(must(io.ReadAll(source)))
	return nil
}

// snapshot is a raft.FSMSnapshot. The library closes the sink.
type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}

func (s snapshot) Release() {}
