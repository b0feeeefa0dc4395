// The key-value store that both libraries replicate.
//
// Every request, even a read, becomes a command in the log. All nodes apply it, and the node that the client has asked
// answers. If the command is lost on its way, nobody answers: an error would promise too much.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"sync"
)

// Command is a client's read, write or cas. Keys and values are compared as text.
type Command struct {
	Header
	Client string          `json:"client"`
	Key    json.RawMessage `json:"key"`
	Value  json.RawMessage `json:"value,omitempty"`
	From   json.RawMessage `json:"from,omitempty"`
	To     json.RawMessage `json:"to,omitempty"`
}

// replicated is the state that a snapshot holds.
type replicated struct {
	Values map[string]json.RawMessage
	Latest map[string]int64 // for each client, the highest msg_id that was applied
}

// KV is the state machine. Any goroutine may call its exported methods.
type KV struct {
	mutex   sync.Mutex
	state   replicated
	waiting map[string]int64 // for each client, the msg_id of its last request to this process
	answer  func(client string, reply Reply)
}

// NewKV returns an empty store that answers its clients through the given function.
func NewKV(answer func(client string, reply Reply)) *KV {
	return &KV{
		state:   replicated{Values: map[string]json.RawMessage{}, Latest: map[string]int64{}},
		waiting: map[string]int64{},
		answer:  answer,
	}
}

// Accept turns a client's request into a command, which Apply will answer.
func (kv *KV) Accept(client string, body []byte) Command {
	kv.mutex.Lock()
	defer kv.mutex.Unlock()
	command := decode[Command](body)
	command.Client = client
	kv.waiting[client] = command.MsgID
	return command
}

// Apply executes the command that is committed at this index of the log.
func (kv *KV) Apply(index uint64, data []byte) {
	kv.mutex.Lock()
	defer kv.mutex.Unlock()
	command := decode[Command](data)
	fmt.Fprintf(os.Stderr, "@claim entry %d = request %d of %s\n", index, command.MsgID, command.Client)

	// The network may double a command on its way to the leader, or delay it until its client has moved on.
	if command.MsgID <= kv.state.Latest[command.Client] {
		return
	}
	kv.state.Latest[command.Client] = command.MsgID
	reply := kv.execute(command)
	if kv.waiting[command.Client] == command.MsgID {
		kv.answer(command.Client, reply)
	}
}

func (kv *KV) execute(command Command) Reply {
	key := string(command.Key)
	value, exists := kv.state.Values[key]
	reply := command.ok()
	switch {
	case command.Type == "write":
		kv.state.Values[key] = command.Value
	case !exists:
		return command.refuse(keyDoesNotExist)
	case command.Type == "read":
		reply.Value = value
	case bytes.Equal(value, command.From):
		kv.state.Values[key] = command.To
	default:
		return command.refuse(preconditionFailed)
	}
	return reply
}

// Snapshot returns the replicated state. encoding/json sorts the keys of maps, so equal states give equal bytes.
func (kv *KV) Snapshot() []byte {
	kv.mutex.Lock()
	defer kv.mutex.Unlock()
	return encode(kv.state)
}

// Restore replaces the replicated state with a snapshot.
func (kv *KV) Restore(snapshot []byte) {
	kv.mutex.Lock()
	defer kv.mutex.Unlock()
	kv.state = decode[replicated](snapshot)
}
