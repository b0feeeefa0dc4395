// Maelstrom's messages, as far as both adapters need them.

package main

import (
	"encoding/json"
	"log"
)

// Codes of Maelstrom's errors. Each promises that the request has changed nothing, and never will.
const (
	temporarilyUnavailable = 11
	keyDoesNotExist        = 20
	preconditionFailed     = 22
)

// Header is what any body may have.
type Header struct {
	Type      string `json:"type"`
	MsgID     int64  `json:"msg_id,omitempty"`
	InReplyTo int64  `json:"in_reply_to,omitempty"`
}

// Init is the first message to each process.
type Init struct {
	Header
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
}

// Reply is an answer to a client.
type Reply struct {
	Header
	Value json.RawMessage `json:"value,omitempty"`
	Code  int             `json:"code,omitempty"`
}

func (request Header) ok() Reply {
	return Reply{Header: Header{Type: request.Type + "_ok", InReplyTo: request.MsgID}}
}

func (request Header) refuse(code int) Reply {
	return Reply{Header: Header{Type: "error", InReplyTo: request.MsgID}, Code: code}
}

// check ends the node at an error that it does not expect. eddy then fails the run and shows the message.
func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func encode(value any) []byte {
	return must(json.Marshal(value))
}

func decode[T any](text []byte) (value T) {
	check(json.Unmarshal(text, &value))
	return value
}
