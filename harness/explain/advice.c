/*
 * All the advice that eddy gives. A row needs a fact that makes it certain: a rule of the protocol that was broken, a
 * runtime's own error text, or a condition that experiments have proved. Mistakes that are merely usual belong on the
 * workload's page.
 */
#include "explanation.h"

enum source { FACT, PRINTED, NEEDED_FAULT, NEEDED_CONDITION };

static const struct advice {
	enum source source;
	enum cause_condition condition;
	const char *key, *text;
} table[] = {
    {FACT, .key = "no-newline", "End each message with a newline, and flush stdout."},
    {FACT, .key = "no-line",
	"Maelstrom reads only whole lines from stdout. So a reply must go there, end with a newline, and be flushed."},
    {FACT, .key = "no-output",
	"If the node was still starting, give it more time with --init-timeout SECONDS. Otherwise, read stdin line by "
	"line, reply to init, and flush stdout after each line."},
    {FACT, .key = "exit-0", "A node must not exit on its own: read stdin in a loop until it is closed."},
    {FACT, .key = "race", "Two threads use this memory, one of them writes, and no lock orders them."},
    {FACT, .key = "no-files",
	"In a lab, or with --no-files, a node cannot write files. A lab's TASKS.md shows how to store a record, and "
	"how to print."},
    {FACT, .key = "first-read",
	"If the node keeps data outside its memory, this value may be left from an earlier test."},
    {FACT, .key = "too-short", "Run it again with a higher --time-limit or --rate."},
    {FACT, .key = "late-service",
	"This is a race in Maelstrom, so run the test again. A node avoids it if it has no request to a service in "
	"flight once its clients are answered."},

    {PRINTED, .key = "fatal error: concurrent map",
	"Two goroutines used one map at the same time. Hold a sync.Mutex around every read and write of it, also while "
	"it is encoded as JSON."},
    {PRINTED, .key = "changed size during iteration",
	"A collection changed while a loop was iterating over it. Loop over a copy, and hold a lock if threads share "
	"it."},
    {PRINTED, .key = "No handler for",
	"Each type of message needs a handler. That includes the reply to a message that had no msg_id: send such a "
	"message as an RPC, or do not reply to it."},

    {NEEDED_FAULT, .key = "kill", "A node that restarts has only what it had stored."},
    {NEEDED_FAULT, .key = "start-duplicate", "Any message may arrive twice, and the second copy may come much later."},
    {NEEDED_FAULT, .key = "start-retry",
	"A client may send a request again, with the same src and msg_id. A copy may reach any node, and much later."},

    {NEEDED_CONDITION, CAUSE_STALE_READS,
	.text = "Only lin-kv always reads the newest value. seq-kv may show a node any state at least as new as the "
		"last one that the node read or changed."},
    {NEEDED_CONDITION, CAUSE_POWER,
	.text = "New bytes need a sync of their file, and a rename needs a sync of its directory. --trace lists every "
		"loss."},
};

/* A kill counts only if the node was restarted before a witness. */
static bool
needs_fault(const struct explanation *e, const char *f)
{
	int64_t last_ns = INT64_MIN;

	for (size_t i = 0; i < e->row_count; i++)
		if (explanation_is_witness(&e->rows[i]))
			last_ns = e->rows[i].time_ns;
	for (size_t i = 0; e->cause != NULL && i < e->cause->faults.count; i++) {
		const struct transcript_row *row = &e->transcript.rows[e->cause->faults.rows[i]];

		if (strcmp(row->op->f, f) == 0 &&
		    (strcmp(f, "kill") != 0 || (row->end != NULL && row->end->time <= last_ns)))
			return true;
	}
	return false;
}

static bool
applies(const struct explanation *e, const struct advice *row)
{
	switch (row->source) {
	case FACT:
		return e->finding.fact != NULL && strcmp(e->finding.fact, row->key) == 0;
	case PRINTED:
		return e->finding.printed != NULL && strstr(e->finding.printed, row->key) != NULL;
	case NEEDED_FAULT:
		return needs_fault(e, row->key);
	default:
		return e->cause != NULL && e->cause->originally[row->condition] >= CAUSE_GONE;
	}
}

const char *
explanation_advice(const struct explanation *e)
{
	const char *lines = NULL;

	for (size_t i = 0; i < sizeof(table) / sizeof(table[0]); i++)
		if (applies(e, &table[i]))
			lines = words_join(e->finding.arena, lines, "\n", table[i].text);
	return lines;
}
