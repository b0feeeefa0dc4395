/*
 * An echo node whose names and layouts suggest what is not so. n0 passes each echo on to n1, which makes the next
 * change, and has a timer at the same instant. The reply after the last change is wrong.
 */
#include <sys/queue.h>
#include <sys/tree.h>

#include <stdlib.h>
#include <uthash.h>

#include "node.h"

#define LAST 13

enum role { NONE = -1, FOLLOWER };

struct entry {
	int term, value;
};

struct list_head {
	struct list_head *next, *prev;
};

struct job {
	int total;
	struct list_head link;
};

struct item {
	RB_ENTRY(item)
	entry;
	TAILQ_ENTRY(item)
	link;
	UT_hash_handle hh;
	int key;
};

RB_HEAD(tree, item);

struct pthread_tally {
	int count;
};

struct misleading {
	int *votes, vote_count;
	struct entry *log;
	int log_len;
	struct entry **last_entries;
	struct list_head jobs;
	struct item *cursor;
	struct tree tree;
	TAILQ_HEAD(, item)
	queue;
	struct item *table;
	char marks[8];
	enum role role, other;
	struct pthread_tally tally;
	json_t *text;
	int ticks;
};

static int
compare(const struct item *a, const struct item *b)
{
	return a->key - b->key;
}

RB_PROTOTYPE(tree, item, entry, compare)
RB_GENERATE(tree, item, entry, compare)

static struct item *
item_with(int key)
{
	struct item *item = calloc(1, sizeof(*item));

	item->key = key;
	return item;
}

static void
add_to_table(struct misleading *s, int key)
{
	struct item *item = item_with(key);

	HASH_ADD_INT(s->table, key, item);
}

static void
tick(struct node *n, void *arg)
{
	struct misleading *s = node_state(n);

	(void)arg;
	s->ticks = node_now_ms(n) > 0; /* TICKS */
}

static void
handle_pass(struct node *n, const struct message *m)
{
	struct misleading *s = node_state(n);
	const int step = (int)json_integer_value(json_object_get(m->body, "step"));
	struct item *item;

	node_after(n, 100, tick, NULL, NULL);
	switch (step) {
	case 1:
		s->votes[4] = 1;
		s->vote_count = 1;
		break;
	case 2:
		s->log[++s->log_len] = (struct entry){1, 5005}; /* APPENDS */
		break;
	case 3:
		s->last_entries[0]->value = 7;
		break;
	case 4:
		((struct job *)((char *)s->jobs.next - offsetof(struct job, link)))->total++;
		break;
	case 5:
	case 6:
	case 7:
		item = item_with(step);
		if (RB_INSERT(tree, &s->tree, item) != NULL)
			free(item);
		add_to_table(s, step);
		break;
	case 8:
		s->marks[3] = 'x';
		s->role = NONE;
		s->other = (enum role)(-5);
		s->tally.count++;
		break;
	case 9:
		s->cursor = item = item_with(9);
		TAILQ_INSERT_TAIL(&s->queue, item, link);
		break;
	case 10:
		s->cursor->key = 10;
		s->cursor = NULL;
		break;
	case 11:
		s->text = json_string("same"); /* it keeps the first one, so the address is new */
		break;
	default:
		break;
	}
}

static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *echo = json_object_get(m->body, "echo");
	const int step = (int)strtol(json_string_value(echo), NULL, 10);

	node_send(n, "n1", json_pack("{s:s, s:i}", "type", "pass", "step", step));
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", step == LAST ? json_null() : echo));
}

static void
start(struct node *n)
{
	struct misleading *s = node_state(n);
	struct job *job = calloc(1, sizeof(*job));

	s->votes = calloc(5, sizeof(*s->votes));
	s->log = calloc(64, sizeof(*s->log));
	s->last_entries = calloc(2, sizeof(struct entry *));
	s->last_entries[0] = calloc(1, sizeof(struct entry));
	s->jobs.next = s->jobs.prev = &job->link;
	job->link.next = job->link.prev = &s->jobs;
	TAILQ_INIT(&s->queue);
	s->text = node_keep(n, json_string("same"));
}

static const struct route routes[] = {{"echo", handle_echo}, {"pass", handle_pass}, {NULL, NULL}};

const struct program misleading_program = {
    .name = "misleading", .routes = routes, .start = start, .state_size = sizeof(struct misleading)};
