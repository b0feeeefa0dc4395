package helper

import (
	"bytes"
	"encoding/json"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Nodes start side by side, and Maelstrom cuts a node off if it writes to one that is not there yet. So a node's first
// messages wait until somebody has written to it, or for this long. When eddy restarts a node, all others exist.
const startupMs = 2000

// realHost plays the simulator's part under `eddy test` and Maelstrom, with the real clock and a real file.
type realHost struct {
	folder, path  string // of the records; empty: nothing is stored
	began         time.Time
	inbox         chan Message
	due           int64
	startingUntil int64
	held          bytes.Buffer // the messages that wait until then

	// What this turn has said.
	records          []json.RawMessage
	replaces         bool
	claims, messages bytes.Buffer
}

func newRealHost(arguments []string) *realHost {
	h := &realHost{began: time.Now(), inbox: make(chan Message), due: never, startingUntil: never}
	for i, word := range arguments {
		if flag, value, joined := strings.Cut(word, "="); flag == "--data-dir" {
			if h.folder = value; !joined && i+1 < len(arguments) {
				h.folder = arguments[i+1]
			}
			if h.folder == "" {
				log.Fatal("--data-dir needs the name of a folder")
			}
		}
	}
	go h.read()
	return h
}

func (h *realHost) read() {
	for in := json.NewDecoder(os.Stdin); ; {
		var msg Message
		err := in.Decode(&msg)
		if err == io.EOF {
			close(h.inbox)
			return
		}
		check(err)
		h.inbox <- msg
	}
}

func (h *realHost) now() int64 { return time.Since(h.began).Milliseconds() }

func (h *realHost) next() (t turn, ok bool) {
	var alarm <-chan time.Time
	due := h.due
	if h.startingUntil < due {
		due = h.startingUntil
	}
	if due != never {
		timer := time.NewTimer(time.Duration(due)*time.Millisecond - time.Since(h.began))
		defer timer.Stop()
		alarm = timer.C
	}
	select {
	case t.Message, ok = <-h.inbox:
	case <-alarm:
		ok = true
	}
	if t.Type() == "init" {
		t.Stored, t.Watched = h.load(t.Dest), true
		if os.Getenv("EDDY_RESTARTED") == "" {
			h.startingUntil = h.now() + startupMs
		}
	} else if t.Body != nil || h.now() >= h.startingUntil {
		h.startingUntil = never
		_, _ = h.held.WriteTo(&h.messages)
	}
	t.Now, t.Wall = h.now(), time.Now().UnixMilli()
	return t, ok
}

func (h *realHost) send(dest string, message json.RawMessage) {
	queue := &h.messages
	if h.startingUntil != never && !strings.HasPrefix(dest, "c") {
		queue = &h.held
	}
	queue.Write(append(message, '\n'))
}

func (h *realHost) store(record json.RawMessage) { h.records = append(h.records, record) }

func (h *realHost) replace(records []json.RawMessage) { h.records, h.replaces = records, true }

func (h *realHost) log(line string) { h.claims.WriteString(line + "\n") }

// done ends a turn: first its records reach the disk, then its claims the log, and then its messages leave.
func (h *realHost) done(due int64) {
	if h.path != "" && h.replaces {
		h.rewrite(h.records)
	} else if h.path != "" && len(h.records) > 0 {
		write(h.path, os.O_WRONLY|os.O_APPEND, h.records)
	}
	h.records, h.replaces, h.due = nil, false, due
	_, _ = h.claims.WriteTo(os.Stderr)
	_, err := h.messages.WriteTo(stdout)
	check(err)
}

// load returns the records of a node, which has a file with a line of JSON for each. They are written anew, since the
// last process may have died before its sync.
func (h *realHost) load(node string) []json.RawMessage {
	records := []json.RawMessage{}
	if h.folder == "" {
		return records
	}
	check(os.MkdirAll(h.folder, 0o777))
	write(h.folder+"/..", os.O_RDONLY, nil)
	h.path = filepath.Join(h.folder, node+".jsonl")
	text, err := os.ReadFile(h.path)
	if !os.IsNotExist(err) {
		check(err)
	}
	lines := bytes.Split(text, []byte("\n"))
	for i, line := range lines[:len(lines)-1] { // a line without its end was never promised to anybody
		if !json.Valid(line) {
			log.Fatalf("%s: line %d is damaged: mend it, or take a new --data-dir", h.path, i+1)
		}
		records = append(records, line)
	}
	h.rewrite(records)
	return records
}

func (h *realHost) rewrite(records []json.RawMessage) {
	write(h.path+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, records)
	check(os.Rename(h.path+".new", h.path))
	write(h.folder, os.O_RDONLY, nil)
}

// write writes the records, if there are any, and syncs the file or folder.
func write(path string, flags int, records []json.RawMessage) {
	var text bytes.Buffer
	for _, record := range records {
		text.Write(record)
		text.WriteByte('\n')
	}
	file, err := os.OpenFile(path, flags, 0o666)
	check(err)
	_, err = text.WriteTo(file)
	check(err)
	check(file.Sync())
	check(file.Close())
}
