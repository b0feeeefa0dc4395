/* Starts and ends a node's part, and leads each message to its handler once the signature is checked. */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "pbft_internal.h"

int
pbft_primary(const struct pbft *p, int64_t view)
{
	return (int)(view % node_count(p->node));
}

bool
pbft_leads(const struct pbft *p)
{
	return p->wanted == p->view && pbft_primary(p, p->view) == node_index(p->node);
}

struct pbft_slot *
pbft_slot(struct pbft *p, int64_t slot)
{
	return slot > p->stable && slot <= p->stable + p->window ? &p->slots[slot % p->window] : NULL;
}

void
pbft_replace(json_t **variable, json_t *value)
{
	json_decref(*variable);
	*variable = value;
}

void
pbft_advance(struct pbft *p)
{
	while (pbft_execute(p) || pbft_propose(p))
		continue;
}

/* ---- messages ------------------------------------------------------------ */

bool
pbft_is(const json_t *message, const char *type)
{
	const json_t *its = json_object_get(message, "type");

	return json_string_length(its) == strlen(type) && strcmp(json_string_value(its), type) == 0;
}

void
pbft_send(struct pbft *p, int peer, json_t *message)
{
	for (int i = 0; i < node_count(p->node) && !p->records.loading; i++)
		if (i != node_index(p->node) && (peer == i || peer == PBFT_OTHERS))
			node_send(p->node, node_peer(p->node, i), json_incref(message));
	json_decref(message);
}

static const struct {
	const char *type;
	pbft_handler *handler;
} handlers[] = {
    {"pbft_prepare", pbft_on_vote},
    {"pbft_commit", pbft_on_vote},
    {"pbft_request", pbft_on_request},
    {"pbft_pre_prepare", pbft_on_pre_prepare},
    {"pbft_reply", pbft_on_reply},
    {"pbft_checkpoint", pbft_on_vote},
    {"pbft_status", pbft_on_status},
    {"pbft_missed", pbft_on_missed},
    {"pbft_view_change", pbft_on_view_change},
    {"pbft_new_view", pbft_on_new_view},
};

void
pbft_receive(struct pbft *p, const struct message *m)
{
	int signer = node_verify(p->node, m->body);

	if (node_find(p->node, m->src) < 0) {
		node_error(p->node, m, ERROR_NOT_SUPPORTED, "only nodes may send %s", m->type);
		return;
	}
	if (signer < 0) {
		node_log(p->node, LOG_LEVEL_DEBUG, "dropped a forged %s from %s", m->type, m->src);
		return;
	}
	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++)
		if (pbft_is(m->body, handlers[i].type)) {
			handlers[i].handler(p, signer, m->body);
			break;
		}
	pbft_advance(p);
}

/* ---- beginning and end --------------------------------------------------- */

static void
tick(struct node *n, void *arg)
{
	(void)n;
	pbft_requests_tick(arg);
	pbft_view_tick(arg);
	pbft_status_tick(arg);
	pbft_advance(arg);
}

struct pbft *
pbft_new(struct node *n, const struct state_machine *machine)
{
	struct pbft *p = memory_zero(sizeof(*p));

	p->node = n;
	p->faulty = (node_count(n) - 1) / 3;
	p->quorum = (node_count(n) + p->faulty) / 2 + 1;
	p->interval = (int64_t)node_limit(n, "pbft checkpoint", PBFT_CHECKPOINT, 1);
	p->window = p->interval * (int64_t)node_limit(n, "pbft window", PBFT_WINDOW / PBFT_CHECKPOINT, 2);
	p->peers = memory_zero((size_t)node_count(n) * sizeof(*p->peers));
	for (int i = 0; i < p->window; i++)
		p->slots[i].votes = memory_zero((size_t)node_count(n) * sizeof(*p->slots[i].votes));
	p->checkpoint = json_null();
	p->patience_ms = PATIENCE_FIRST_MS;
	p->waiting_ms = p->moved_ms = node_now_ms(n);
	p->timer = node_every(n, PATIENCE_TICK_MS, tick, p, NULL);
	lanes_init(&p->lanes, n, machine);
	pbft_load(p);
	return p;
}

void
pbft_free(struct pbft *p)
{
	node_cancel(p->node, p->timer);
	for (int i = 0; i < p->window; i++) {
		pbft_clear_slot(p, &p->slots[i]);
		free(p->slots[i].votes);
	}
	for (int i = 0; i < node_count(p->node); i++)
		json_decref(p->peers[i].view_change);
	for (size_t i = 0; i < p->pending_count; i++)
		json_decref(p->pending[i].request);
	json_decref(p->new_view);
	json_decref(p->checkpoint);
	json_decref(p->state);
	lanes_free(&p->lanes);
	free(p->pending);
	free(p->peers);
	free(p);
}

json_t *
pbft_describe(const struct pbft *p)
{
	return json_pack("{s:I, s:s, s:I, s:I, s:I, s:o}", "view", (json_int_t)p->view, "primary",
	    node_peer(p->node, pbft_primary(p, p->view)), "wanted", (json_int_t)p->wanted, "stable",
	    (json_int_t)p->stable, "executed", (json_int_t)p->executed, "state",
	    p->lanes.machine.snapshot(p->lanes.machine.state));
}
