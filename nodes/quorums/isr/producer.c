/*
 * The requests of clients. Towards the leaders, the node that was asked plays Kafka's producer and consumer. It splits
 * a request into a part for each partition, and repeats each part until the leader of the day responds. A part has a
 * sequence number, by which a leader recognises an entry that its log has already.
 *
 * Once a write has been sent, no error can be definite: a copy of it may still arrive.
 */
#include <stdlib.h>

#include "capacity.h"
#include "fnv.h"
#include "isr_internal.h"
#include "memory.h"
#include "partition_log.h"

constexpr int DEADLINE_MS = 3500;  /* clients give up after 5 s, and their requests may have been late */
constexpr int REQUESTS_MAX = 4096; /* that wait for an answer */

/* A type of request. */
struct api {
	enum isr_type type; /* of its parts */
	const char *reply;  /* the type of its reply */
	const char *member; /* of the reply, which gets the members of all results; NULL: the reply itself does */
};

static const struct api send_api = {ISR_PRODUCE, "send_ok", NULL};
static const struct api poll_api = {ISR_CONSUME, "poll_ok", "msgs"};
static const struct api commit_api = {ISR_PRODUCE, "commit_offsets_ok", NULL};
static const struct api list_api = {ISR_OFFSET_FETCH, "list_committed_offsets_ok", "offsets"};

/* A client's request that is not answered yet. */
struct call {
	const struct api *api;
	struct request *request;
	json_t *arguments; /* what its parts point into */
	json_t *results;   /* of the parts that are done, merged */
	int open_parts;
};

struct isr_part {
	TAILQ_ENTRY(isr_part) link;
	struct call *call;
	struct isr_entry entry;
	int64_t sent_ms;
};

static int
partition_of(const struct isr_broker *b, const char *key)
{
	return (int)(fnv_mix(fnv_text(FNV_BASIS, key)) % (uint64_t)b->options.partitions);
}

/* ---- calls --------------------------------------------------------------- */

/* Borrows the arguments. Returns NULL if the client has got an error instead. */
static struct call *
call_begin(struct isr_broker *b, const struct message *m, const struct api *api, json_t *arguments)
{
	struct call *call;

	if (b->request_count >= node_limit(b->node, "requests", REQUESTS_MAX, 4)) {
		/* A client skips messages after a definite error for its commit: see workloads/kafka/README.md. */
		node_error(b->node, m, api == &commit_api ? ERROR_TIMEOUT : ERROR_TEMPORARILY_UNAVAILABLE,
		    "too many requests are waiting: try again later");
		return NULL;
	}
	b->request_count++;
	call = memory_alloc(sizeof(*call));
	*call = (struct call){.api = api,
	    .request = node_defer(b->node, m),
	    .arguments = json_incref(arguments),
	    .results = json_object()};
	request_deadline(
	    call->request, DEADLINE_MS, api->type == ISR_PRODUCE ? ERROR_TIMEOUT : ERROR_TEMPORARILY_UNAVAILABLE);
	return call;
}

static void
call_free(struct isr_broker *b, struct call *call)
{
	b->request_count--;
	json_decref(call->arguments);
	json_decref(call->results);
	free(call);
}

/* If the deadline has passed, the runtime drops the reply. */
static void
call_answer(struct isr_broker *b, struct call *call)
{
	const char *member = call->api->member;
	json_t *reply = json_pack("{s:s}", "type", call->api->reply);

	if (member != NULL)
		json_object_set(reply, member, call->results);
	else
		json_object_update_missing(reply, call->results);
	request_reply(call->request, reply);
	call_free(b, call);
}

/* ---- parts --------------------------------------------------------------- */

static void
part_send(struct isr_partition *p, struct isr_part *part)
{
	struct isr_message request = {.type = part->call->api->type, .entry = part->entry};

	part->sent_ms = node_now_ms(p->broker->node);
	if (p->state.leader_epoch > 0)
		isr_message_send(p, p->state.leader, &request);
}

static void
part_begin(struct isr_partition *p, struct call *call, const struct isr_entry *entry)
{
	struct isr_part *part = memory_alloc(sizeof(*part));

	*part = (struct isr_part){.call = call, .entry = *entry};
	part->entry.producer = p->broker->process;
	part->entry.sequence = ++p->broker->last_sequence;
	call->open_parts++;
	TAILQ_INSERT_TAIL(&p->parts, part, link);
	part_send(p, part);
}

/* Calls `end` if this was the last part of its call. */
static void
part_end(struct isr_partition *p, struct isr_part *part, void (*end)(struct isr_broker *, struct call *))
{
	struct call *call = part->call;

	TAILQ_REMOVE(&p->parts, part, link);
	free(part);
	if (--call->open_parts == 0)
		end(p->broker, call);
}

void
isr_on_response(struct isr_partition *p, const struct isr_message *m)
{
	struct isr_part *part;

	TAILQ_FOREACH (part, &p->parts, link)
		if (part->entry.producer == m->entry.producer && part->entry.sequence == m->entry.sequence) {
			json_object_update(part->call->results, m->result);
			part_end(p, part, call_answer);
			return;
		}
}

void
isr_producer_resend(struct isr_partition *p)
{
	struct isr_part *part;

	TAILQ_FOREACH (part, &p->parts, link)
		part_send(p, part);
}

/*
 * A node that is no replica gets no heartbeats, and may have missed an election. A replica in a later epoch answers
 * this message. So a leader that is merely slow costs no request to the service.
 */
static void
ask_followers_for_epoch(struct isr_partition *p)
{
	for (int r = 0; r < p->broker->options.replication_factor; r++)
		if (isr_replica_node(p, r) != p->state.leader)
			isr_message_send(p, isr_replica_node(p, r), &(struct isr_message){.type = ISR_NEW_EPOCH});
}

void
isr_producer_tick(struct isr_partition *p)
{
	struct isr_part *part, *next;
	bool is_overdue = false;

	TAILQ_FOREACH_SAFE (part, &p->parts, link, next) {
		if (request_closed(part->call->request)) {
			part_end(p, part, call_answer);
		} else if (node_now_ms(p->broker->node) - part->sent_ms >= isr_retry_ms(p->broker)) {
			part_send(p, part);
			is_overdue = true;
		}
	}
	if (is_overdue && p->state.leader_epoch <= 0)
		isr_doubt(p);
	else if (is_overdue && p->own_replica == -1)
		ask_followers_for_epoch(p);
}

void
isr_producer_free(struct isr_partition *p)
{
	struct isr_part *part, *next;

	TAILQ_FOREACH_SAFE (part, &p->parts, link, next)
		part_end(p, part, call_free);
}

/* ---- requests ------------------------------------------------------------ */

void
isr_send(struct isr_broker *b, const struct message *m)
{
	struct isr_entry entry = {};
	struct call *call;

	if (!partition_logs_unpack_send(b->node, m, &entry.key, &entry.msg))
		return;
	call = call_begin(b, m, &send_api, m->body);
	if (call != NULL)
		part_begin(&b->partitions[partition_of(b, entry.key)], call, &entry);
}

/* Takes {key: key offset}. Returns a new array that has such an object for each partition. */
static json_t *
split(const struct isr_broker *b, json_t *offsets)
{
	json_t *shares = json_array(), *offset;
	const char *key;

	for (int i = 0; i < b->options.partitions; i++)
		json_array_append_new(shares, json_object());
	json_object_foreach (offsets, key, offset)
		json_object_set(json_array_get(shares, (size_t)partition_of(b, key)), key, offset);
	return shares;
}

/* Begins a request about several keys. `offsets` is NULL if the client has got an error already. */
static void
scatter(struct isr_broker *b, const struct message *m, const struct api *api, json_t *offsets)
{
	json_auto_t *shares = NULL;
	struct call *call;
	json_t *share;
	size_t i;

	if (offsets == NULL || !capacity_admits(b->node, m, PARTITION_LOGS_MESSAGE_BYTES_MAX))
		return;
	shares = split(b, offsets);
	call = call_begin(b, m, api, shares);
	if (call == NULL)
		return;
	json_array_foreach (shares, i, share)
		if (json_object_size(share) > 0)
			part_begin(&b->partitions[i], call, &(struct isr_entry){.offsets = share});
	if (call->open_parts == 0)
		call_answer(b, call);
}

void
isr_poll(struct isr_broker *b, const struct message *m)
{
	scatter(b, m, &poll_api, partition_logs_unpack_offsets(b->node, m));
}

void
isr_commit_offsets(struct isr_broker *b, const struct message *m)
{
	scatter(b, m, &commit_api, partition_logs_unpack_offsets(b->node, m));
}

void
isr_list_committed_offsets(struct isr_broker *b, const struct message *m)
{
	json_t *keys = partition_logs_unpack_keys(b->node, m), *key;
	json_auto_t *offsets = NULL;
	size_t i;

	if (keys == NULL)
		return;
	offsets = json_object();
	json_array_foreach (keys, i, key)
		json_object_set_new(offsets, json_string_value(key), json_integer(0));
	scatter(b, m, &list_api, offsets);
}
