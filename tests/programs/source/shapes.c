/*
 * An echo node whose state has all that C can hold. Each request makes the next change, and the one after the last
 * change gets a wrong reply. It tells its peer of three changes, and the peer does something else with each.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "node.h"

#define LAST 22

enum role { FOLLOWER, LEADER };

struct entry {
	int term;
	char text[8];
};

struct job {
	int number;
	TAILQ_ENTRY(job) link;
};

struct ring {
	int value;
	struct ring *next;
};

struct shapes {
	struct node *node;
	int step;
	enum role role;
	signed tilt : 3;
	double share;
	const char *name;
	int grid[2][3];
	struct entry fixed[4];
	struct entry *log;
	size_t log_count, log_capacity;
	struct entry *newest;
	json_t *table;
	TAILQ_HEAD(, job)
	jobs;
	struct ring *ring;
	struct entry *wild;
	int *huge;
	int heard;
};

static void
add_job(struct shapes *s, int number)
{
	struct job *job = calloc(1, sizeof(*job));

	job->number = number;
	TAILQ_INSERT_TAIL(&s->jobs, job, link);
}

static void
add_entry(struct shapes *s, int term)
{
	if (s->log == NULL)
		s->log = malloc((s->log_capacity = 4) * sizeof(*s->log));
	s->log[s->log_count++] = (struct entry){term, "a"};
}

static void
make_ring(struct shapes *s)
{
	s->ring = calloc(1, sizeof(*s->ring));
	s->ring->next = calloc(1, sizeof(*s->ring));
	*s->ring->next = (struct ring){2, s->ring};
}

static void
tell(struct node *n, const char *what)
{
	node_send(n, node_peer(n, 1 - node_index(n)), json_pack("{s:s, s:s}", "type", "note", "what", what));
}

static void
change(struct node *n, struct shapes *s)
{
	struct job *first = TAILQ_FIRST(&s->jobs);

	switch (s->step) {
	case 1:
		s->role = LEADER;
		s->tilt = -2;
		break;
	case 2:
		s->share = 0.1;
		s->name = "tab\t\xff";
		break;
	case 3:
		s->grid[1][2] = 7;
		s->fixed[2] = (struct entry){3, "abc"};
		break;
	case 4:
	case 5:
		add_entry(s, s->step);
		break;
	case 6:
		s->newest = &s->log[1];
		break;
	case 7:
		json_object_set_new(s->table, "k", json_pack("[i, f, s, b, n]", 1, 2.5, "x", 1));
		break;
	case 8:
		json_array_set_new(json_object_get(s->table, "k"), 0, json_integer(9));
		break;
	case 9:
		json_object_set_new(s->table, "other", json_object());
		json_object_del(s->table, "k");
		break;
	case 10:
		add_job(s, 1);
		add_job(s, 2);
		break;
	case 11:
		TAILQ_REMOVE(&s->jobs, first, link);
		free(first);
		break;
	case 12:
		make_ring(s);
		break;
	case 13:
		s->ring->next->value = 3;
		break;
	case 14:
		s->share = 5; /* it is set back */
		s->share = 0.1;
		tell(n, "ignore");
		break;
	case 15:
		tell(n, "count");
		break;
	case 16:
		tell(n, "lose");
		break;
	case 17:
		tell(n, "ignore again");
		break;
	case 18:
		s->wild = (struct entry *)(uintptr_t)0xdead0000;
		break;
	case 19:
		s->huge = calloc(1 << 20, sizeof(*s->huge));
		s->huge[0] = 1;
		break;
	case 20:
		s->huge[1000] = 2;
		s->huge[(1 << 20) - 1] = 3; /* beyond the limit */
		break;
	default:
		break;
	}
}

static void
handle_echo(struct node *n, const struct message *m)
{
	struct shapes *s = node_state(n);

	if (node_index(n) == 0) {
		s->step++;    /* COUNTS */
		change(n, s); /* CHANGES */
	}
	node_reply(n, m,
	    json_pack("{s:s, s:O}", "type", "echo_ok", "echo",
		s->step == LAST ? json_null() : json_object_get(m->body, "echo")));
}

static void
handle_note(struct node *n, const struct message *m)
{
	struct shapes *s = node_state(n);
	const char *what = json_string_value(json_object_get(m->body, "what"));

	if (strcmp(what, "count") == 0)
		s->heard++;
	if (strcmp(what, "lose") == 0)
		s->wild = (struct entry *)(uintptr_t)8;
}

static void
start(struct node *n)
{
	struct shapes *s = node_state(n);

	s->node = n;
	s->table = node_keep(n, json_object());
	TAILQ_INIT(&s->jobs);
}

static const struct route routes[] = {{"echo", handle_echo}, {"note", handle_note}, {NULL, NULL}};

const struct program shapes_program = {
    .name = "shapes", .routes = routes, .start = start, .state_size = sizeof(struct shapes)};
