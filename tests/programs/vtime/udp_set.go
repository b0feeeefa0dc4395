// A g-set whose nodes gossip over UDP. It finds its peers with Go's own resolver.
package main

import (
	"encoding/json"
	"log"
	"net"
	"os"
	"sort"
	"sync"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	lock     sync.Mutex
	elements = map[float64]bool{}
)

// add adds elements, and returns all.
func add(more ...float64) []float64 {
	lock.Lock()
	defer lock.Unlock()
	for _, element := range more {
		elements[element] = true
	}
	all := []float64{}
	for element := range elements {
		all = append(all, element)
	}
	sort.Float64s(all)
	return all
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func hear(socket net.PacketConn) {
	bytes := make([]byte, 1<<16)
	for {
		var heard []float64
		length, _, err := socket.ReadFrom(bytes)
		must(0, err)
		must(0, json.Unmarshal(bytes[:length], &heard))
		add(heard...)
	}
}

func gossip(socket net.PacketConn, peer string) {
	address := must(net.ResolveUDPAddr("udp", peer+":7000"))
	for range time.Tick(500 * time.Millisecond) {
		must(socket.WriteTo(must(json.Marshal(add())), address))
	}
}

func main() {
	net.DefaultResolver.PreferGo = true
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var request message
		must(0, in.Decode(&request))
		kind := request.Body["type"].(string)
		reply := map[string]any{"type": kind + "_ok", "in_reply_to": request.Body["msg_id"]}
		switch kind {
		case "init":
			socket := must(net.ListenPacket("udp", must(os.Hostname())+":7000"))
			go hear(socket)
			for _, peer := range request.Body["node_ids"].([]any) {
				go gossip(socket, peer.(string))
			}
		case "add":
			add(request.Body["element"].(float64))
		default:
			reply["value"] = add()
		}
		must(0, out.Encode(message{request.Dest, request.Src, reply}))
	}
}
