//go:build ignore

// A naive word count: overdue splits go to the next worker, and all answers are added. README.md shows how it fails.
package main

import (
	"strings"
	"time"

	"node/helper"
)

var n = helper.NewNode()

const overdue = 300 * time.Millisecond

type job struct {
	Splits   []string
	Ms       int
	request  helper.Message
	total    map[string]int
	answers  int
	answered map[int]bool
}

// A task is the message map, or with counts the message mapped.
type task struct {
	Type   string         `json:"type"`
	Job    int            `json:"job"`
	Split  int            `json:"split"`
	Ms     int            `json:"ms,omitempty"`
	Text   string         `json:"text,omitempty"`
	Counts map[string]int `json:"counts,omitempty"`
}

var jobs []*job

func handOut(number, split, attempt int) {
	job := jobs[number]
	if job.answered[split] {
		return
	}
	var workers []string
	for _, node := range n.NodeIDs() {
		if node != n.ID() || len(n.NodeIDs()) == 1 {
			workers = append(workers, node)
		}
	}
	order := task{Type: "map", Job: number, Split: split, Ms: job.Ms, Text: job.Splits[split]}
	n.Send(workers[(split+attempt)%len(workers)], order)
	n.After(overdue, func() { handOut(number, split, attempt+1) })
}

func onJob(msg helper.Message) error {
	body := job{request: msg, total: map[string]int{}, answered: map[int]bool{}}
	if err := msg.Decode(&body); err != nil {
		return err
	}
	jobs = append(jobs, &body)
	for split := range body.Splits {
		handOut(len(jobs)-1, split, 0)
	}
	return nil
}

func onMap(msg helper.Message) error {
	var body task
	if err := msg.Decode(&body); err != nil {
		return err
	}
	counts := map[string]int{}
	for _, word := range strings.Fields(body.Text) {
		counts[word]++
	}
	n.Sleep(time.Duration(body.Ms) * time.Millisecond)
	n.Send(msg.Src, task{Type: "mapped", Job: body.Job, Split: body.Split, Counts: counts})
	return nil
}

func onMapped(msg helper.Message) error {
	var body task
	if err := msg.Decode(&body); err != nil {
		return err
	}
	job := jobs[body.Job]
	job.answered[body.Split] = true
	for word, count := range body.Counts {
		job.total[word] += count
	}
	if job.answers++; job.answers == len(job.Splits) {
		return n.Reply(job.request, helper.Body{"type": "job_ok", "counts": job.total})
	}
	return nil
}

func main() {
	n.Handle("job", onJob)
	n.Handle("map", onMap)
	n.Handle("mapped", onMapped)
	n.Run()
}
