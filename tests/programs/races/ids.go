// Unique ids from a counter, with a goroutine for each message. The argument says what lies between reading the counter
// and writing it: a "lock" that is given back and taken again, also a "log" line or an "rpc", or, if it is "right",
// a log line under the lock. "bare" takes no lock at all.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"sync"
)

type object = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body object `json:"body"`
}

var (
	mode     = os.Args[1]
	counting sync.Mutex
	count    int
	waiting  sync.Map // from the id of a request to the channel of its reply
	printing sync.Mutex
	requests float64 // under printing
)

func send(m message) {
	line, _ := json.Marshal(m)
	printing.Lock()
	defer printing.Unlock()
	fmt.Println(string(line))
}

func ask(me string) {
	reply := make(chan bool, 1)
	printing.Lock()
	requests++
	id := requests
	printing.Unlock()
	waiting.Store(id, reply)
	send(message{me, "lin-kv", object{"type": "read", "key": 0, "msg_id": id}})
	<-reply
}

func next(me string) int {
	if mode == "bare" {
		count++
		return count
	}
	counting.Lock()
	defer counting.Unlock()
	n := count
	if mode != "right" {
		counting.Unlock()
	}
	if mode == "rpc" {
		ask(me)
	} else if mode != "lock" {
		log.Println("handing out", n)
	}
	if mode != "right" {
		counting.Lock()
	}
	count = n + 1
	return n
}

func serve(m message) {
	if reply, ok := waiting.LoadAndDelete(m.Body["in_reply_to"]); ok {
		reply.(chan bool) <- true
		return
	}
	body := object{"type": fmt.Sprint(m.Body["type"], "_ok"), "in_reply_to": m.Body["msg_id"]}
	if m.Body["type"] == "generate" {
		body["id"] = fmt.Sprint(m.Dest, "-", next(m.Dest))
	}
	send(message{m.Dest, m.Src, body})
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var m message
		json.Unmarshal(lines.Bytes(), &m)
		go serve(m)
	}
}
