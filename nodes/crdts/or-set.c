/*
 * A set from which elements can be removed, as a state-based CRDT. Every add
 * gets a tag of its own: the node, and a number that the node has not used
 * before. An element is in the set while it has a tag. A remove takes away the
 * tags that its node knows of, so a concurrent add wins.
 *
 * Why it works: nodes tell each other which of a node's tags are left, and the
 * highest number that they have seen from that node. If one side lacks a tag,
 * that number says why. If that side has seen the tag's number, the tag was
 * removed, and the merge drops it. If not, it has not heard of the add yet, and
 * the merge keeps it. So merges give the same set in any order, and nobody has
 * to remember removed tags.
 *
 *	add, remove, read	from a client
 *	log			between nodes: the parts that have changed, and acknowledgements
 *
 * If a node sent all its tags with each add, the cost of an add would grow with
 * the size of the set. So a node acts under several names, called its parts,
 * each with its own numbers and a few tags. It sends only the parts that have
 * changed. Once all tags of a part have been removed, the part is reused, so
 * there are never more parts than the set needed at its largest.
 *
 * Promises: total availability, and strong eventual consistency. It makes no
 * difference if messages are lost, repeated or reordered. All nodes have the
 * same set within a few seconds once the network lets messages through. An
 * element may be any JSON.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed. Without
 * it, a killed node forgets its set, but gets back what the others have within
 * seconds.
 *
 * Assumes: all nodes were given the same list of nodes; everything that a peer
 * lacks fits into one message.
 *
 * Source: Bieniusa et al., An Optimized Conflict-free Replicated Set (arXiv
 * 1210.3368, 2012). replication.h has the logs and acknowledgements.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "fnv.h"
#include "replication.h"
#include "shapes.h"

constexpr int ACK_MS = 1000;
constexpr int PART_TAGS = 16;
constexpr json_int_t NUMBER_MAX = (json_int_t)1 << 62; /* no node gets there by counting */

/* The paper's state for one name. In JSON, as an entry of the replicated log: [name, highest, tags]. */
struct part {
	const char *name;   /* begins with the incarnation of the node that adds under it */
	json_int_t highest; /* every number up to this one was seen; 0 for a part that this node does not have */
	json_t *tags;       /* those that are left: {number: element, ...}; NULL has none */
};

struct or_set {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	json_t *parts;                  /* {name: the part in JSON, ...}; the next two are indexes of it */
	json_t *holders; /* {canonical text of an element: {name of a part that has it: the element, ...}, ...} */
	json_t *roomy;   /* {name of a part of this node with fewer than PART_TAGS tags: true, ...} */
};

/* ---- parts -------------------------------------------------------------------------- */

/* Returns false if `json` is no part. The part borrows from it. */
static bool
part_unpack(json_t *json, struct part *part)
{
	if (json_unpack(json, "[s, I, o!]", &part->name, &part->highest, &part->tags) == -1)
		return false;
	return part->highest > 0 && part->highest < NUMBER_MAX && json_is_object(part->tags);
}

static json_t *
part_pack(struct part part)
{
	return json_pack("[s, I, O]", part.name, part.highest, part.tags);
}

/* Returns this node's state of a part, which is valid until the part is replaced. */
static struct part
find_part(const struct or_set *s, const char *name)
{
	json_t *json = json_object_get(s->parts, name);
	struct part part;

	if (json != NULL && part_unpack(json, &part))
		return part;
	return (struct part){.name = name, .highest = 0, .tags = NULL};
}

static bool
parts_equal(struct part a, struct part b)
{
	return a.highest == b.highest && json_equal(a.tags, b.tags);
}

static bool
has_tag(struct part part, const char *number)
{
	return json_object_get(part.tags, number) != NULL;
}

static bool
has_removed(struct part part, const char *number)
{
	return !has_tag(part, number) && strtoll(number, NULL, 10) <= part.highest;
}

/* Copies to `survivors` the tags of one side that the other side has not removed. */
static void
copy_survivors(json_t *survivors, struct part part, struct part other)
{
	const char *number;
	json_t *element;

	json_object_foreach (part.tags, number, element)
		if (!has_removed(other, number))
			json_object_set(survivors, number, element);
}

/* The paper's merge, for two states of the same part. The caller owns the tags of the result. */
static struct part
merge(struct part ours, struct part theirs)
{
	struct part merged = {
	    .name = theirs.name,
	    .highest = ours.highest > theirs.highest ? ours.highest : theirs.highest,
	    .tags = json_object(),
	};

	copy_survivors(merged.tags, ours, theirs);
	copy_survivors(merged.tags, theirs, ours);
	return merged;
}

/* ---- the indexes -------------------------------------------------------------------- */

/* Returns {name of a part that has the element: the element, ...} (borrowed), or NULL if it is not in the set. */
static json_t *
holders_of(const struct or_set *s, const json_t *element)
{
	char *text = canonical_text(element);
	json_t *names = json_object_get(s->holders, text);

	free(text);
	return names;
}

static void
add_holder(struct or_set *s, const char *name, json_t *element)
{
	char *text = canonical_text(element);
	json_t *names = json_object_get(s->holders, text);

	if (names == NULL) {
		names = json_object();
		json_object_set_new(s->holders, text, names);
	}
	json_object_set(names, name, element);
	free(text);
}

/* The element leaves the set with its last holder. */
static void
remove_holder(struct or_set *s, const char *name, const json_t *element)
{
	char *text = canonical_text(element);
	json_t *names = json_object_get(s->holders, text);

	json_object_del(names, name);
	if (json_object_size(names) == 0)
		json_object_del(s->holders, text);
	free(text);
}

static bool
is_own(struct node *n, const char *name)
{
	return strtoll(name, NULL, 10) == replication_incarnation(n);
}

/* Replaces this node's state of a part by a later one, and brings the indexes up to date. */
static void
replace_part(struct node *n, struct part old, struct part part)
{
	struct or_set *s = node_state(n);
	const char *number;
	json_t *element;

	assert(part.highest >= old.highest);
	json_object_foreach (old.tags, number, element)
		if (!has_tag(part, number))
			remove_holder(s, part.name, element);
	json_object_foreach (part.tags, number, element)
		if (!has_tag(old, number))
			add_holder(s, part.name, element);
	json_object_set_new(s->parts, part.name, part_pack(part));
	if (is_own(n, part.name) && json_object_size(part.tags) < node_limit(n, "part tags", PART_TAGS, 1))
		json_object_set_new(s->roomy, part.name, json_true());
	else
		json_object_del(s->roomy, part.name);
}

/* ---- the replica -------------------------------------------------------------------- */

/*
 * Merges a part that comes from a peer, from the disk or from a handler below. The log keeps only the last entry of
 * each part, so an entry may go there only if it has all that this node knows of the part.
 */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	const struct or_set *s = node_state(n);
	enum replication_outcome outcome;
	struct part ours, theirs, merged;

	if (!part_unpack(entry->json, &theirs))
		return REPLICATION_INVALID;
	ours = find_part(s, theirs.name);
	merged = merge(ours, theirs);
	if (parts_equal(merged, ours)) {
		outcome = REPLICATION_KNOWN;
	} else if (parts_equal(merged, theirs)) {
		replace_part(n, ours, merged);
		outcome = REPLICATION_NEW;
	} else {
		/* Each side knew something that the other did not. So the merged part is appended in place of theirs.
		 */
		replication_append(n, json_pack("[o]", part_pack(merged)));
		outcome = REPLICATION_KNOWN;
	}
	json_decref(merged.tags);
	return outcome;
}

/* ---- clients ------------------------------------------------------------------------ */

/* As in `holders` the text decides: 0.0 and -0.0 are equal numbers, but two elements. */
static bool
is_same_element(const json_t *a, const json_t *b)
{
	char *text_a, *text_b;
	bool same;

	if (!json_equal(a, b))
		return false;
	text_a = canonical_text(a);
	text_b = canonical_text(b);
	same = strcmp(text_a, text_b) == 0;
	free(text_a);
	free(text_b);
	return same;
}

/* Returns a part as it is after a remove of the element. The caller owns the tags of the result. */
static struct part
without_element(struct part part, const json_t *element)
{
	struct part next = {.name = part.name, .highest = part.highest, .tags = json_object()};
	const char *number;
	json_t *other;

	json_object_foreach (part.tags, number, other)
		if (!is_same_element(other, element))
			json_object_set(next.tags, number, other);
	return next;
}

/* The same after an add. The new tag replaces the element's old one, so that adding it again takes no more room. */
static struct part
with_element(struct part part, json_t *element)
{
	struct part next = without_element(part, element);
	char number[24];

	next.highest++;
	snprintf(number, sizeof(number), "%" JSON_INTEGER_FORMAT, next.highest);
	json_object_set(next.tags, number, element);
	return next;
}

/* Returns the name of the part for an add (a new reference): the one with the element, one with room, or a new one. */
static json_t *
choose_part(struct node *n, const json_t *element)
{
	const struct or_set *s = node_state(n);
	json_t *names = holders_of(s, element);
	const char *name;
	json_t *held;

	json_object_foreach (names, name, held)
		if (is_own(n, name))
			return json_string(name);
	if (json_object_size(s->roomy) > 0)
		return json_string(json_object_iter_key(json_object_iter(s->roomy)));
	return json_sprintf("%" PRId64 "/%zu", replication_incarnation(n), json_object_size(s->parts));
}

static void
handle_add(struct node *n, const struct message *m)
{
	const struct or_set *s = node_state(n);
	json_auto_t *name = NULL;
	json_t *element, *entries;
	struct part next;

	if (!node_unpack(n, m, "{s:o}", "element", &element))
		return;
	name = choose_part(n, element);
	next = with_element(find_part(s, json_string_value(name)), element);
	entries = json_pack("[o]", part_pack(next));
	json_decref(next.tags);
	if (replication_admit(n, m, entries))
		node_reply_type(n, m, "add_ok");
}

/* Takes away all tags of the element that this node knows, whichever node has added them. */
static void
handle_remove(struct node *n, const struct message *m)
{
	const struct or_set *s = node_state(n);
	json_t *element, *entries, *names, *held;
	const char *name;

	if (!node_unpack(n, m, "{s:o}", "element", &element))
		return;
	entries = json_array();
	names = holders_of(s, element);
	json_object_foreach (names, name, held) {
		struct part next = without_element(find_part(s, name), element);

		json_array_append_new(entries, part_pack(next));
		json_decref(next.tags);
	}
	replication_append(n, entries);
	node_reply_type(n, m, "remove_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct or_set *s = node_state(n);
	json_t *elements = json_array();
	const char *text;
	json_t *names;

	json_object_foreach (s->holders, text, names) {
		void *first_holder = json_object_iter(names);

		assert(first_holder != NULL);
		json_array_append(elements, json_object_iter_value(first_holder));
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", elements));
}

/* ---- the program ------------------------------------------------------------------------------ */

/* Returns the tags of an element as one text. Each is a digest of its part's name, and its number there. */
static json_t *
describe_tags(void *s, const char *, json_t *holders)
{
	json_auto_t *tags = json_array();
	const char *name, *number;
	json_t *element, *tagged;

	json_object_foreach (holders, name, element) {
		json_auto_t *digest = shape_digest(fnv_text(FNV_BASIS, name));
		struct part part = find_part(s, name);

		json_object_foreach (part.tags, number, tagged)
			if (is_same_element(tagged, element))
				json_array_append_new(tags, json_sprintf("%s.%s", json_string_value(digest), number));
	}
	return shape_brief(tags);
}

static json_t *
describe(struct node *n)
{
	const struct or_set *s = node_state(n);
	json_t *description = json_pack("{s:I}", "parts", (json_int_t)json_object_size(s->parts));

	shape_add_keys(description, "elements", s->holders, SHAPE_CELLS, describe_tags, node_state(n));
	return replication_describe(n, description);
}

/* An entry replaces older ones with the same first element, the part's name. */
static const struct replication_program replicated = {.apply = apply, .key = 1};

static void
start(struct node *n)
{
	struct or_set *s = node_state(n);

	s->parts = json_object();
	s->holders = json_object();
	s->roomy = json_object();
	s->replication.pause_ms = s->gossip_ms;
	s->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
	replication_star(n);
}

static void
stop(struct node *n)
{
	struct or_set *s = node_state(n);

	replication_stop(n);
	json_decref(s->parts);
	json_decref(s->holders);
	json_decref(s->roomy);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"remove", handle_remove},
    {"read", handle_read},
    REPLICATION_ROUTE,
    {},
};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with news to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct or_set, gossip_ms),
	.initial = 300,
	.min = 1,
	.max = 2000},
    {},
};

const struct program or_set_program = {
    .name = "or-set",
    .summary = "set with removes, a state-based CRDT without tombstones",
    .state_size = sizeof(struct or_set),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("or-set"),
    .repairs_short_file = durable_has_peers,
};
