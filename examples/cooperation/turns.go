// Messages and timers for a node under `eddy sim --cooperative`.
package main

import ("bufio"; "encoding/json"; "fmt"; "math/rand"; "os"; "sort"; "strconv")

type Message struct { Now int64; Src, Dest string; Body json.RawMessage; Stored []json.RawMessage }
type timer struct { due int64; callback func() }

var seed, _ = strconv.ParseInt(os.Getenv("EDDY_SEED"), 10, 64)
var Random, out, now, timers = rand.New(rand.NewSource(seed)), bufio.NewWriter(os.Stdout), int64(0), []timer{}

func Send(src, dest string, body any) {
	json.NewEncoder(out).Encode(map[string]any{"src": src, "dest": dest, "body": body})
}

func After(ms int64, callback func()) {
	timers = append(timers, timer{now + ms, callback})
	sort.SliceStable(timers, func(i, j int) bool { return timers[i].due < timers[j].due })
}

func Run(handle func(Message)) {
	for in, turn := json.NewDecoder(os.Stdin), (Message{}); in.Decode(&turn) == nil; turn = (Message{}) {
		for now = turn.Now; len(timers) > 0 && timers[0].due <= now; {
			first := timers[0]
			timers = timers[1:]
			first.callback()
		}
		if turn.Body != nil { handle(turn) }
		if len(timers) > 0 { fmt.Fprintln(out, "done", timers[0].due) } else { fmt.Fprintln(out, "done") }
		out.Flush()
	}
}
