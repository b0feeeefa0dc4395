//go:build ignore

// A naive forum: a node sends each post to all others, which show it when it arrives. README.md shows how it fails.
package main

import "node/helper"

var n = helper.NewNode()

var posts = []int{}

func tellOthers(body helper.Body) {
	for _, node := range n.NodeIDs() {
		if node != n.ID() {
			n.Send(node, body)
		}
	}
}

func onPost(msg helper.Message) error {
	var body struct{ Post int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	posts = append(posts, body.Post)
	tellOthers(helper.Body{"type": "news", "post": body.Post})
	return n.Reply(msg, helper.Body{"type": "post_ok"})
}

func onNews(msg helper.Message) error {
	var body struct{ Post int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	posts = append(posts, body.Post)
	return nil
}

func onRead(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "read_ok", "posts": posts})
}

func main() {
	n.Handle("post", onPost)
	n.Handle("news", onNews)
	n.Handle("read", onRead)
	n.Run()
}
