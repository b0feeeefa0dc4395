// A broadcast for `make bench`, in the manner of Maelstrom's library for Go: a goroutine for each message, and a log of
// all messages on stderr.
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
)

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

type body struct {
	Type      string              `json:"type"`
	MsgID     int                 `json:"msg_id,omitempty"`
	InReplyTo int                 `json:"in_reply_to,omitempty"`
	Topology  map[string][]string `json:"topology,omitempty"`
	Message   *int                `json:"message,omitempty"`
	Messages  *[]int              `json:"messages,omitempty"`
}

var (
	lock       sync.Mutex
	seen       = map[int]bool{}
	values     = []int{}
	neighbours []string
)

func send(m message) {
	line, _ := json.Marshal(m)
	log.Printf("Sent %s", line)
	os.Stdout.Write(append(line, '\n'))
}

func handle(m message) {
	lock.Lock()
	defer lock.Unlock()
	reply := body{Type: m.Body.Type + "_ok", InReplyTo: m.Body.MsgID}
	switch {
	case m.Body.Type == "topology":
		neighbours = m.Body.Topology[m.Dest]
	case m.Body.Type == "read":
		reply.Messages = &values
	case m.Body.Type == "broadcast" && !seen[*m.Body.Message]:
		seen[*m.Body.Message] = true
		values = append(values, *m.Body.Message)
		for _, neighbour := range neighbours {
			if neighbour != m.Src {
				send(message{m.Dest, neighbour, body{Type: "broadcast", Message: m.Body.Message}})
			}
		}
	}
	if m.Body.MsgID != 0 {
		send(message{m.Dest, m.Src, reply})
	}
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		if err := json.Unmarshal(lines.Bytes(), &m); err != nil {
			log.Fatal(err)
		}
		log.Printf("Received %s", lines.Bytes())
		go handle(m)
	}
}
