//go:build ignore

// A naive bank: a transfer is a debit at one node, and then a credit at another. README.md shows how it fails.
package main

import (
	"encoding/json"
	"time"

	"node/helper"
)

var n = helper.NewNode()

const accounts = 10

var balances = map[int]int{} // of the accounts that this node keeps

func home(account int) string {
	return n.NodeIDs()[account%len(n.NodeIDs())]
}

// change asks the account's node to change it, and waits.
func change(account, by int) error {
	_, err := n.Call(home(account), helper.Body{"type": "change", "account": account, "by": by}, time.Second)
	return err
}

func onTransfer(msg helper.Message) error {
	var body struct{ From, To, Amount int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	err := change(body.From, -body.Amount)
	if err == nil {
		err = change(body.To, body.Amount)
	}
	if err == nil {
		return n.Reply(msg, helper.Body{"type": "transfer_ok"})
	} else if helper.ErrorCode(err) == 22 {
		return n.Reply(msg, helper.Body{"type": "error", "code": 22})
	}
	return n.Reply(msg, helper.Body{"type": "error", "code": 13})
}

func onChange(msg helper.Message) error {
	var body struct{ Account, By int }
	if err := msg.Decode(&body); err != nil {
		return err
	}
	if balances[body.Account]+body.By < 0 {
		return n.Reply(msg, helper.Body{"type": "error", "code": 22})
	}
	balances[body.Account] += body.By
	return n.Reply(msg, helper.Body{"type": "change_ok"})
}

func onRead(msg helper.Message) error {
	seen := struct{ Balances map[int]int }{map[int]int{}}
	answer := helper.Body{"type": msg.Type() + "_ok", "value": seen.Balances}
	if msg.Type() == "snapshot" {
		answer["under_way"] = helper.Body{}
	}
	for _, node := range n.NodeIDs() {
		n.RPC(node, helper.Body{"type": "show"}, time.Second, func(reply helper.Message, err error) {
			if err == nil && reply.Decode(&seen) == nil && len(seen.Balances) == accounts { // Decode adds to the map
				n.Reply(msg, answer)
			}
		})
	}
	return nil
}

func onShow(msg helper.Message) error {
	return n.Reply(msg, helper.Body{"type": "show_ok", "balances": balances})
}

func main() {
	n.OnStart(func([]json.RawMessage) {
		for account := 0; account < accounts; account++ {
			if home(account) == n.ID() {
				balances[account] = 10
			}
		}
	})
	n.Handle("transfer", onTransfer)
	n.Handle("change", onChange)
	n.Handle("read", onRead)
	n.Handle("snapshot", onRead)
	n.Handle("show", onShow)
	n.Run()
}
