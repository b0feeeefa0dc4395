//go:build ignore

// A naive rate limit: each node counts tokens, and starts counting anew now and then. README.md shows how it fails.
package main

import "node/helper"

var n = helper.NewNode()

var taken = map[[2]int]int{} // tokens, by key and number of the window

func onTake(msg helper.Message) error {
	var body struct{ Key, Tokens, Rate, Burst int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	windowMs := 1000 * body.Burst / body.Rate
	counter := [2]int{body.Key, int(n.Now().Milliseconds()) / windowMs}
	if taken[counter]+body.Tokens > body.Burst {
		return n.Reply(msg, helper.Body{"type": "error", "code": 11})
	}
	taken[counter] += body.Tokens
	return n.Reply(msg, helper.Body{"type": "take_ok"})
}

func main() {
	n.Handle("take", onTake)
	n.Run()
}
