// An ordinary program for the Gossip Glomers, written as most are: a goroutine for each message, locks, tickers and
// real time-outs. It knows nothing of eddy.
//
//	node WORKLOAD [MISTAKE]
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"os"
	"sync"
	"time"
)

type body = map[string]any

type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body body   `json:"body"`
}

var (
	mistake  string
	me       string
	nodes    []string
	handlers = map[string]func(message) body{} // each returns its reply, or nil

	io      sync.Mutex // of stdout, and of the next two
	lastID  float64
	waiting = map[float64]chan body{}

	state sync.Mutex // of all that a workload keeps
)

func send(dest string, b body) {
	io.Lock()
	defer io.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(message{me, dest, b}); err != nil {
		log.Fatal(err)
	}
}

// call returns the reply, or nil after a second.
func call(dest string, b body) body {
	reply := make(chan body, 1)
	io.Lock()
	lastID++
	b["msg_id"], waiting[lastID] = lastID, reply
	io.Unlock()
	send(dest, b)
	select {
	case r := <-reply:
		return r
	case <-time.After(time.Second):
		return nil
	}
}

// locked makes a handler that holds the lock of the state.
func locked(handler func(message) body) func(message) body {
	return func(m message) body {
		state.Lock()
		defer state.Unlock()
		return handler(m)
	}
}

func echo() {
	if mistake == "sockets" { // no mistake, but nothing that can be simulated
		if listener, err := net.ListenPacket("ip4:udp", "127.0.0.1"); err == nil { // a raw socket, for root
			listener.Close()
		}
	}
	handlers["echo"] = func(m message) body {
		if mistake == "panics" && m.Body["msg_id"] == 3.0 {
			panic("the third request")
		}
		return body{"echo": m.Body["echo"]}
	}
}

func uniqueIDs() {
	count := 0
	handlers["generate"] = locked(func(message) body {
		if count++; mistake == "clock" {
			return body{"id": time.Now().UnixMilli()}
		}
		return body{"id": fmt.Sprint(me, "-", count)}
	})
}

// broadcast is a star around the first node. Each node tells its neighbours what they have not acknowledged.
func broadcast() {
	values, known := []any{}, map[any]bool{}
	learn := func(news ...any) body {
		for _, value := range news {
			if !known[value] {
				values, known[value] = append(values, value), true
			}
		}
		return body{}
	}
	period := 100 * time.Millisecond
	if mistake == "slow" {
		period = 500 * time.Millisecond
	}
	tell := func(neighbour string) {
		told := 0
		for range time.Tick(period) {
			state.Lock()
			from, all := told, values
			if mistake == "once" {
				told = len(all)
			}
			state.Unlock()
			if from < len(all) {
				go func() {
					reply := call(neighbour, body{"type": "news", "values": all[from:]})
					state.Lock()
					defer state.Unlock()
					if reply != nil && len(all) > told {
						told = len(all)
					}
				}()
			}
		}
	}
	handlers["topology"] = func(message) body {
		for _, node := range nodes {
			if (node == nodes[0]) != (me == nodes[0]) {
				go tell(node)
			}
		}
		return body{}
	}
	handlers["broadcast"] = locked(func(m message) body { return learn(m.Body["message"]) })
	handlers["news"] = locked(func(m message) body { return learn(m.Body["values"].([]any)...) })
	handlers["read"] = locked(func(message) body { return body{"messages": values} })
}

// update changes the value of a key in a service, and returns the value before.
func update(service, key string, empty any, change func(any) any) any {
	for {
		old := read(service, key, empty)
		request := body{"type": "cas", "key": key, "from": old, "to": change(old), "create_if_not_exists": true}
		if mistake == "no-cas" {
			request = body{"type": "write", "key": key, "value": change(old)}
		}
		if call(service, request)["type"] != "error" {
			return old
		}
	}
}

func read(service, key string, empty any) any {
	if value, ok := call(service, body{"type": "read", "key": key})["value"]; ok {
		return value
	}
	return empty
}

func counter() {
	handlers["add"] = func(m message) body {
		update("seq-kv", "sum", 0.0, func(sum any) any { return sum.(float64) + m.Body["delta"].(float64) })
		return body{}
	}
	handlers["read"] = func(m message) body {
		if mistake != "stale" {
			call("seq-kv", body{"type": "write", "key": me, "value": []any{m.Src, m.Body["msg_id"]}})
		}
		return body{"value": read("seq-kv", "sum", 0.0)}
	}
}

func kafka() {
	handlers["send"] = func(m message) body {
		before := update("lin-kv", "log "+m.Body["key"].(string), []any{}, func(log any) any {
			return append(append([]any{}, log.([]any)...), m.Body["msg"])
		})
		return body{"offset": len(before.([]any))}
	}
	handlers["poll"] = func(m message) body {
		polled := map[string][]any{}
		for key, from := range m.Body["offsets"].(body) {
			log := read("lin-kv", "log "+key, []any{}).([]any)
			for offset := int(from.(float64)); offset < len(log); offset++ {
				polled[key] = append(polled[key], []any{offset, log[offset]})
			}
		}
		return body{"msgs": polled}
	}
	handlers["commit_offsets"] = func(m message) body {
		for key, offset := range m.Body["offsets"].(body) {
			call("lin-kv", body{"type": "write", "key": "offset " + key, "value": offset})
		}
		return body{}
	}
	handlers["list_committed_offsets"] = func(m message) body {
		offsets := body{}
		for _, key := range m.Body["keys"].([]any) {
			offsets[key.(string)] = read("lin-kv", "offset "+key.(string), 0)
		}
		return body{"offsets": offsets}
	}
}

func transactions() {
	registers := map[any]any{}
	share := func(writes [][]any) {
		for _, node := range nodes {
			if node != me && len(writes) > 0 {
				send(node, body{"type": "writes", "writes": writes})
			}
		}
	}
	handlers["writes"] = locked(func(m message) body {
		for _, write := range m.Body["writes"].([]any) {
			registers[write.([]any)[1]] = write.([]any)[2]
		}
		return nil
	})
	run := locked(func(m message) body {
		var writes [][]any
		for _, step := range m.Body["txn"].([]any) {
			if op := step.([]any); op[0] == "r" {
				op[2] = registers[op[1]]
			} else if registers[op[1]] = op[2]; mistake == "each-write" {
				share([][]any{op})
			} else {
				writes = append(writes, op)
			}
		}
		share(writes)
		return body{"txn": m.Body["txn"]}
	})
	handlers["ping"] = func(message) body { return body{} }
	handlers["txn"] = func(m message) body {
		if mistake == "waits" && call(nodes[len(nodes)-1], body{"type": "ping"}) == nil {
			return body{"type": "error", "code": 11}
		}
		return run(m)
	}
}

func handle(m message, handler func(message) body) {
	reply := handler(m)
	if reply == nil {
		return
	}
	if reply["in_reply_to"] = m.Body["msg_id"]; reply["type"] == nil {
		reply["type"] = m.Body["type"].(string) + "_ok"
	}
	send(m.Src, reply)
}

func main() {
	if len(os.Args) > 2 {
		mistake = os.Args[2]
	}
	workloads := map[string]func(){"echo": echo, "unique-ids": uniqueIDs, "broadcast": broadcast,
		"g-counter": counter, "kafka": kafka, "txn-rw-register": transactions}
	workloads[os.Args[1]]()
	handlers["init"] = func(m message) body {
		me = m.Dest
		for _, node := range m.Body["node_ids"].([]any) {
			nodes = append(nodes, node.(string))
		}
		return body{}
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Buffer(nil, 1<<24); lines.Scan(); {
		var m message
		if err := json.Unmarshal(lines.Bytes(), &m); err != nil {
			log.Fatal(err)
		}
		if id, ok := m.Body["in_reply_to"].(float64); ok {
			io.Lock()
			waiting[id] <- m.Body
			delete(waiting, id)
			io.Unlock()
		} else if handler := handlers[m.Body["type"].(string)]; handler != nil {
			go handle(m, handler)
		} else {
			log.Fatalf("no handler for %s", lines.Text())
		}
	}
}
