/* A node's part as a whole: its beginning and end, its place in a view, and its window of slots. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "pbft_internal.h"
#include "shapes.h"

/* ---- views --------------------------------------------------------------- */

int
pbft_primary(const struct pbft *p, int64_t view)
{
	assert(view >= 0);
	return (int)(view % node_count(p->node));
}

bool
pbft_has_left(const struct pbft *p)
{
	return p->wanted > p->view;
}

bool
pbft_leads(const struct pbft *p)
{
	return !pbft_has_left(p) && pbft_primary(p, p->view) == node_index(p->node);
}

/* ---- slots --------------------------------------------------------------- */

/* The high water mark keeps a faulty primary from using up the slots, or the memory of others (PBFT §4.2). */
bool
pbft_in_window(const struct pbft *p, int64_t slot)
{
	return slot > p->stable && slot <= p->stable + p->window;
}

struct pbft_slot *
pbft_slot(struct pbft *p, int64_t slot)
{
	assert(pbft_in_window(p, slot));
	return &p->slots[slot % p->window];
}

void
pbft_clear_slot(const struct pbft *p, struct pbft_slot *s)
{
	json_decref(s->batch);
	s->batch = NULL;
	json_decref(s->state);
	s->state = NULL;
	pbft_certificate_clear(&s->prepared);
	pbft_certificate_clear(&s->committed);
	for (int phase = 0; phase < VOTE_PHASES; phase++)
		memset(s->votes[phase], 0, (size_t)node_count(p->node) * sizeof(struct pbft_vote));
}

/* ---- going on ------------------------------------------------------------ */

void
pbft_advance(struct pbft *p)
{
	while (pbft_execute(p) || pbft_propose(p))
		continue;

	assert(p->view <= p->wanted);
	assert(p->stable == p->checkpoint.slot);
	assert(p->stable <= p->executed && p->executed <= p->stable + p->window);
}

static void
tick(struct node *, void *arg)
{
	struct pbft *p = arg;

	pbft_requests_tick(p);
	pbft_view_tick(p);
	pbft_status_tick(p);
	pbft_advance(p);
}

/* ---- beginning and end --------------------------------------------------- */

/* The paper has n = 3f + 1 and quorums of 2f + 1. This is the same for any n. */
static void
size_quorums(struct pbft *p)
{
	int n = node_count(p->node);

	p->faulty = (n - 1) / 3;
	p->quorum = (n + p->faulty) / 2 + 1;
	assert(2 * p->quorum - n > p->faulty); /* two quorums share an honest node */
	assert(p->quorum <= n - p->faulty);    /* the honest nodes alone are one */
}

struct pbft *
pbft_new(struct node *n, const struct state_machine *machine)
{
	struct pbft *p = memory_zero(sizeof(*p));
	size_t count = (size_t)node_count(n);

	p->node = n;
	size_quorums(p);
	p->interval = (int64_t)node_limit(n, "pbft checkpoint", PBFT_CHECKPOINT, 1);
	p->window = p->interval * (int64_t)node_limit(n, "pbft window", PBFT_WINDOW / PBFT_CHECKPOINT, 2);
	p->peers = memory_zero(count * sizeof(*p->peers));
	for (int i = 0; i < p->window; i++)
		for (int phase = 0; phase < VOTE_PHASES; phase++)
			p->slots[i].votes[phase] = memory_zero(count * sizeof(struct pbft_vote));
	p->timeout_ms = LEADER_TIMEOUT_FIRST_MS;
	p->waiting_ms = node_now_ms(n);
	p->moved_ms = node_now_ms(n);
	p->timer = node_every(n, LEADER_TIMEOUT_TICK_MS, tick, p, NULL);
	sessions_init(&p->sessions, n, machine);
	pbft_requests_init(p);
	pbft_load(p);
	return p;
}

void
pbft_free(struct pbft *p)
{
	if (p == NULL)
		return;
	node_cancel(p->node, p->timer);
	for (int i = 0; i < p->window; i++) {
		pbft_clear_slot(p, &p->slots[i]);
		for (int phase = 0; phase < VOTE_PHASES; phase++)
			free(p->slots[i].votes[phase]);
	}
	for (int i = 0; i < node_count(p->node); i++)
		json_decref(p->peers[i].view_change.json);
	free(p->peers);
	pending_free(&p->pending);
	json_decref(p->new_view.json);
	free(p->new_view.changes);
	pbft_certificate_clear(&p->checkpoint);
	json_decref(p->state);
	sessions_free(&p->sessions);
	free(p);
}

static const char *
role_of(const struct pbft *p)
{
	if (pbft_has_left(p))
		return "changing view";
	return pbft_leads(p) ? "primary" : "backup";
}

static json_t *
describe_batch(int64_t view, json_t *batch, const char *phase)
{
	return json_pack("{s:I, s:o, s:s}", "view", (json_int_t)view, "batch", shape_requests(batch), "phase", phase);
}

static bool
is_empty(const struct pbft_slot *slot)
{
	return slot->batch == NULL && slot->prepared.json == NULL && slot->committed.json == NULL;
}

static json_t *
describe_slot(const struct pbft *p, const struct pbft_slot *slot)
{
	if (is_empty(slot))
		return json_null();
	if (slot->committed.json != NULL)
		return describe_batch(slot->committed.view, slot->committed.batch, "committed");
	if (slot->prepared.json != NULL && (slot->batch == NULL || slot->prepared.view == p->view))
		return describe_batch(slot->prepared.view, slot->prepared.batch, "prepared");
	return describe_batch(p->view, slot->batch, "pre-prepared");
}

static json_t *
describe_log(const struct pbft *p)
{
	int64_t last = p->stable + p->window, first;
	json_t *entries = json_array();

	while (last > p->stable && is_empty(&p->slots[last % p->window]))
		last--;
	first = shape_log_first(p->stable + 1, last);
	for (int64_t slot = first; slot <= last; slot++)
		json_array_append_new(entries, describe_slot(p, &p->slots[slot % p->window]));
	return shape_log(entries, first, p->executed);
}

json_t *
pbft_describe(const struct pbft *p)
{
	json_t *description = json_object();

	json_object_set_new(description, "role", json_string(role_of(p)));
	json_object_set_new(description, "view", json_integer(p->view));
	json_object_set_new(description, "primary", json_string(node_peer(p->node, pbft_primary(p, p->view))));
	json_object_set_new(description, "wanted", json_integer(p->wanted));
	json_object_set_new(description, "stable", json_integer(p->stable));
	json_object_set_new(description, "executed", json_integer(p->executed));
	json_object_set_new(description, "log", describe_log(p));
	return sessions_add_state(&p->sessions, description);
}
