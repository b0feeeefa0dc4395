//go:build ignore

// A naive lock: claims run out, and the printer trusts its clients. README.md shows how it fails.
package main

import (
	"time"

	"node/helper"
)

var n = helper.NewNode()

var token int
var freeAt time.Duration

func onAcquire(msg helper.Message) error {
	var body struct{ TTL int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	if n.Now() < freeAt {
		return n.Reply(msg, helper.Body{"type": "error", "code": 11})
	}
	token++
	freeAt = n.Now() + time.Duration(body.TTL)*time.Millisecond
	return n.Reply(msg, helper.Body{"type": "acquire_ok", "token": token})
}

func onWrite(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "write_ok"})
}

func onRelease(msg helper.Message) error {
	freeAt = 0
	return n.Reply(msg, helper.Body{"type": "release_ok"})
}

func main() {
	n.Handle("acquire", onAcquire)
	n.Handle("write", onWrite)
	n.Handle("release", onRelease)
	n.Run()
}
