// A solution of the lab broadcast that uses all of the helper. node.py and node.js beside it do the same.
package main

import (
	"encoding/json"
	"log"
	"math/rand"
	"strings"
	"time"

	"node/helper"
)

type server struct {
	*helper.Node
	values  map[int]bool
	lacking map[string]map[int]bool // what each neighbour has not acknowledged
}

type values struct {
	Type     string `json:"type"`
	Messages []int  `json:"messages"`
}

// list leaves the order to the map, so that a run repeats only if eddy has fixed that.
func list(set map[int]bool) []int {
	all := []int{}
	for value := range set {
		all = append(all, value)
	}
	return all
}

func (s *server) learn(news []int, from string) (learned bool) {
	for _, value := range news {
		if s.values[value] {
			continue
		}
		s.values[value], learned = true, true
		for neighbour, lacking := range s.lacking {
			if neighbour != from {
				lacking[value] = true
			}
		}
	}
	return learned
}

func (s *server) keep(news []int, from string) {
	if !s.learn(news, from) {
		return
	}
	if len(s.values)%8 == 0 {
		s.Reached("the records are replaced")
		s.Replace(list(s.values))
	} else {
		s.Store(news)
	}
}

func (s *server) tell(neighbour string) {
	for ; ; s.Sleep(time.Duration(150+rand.Intn(100)) * time.Millisecond) {
		news := list(s.lacking[neighbour])
		if len(news) == 0 {
			continue
		}
		if _, err := s.Call(neighbour, values{"news", news}, 500*time.Millisecond); err != nil {
			s.Reached("a request times out")
			continue
		}
		for _, value := range news {
			delete(s.lacking[neighbour], value)
		}
	}
}

func (s *server) start(records []json.RawMessage) {
	ids := s.NodeIDs()
	s.Claim("nodes", ids)
	if members := s.InitialMembers(); members != nil {
		log.Println("joins", strings.Join(members, " "))
	}
	for i, id := range ids {
		if id == s.ID() && len(ids) > 1 {
			s.lacking[ids[(i+1)%len(ids)]] = map[int]bool{}
			s.lacking[ids[(i+len(ids)-1)%len(ids)]] = map[int]bool{}
		}
	}
	for _, record := range records {
		var news []int
		if err := json.Unmarshal(record, &news); err != nil {
			panic(err)
		}
		s.learn(news, "")
	}
	for neighbour := range s.lacking {
		neighbour := neighbour
		s.Go(func() { s.tell(neighbour) })
	}
}

func main() {
	s := &server{helper.NewNode(), map[int]bool{}, map[string]map[int]bool{}}
	s.OnStart(s.start)
	s.Show(func() any { return helper.Body{"known": len(s.values)} })
	s.Handle("topology", func(msg helper.Message) error { return s.Reply(msg, helper.Body{"type": "topology_ok"}) })
	s.Handle("read", func(msg helper.Message) error { return s.Reply(msg, values{"read_ok", list(s.values)}) })
	s.Handle("broadcast", func(msg helper.Message) error {
		var body struct{ Message int }
		if err := msg.Decode(&body); err != nil {
			return err
		}
		s.keep([]int{body.Message}, "")
		return s.Reply(msg, helper.Body{"type": "broadcast_ok"})
	})
	s.Handle("news", func(msg helper.Message) error {
		var body values
		if err := msg.Decode(&body); err != nil {
			return err
		}
		s.keep(body.Messages, msg.Src)
		return s.Reply(msg, helper.Body{"type": "news_ok"})
	})
	s.Run()
}
