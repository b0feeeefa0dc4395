/*
 * An echo node whose memory is not what its types say. Each request makes the next change, and the one after the last
 * change gets a wrong reply. Each number that it stores has four equal digits, and so eddy must print no other.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "node.h"

#define LAST 19

struct header {
	int kind, length; /* its payload follows it */
};

struct cell {
	int value;
	struct cell *next;
};

struct flags {
	unsigned written : 12, unwritten : 12;
	short other;
};

struct layouts {
	struct header *packet;
	int *counts; /* and behind them, in one block, */
	double *shares;
	struct cell *tail, *head;
	struct cell *free_cells, *pool;
	struct flags *flags;
	struct header *table[2];
	int *front, *back;
	char *name; /* has its length before it */
	long *mapped;
	uint64_t timer;
};

static void
append(struct layouts *s, int value)
{
	struct cell *cell = calloc(1, sizeof(*cell));

	cell->value = value;
	*(s->head == NULL ? &s->head : &s->tail->next) = cell;
	s->tail = cell;
}

static void
do_nothing(struct node *n, void *arg)
{
	(void)n;
	(void)arg;
}

static void
change(struct node *n, struct layouts *s, int step)
{
	int *front = s->front;

	switch (step) {
	case 1:
		s->packet->kind = 1111;
		memcpy(s->packet + 1, "payload", 8);
		break;
	case 2:
		s->counts[1] = 2222;
		break;
	case 3:
		s->shares[0] = 0.3333;
		break;
	case 4:
	case 5:
	case 6:
		append(s, 1111 * step);
		break;
	case 7:
		s->free_cells->value = 7777;
		s->free_cells = s->free_cells->next;
		break;
	case 8:
		s->flags = malloc(sizeof(*s->flags));
		s->flags->written = 1111;
		break;
	case 9:
		s->flags->other = 9999;
		break;
	case 10:
		s->table[1] = (struct header *)(uintptr_t)1; /* a tombstone */
		break;
	case 11:
		s->front[0] = 1111;
		break;
	case 12:
		s->front = s->back;
		s->back = front;
		break;
	case 13:
		s->name[0] = 'x';
		break;
	case 14:
		s->timer = node_after(n, 9999, do_nothing, NULL, NULL);
		break;
	case 15:
		s->timer = node_after(n, 9999, do_nothing, NULL, NULL);
		s->counts[0] = 5555;
		break;
	case 16:
		free(s->counts);
		break;
	case 17:
		s->mapped = mmap(NULL, sizeof(*s->mapped), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
		break;
	case 18:
		s->head->next->value = 8888;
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

	change(n, node_state(n), step);
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", step == LAST ? json_null() : echo));
}

static void
start(struct node *n)
{
	struct layouts *s = node_state(n);

	s->packet = calloc(1, sizeof(*s->packet) + 8);
	s->counts = calloc(1, 2 * sizeof(*s->counts) + sizeof(*s->shares));
	s->shares = (void *)(s->counts + 2);
	s->free_cells = s->pool = calloc(2, sizeof(*s->pool));
	s->pool[0].next = &s->pool[1];
	s->front = calloc(2, sizeof(*s->front));
	s->back = calloc(2, sizeof(*s->back));
	s->name = calloc(1, 16);
	s->name += sizeof(size_t);
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};

const struct program layouts_program = {
    .name = "layouts", .routes = routes, .start = start, .state_size = sizeof(struct layouts)};
