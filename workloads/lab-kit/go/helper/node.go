// Package helper gives a node messages, timers and a disk, in eddy's simulator and in real time.
//
// Handlers and timers run one at a time. Each goes on until it returns or waits in Call, Sleep or a method of KV, so
// they need no mutex. GO.md has examples.
package helper

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"time"
)

// Body is a short way to write the body of a message. Any value that encodes as a JSON object will do.
type Body = map[string]any

// Message is a message that has arrived.
type Message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

// Decode reads the body into the value that body points to, as json.Unmarshal does.
func (m Message) Decode(body any) error { return json.Unmarshal(m.Body, body) }

// Type returns the type of the body.
func (m Message) Type() string { return m.header().Type }

// ID returns the msg_id of the body, or -1 if it has none. A client that repeats a request keeps its Src and its ID.
func (m Message) ID() int64 {
	if id := m.header().MsgID; id != nil {
		return *id
	}
	return -1
}

// header has the members of a body that the helper reads.
type header struct {
	Type      string `json:"type"`
	MsgID     *int64 `json:"msg_id"`
	InReplyTo *int64 `json:"in_reply_to"`
}

func (m Message) header() (h header) {
	_ = m.Decode(&h) // a member of another type counts as missing
	return h
}

// Handler handles one message. If it returns an error, the sender of a request gets it: an *Error as it is, and any
// other with the code Crash.
type Handler func(Message) error

// Node is this node.
type Node struct {
	id       string
	ids      []string
	members  []string // nil, unless the disk was wiped
	handlers map[string]Handler
	start    func([]json.RawMessage)
	describe func() any

	host      host
	now, wall int64 // of this turn, in milliseconds
	timers    []*Timer
	tasks     tasks

	firstID, lastID int64 // of requests; they begin at random, so that a reply from before a kill fits none
	requests        map[int64]request

	shown     string // the last state
	allowance int    // how many bytes further states may take
}

// NewNode returns the node. A program calls it once, then Handle for each type of message, and then Run.
func NewNode() *Node {
	n := &Node{handlers: map[string]Handler{}, requests: map[int64]request{}, allowance: 4 << 20}
	n.firstID, n.lastID = seed>>2&(1<<30-1), seed>>2&(1<<30-1)
	if simulated {
		n.host = newSimulator()
	} else {
		n.host = newRealHost(os.Args[1:])
	}
	return n
}

// Handle sets the handler for a type of message.
func (n *Node) Handle(typ string, handler Handler) { n.handlers[typ] = handler }

// OnStart sets what is called first, and again after a kill, with the stored records, the oldest first.
func (n *Node) OnStart(start func(records []json.RawMessage)) { n.start = start }

// ID returns the name of this node, from its start on.
func (n *Node) ID() string { return n.id }

// NodeIDs returns all nodes, this one included, in the same order everywhere.
func (n *Node) NodeIDs() []string { return append([]string(nil), n.ids...) }

// InitialMembers returns nil, unless eddy has wiped this node's disk after its removal. From then on it returns the
// nodes that were members at that time.
func (n *Node) InitialMembers() []string { return append([]string(nil), n.members...) }

// Now returns the time on a clock that never jumps. It stands still while a handler runs.
func (n *Node) Now() time.Duration { return time.Duration(n.now) * time.Millisecond }

// Wall returns the time on the wall clock, which may jump.
func (n *Node) Wall() time.Time { return time.UnixMilli(n.wall) }

// Send sends a message, and expects no reply. Like all methods here it panics if JSON cannot express a value.
func (n *Node) Send(dest string, body any) {
	n.host.send(dest, encode(Message{Src: n.id, Dest: dest, Body: encode(body)}))
}

// Reply answers a message, now or later. It returns nil, so that a handler can end with it.
func (n *Node) Reply(request Message, body any) error {
	if id := request.header().MsgID; id != nil {
		body = with(body, "in_reply_to", *id)
	}
	n.Send(request.Src, body)
	return nil
}

// Store adds a record to the disk. It is safe there before any later message leaves.
func (n *Node) Store(record any) { n.host.store(encode(record)) }

// Replace puts these records in the place of all earlier ones, in one step.
func (n *Node) Replace(records ...any) {
	encoded := []json.RawMessage{}
	for _, record := range records {
		encoded = append(encoded, encode(record))
	}
	n.host.replace(encoded)
}

// Claim says that all nodes that ever claim this key name the same value. Otherwise eddy ends the run.
func (n *Node) Claim(key string, value any) {
	n.host.log(fmt.Sprintf("@claim %s = %s", key, encode(value)))
}

// Reached lets eddy count how often the nodes came here.
func (n *Node) Reached(place string) { n.host.log("@reached " + place) }

// Show lets the page of a run show what describe returns after each message and timer. It must change nothing.
func (n *Node) Show(describe func() any) { n.describe = describe }

// Run handles messages and timers until the input ends.
func (n *Node) Run() {
	var first turn
	for t, ok := n.host.next(); ok; t, ok = n.host.next() {
		n.now, n.wall = t.Now, t.Wall
		if t.Stored != nil {
			first = t
		}
		n.runTimers()
		if h := t.header(); h.Type == "init" {
			n.init(t.Message, first.Stored)
		} else if t.Body != nil && n.id != "" { // what comes before init is lost, as if the node were still dead
			n.deliver(t.Message, h)
		}
		n.tasks.runAll()
		if first.Watched && n.id != "" {
			n.showState()
		}
		n.host.done(n.nextDue())
	}
}

func (n *Node) init(msg Message, records []json.RawMessage) {
	var body struct {
		NodeID  string   `json:"node_id"`
		NodeIDs []string `json:"node_ids"`
		Members []string `json:"initial_member_ids"`
	}
	check(msg.Decode(&body))
	n.id, n.ids, n.members = body.NodeID, body.NodeIDs, body.Members
	for _, member := range body.Members {
		if member == n.id {
			n.members = nil
		}
	}
	_ = n.Reply(msg, Body{"type": "init_ok"})
	if n.start != nil {
		n.Go(func() { n.start(records) })
	}
}

func (n *Node) deliver(msg Message, h header) {
	handler := n.handlers[h.Type]
	switch {
	case h.InReplyTo != nil && n.firstID < *h.InReplyTo && *h.InReplyTo <= n.lastID:
		n.takeReply(*h.InReplyTo, msg)
	case handler != nil:
		n.Go(func() {
			if err := handler(msg); err != nil {
				n.refuse(msg, h, err)
			}
		})
	case h.InReplyTo != nil: // perhaps for a request from before a kill
		log.Printf("dropped a reply that nothing waits for: %s", msg.Body)
	default:
		log.Fatalf("Handle() was given no handler for the type of %s", msg.Body)
	}
}

func (n *Node) refuse(msg Message, h header, err error) {
	var refusal *Error
	if !errors.As(err, &refusal) {
		refusal = &Error{Code: Crash, Text: err.Error()}
	}
	if h.MsgID == nil || refusal.Code == Crash {
		log.Printf("the handler of %s failed: %v", h.Type, err)
	}
	if h.MsgID != nil {
		_ = n.Reply(msg, with(refusal, "type", "error"))
	}
}

// showState shows a large state less often, so that a long run stays cheap.
func (n *Node) showState() {
	if n.allowance += 512; n.describe == nil || n.allowance < 0 {
		return
	}
	state := string(encode(n.describe()))
	n.allowance -= len(state)
	if state != n.shown {
		n.shown = state
		n.host.log("@state " + state)
	}
}

func encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

// with returns a copy of a body that has one more member.
func with(body any, name string, value any) map[string]json.RawMessage {
	var members map[string]json.RawMessage
	if json.Unmarshal(encode(body), &members) != nil || members == nil {
		panic(fmt.Sprintf("the body of a message must be a JSON object, not %s", encode(body)))
	}
	members[name] = encode(value)
	return members
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
