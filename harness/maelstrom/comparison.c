/* Walks through both results together. A few fields have a rule of their own, since chance decides them in Jepsen. */
#include "comparison.h"

#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "harness/check/elle/consistency.h"
#include "harness/check/recognition.h"
#include "harness/explain/finding.h"

#define TIME_OUT "cycle-search-timeout"

/* Where the walk is. */
struct spot {
	struct comparison *comparison;
	struct arena *arena;
	const char *path, *key;
	enum difference_kind kind;     /* of a difference here */
	bool decides;                  /* this is a verdict, or among the anomalies that make a result invalid */
	bool has_searched_less;        /* this is in a result in which Elle may have missed cycles */
	bool rules_out_all;            /* there eddy rules out each consistency model that Elle does */
	const struct value *anomalies; /* Elle's map of them, there; NULL: it has none */
	uint64_t implied;              /* the anomalies that follow from eddy's cycles, there */
};

static void compare(struct spot, const struct value *theirs, const struct value *ours);

/* ---- the rules --------------------------------------------------------------------------- */

static bool
draws_pictures(const char *key)
{
	return recognition_lists(FUNCTIONS("perf", "timeline"), key);
}

static bool
is_left_out(const struct value *key)
{
	return key->type == VALUE_KEYWORD && (strncmp(key->text, "eddy/", strlen("eddy/")) == 0 ||
						 strcmp(key->text, "protocol") == 0 || draws_pictures(key->text));
}

static bool
are_cycles(const struct value *examples)
{
	return value_get(evidence_item(examples, 0), "cycle") != NULL ||
	       value_get(evidence_item(examples, 0), "scc") != NULL;
}

/*
 * Knossos races two searches. Elle reports the first cycle that it meets, and the first two lists that clash. Any poll
 * that has reached a key's last offset may be the :max-read.
 */
static bool
is_example(const char *key, const struct value *theirs, const struct value *ours)
{
	if (recognition_lists(
		FUNCTIONS("analyzer", "configs", "final-paths", "last-op", "max-read", "model", "values"), key))
		return true;
	return are_cycles(theirs) && are_cycles(ours);
}

/* Returns whether a field of two results is their verdict, or has the anomalies for which one of them is not valid. */
static bool
is_decisive(const struct value *key, const struct value *theirs, const struct value *ours)
{
	const char *name = evidence_name(key);

	if (strcmp(name, "valid?") == 0)
		return true;
	if (value_get(theirs, "valid?") == NULL ||
	    (verdict_of(theirs) == VERDICT_VALID && verdict_of(ours) == VERDICT_VALID))
		return false;
	return evidence_occurrences(value_get(theirs, "bad-error-types"), key) > 0 ||
	       evidence_occurrences(value_get(ours, "bad-error-types"), key) > 0 ||
	       recognition_lists(FUNCTIONS("anomalies", "anomaly-types", "bad-error-types", "duplicated", "error-types",
				     "errors", "failures", "lost"),
		   name);
}

/* For registers, Maelstrom takes a time-out out of the anomalies. That shows only if it was the only one. */
static bool
hides_time_out(const struct value *result)
{
	const struct value *anomalies = value_get(result, "anomalies");

	return verdict_of(result) == VERDICT_VALID && anomalies != NULL && anomalies->type == VALUE_MAP &&
	       anomalies->count == 0;
}

/* Elle limits its search by the clock. The kafka checker has Elle's anomalies among its own fields. */
static bool
has_timed_out(const struct value *result)
{
	return value_get(value_get(result, "anomalies"), TIME_OUT) != NULL || value_get(result, TIME_OUT) != NULL ||
	       hides_time_out(result);
}

/* The kafka checker counts a time-out as an error, so it may reject a correct history. */
static bool
fails_only_by_time_out(const struct value *result)
{
	const struct value *errors = value_get(result, "bad-error-types");

	return evidence_length(errors) == 1 && value_is_keyword(evidence_item(errors, 0), TIME_OUT);
}

/*
 * After a hidden time-out, or if other cycles imply them, an invalid result lacks kinds of cycle that eddy has. Returns
 * their names, or NULL.
 */
static const char *
further_cycles(struct arena *arena, const struct value *theirs, const struct value *ours)
{
	const struct value *all = value_get(ours, "anomalies"), *found = value_get(theirs, "anomalies");
	const char *names = NULL;

	for (size_t i = 0;
	     verdict_of(theirs) == VERDICT_INVALID && all != NULL && all->type == VALUE_MAP && i < all->count; i += 2)
		if (are_cycles(all->items[i + 1]) && value_find(found, all->items[i]) == NULL &&
		    evidence_occurrences(value_get(theirs, "anomaly-types"), all->items[i]) == 0)
			names = words_join(arena, names, " ", check_text(arena, all->items[i]));
	return names;
}

/* A further cycle may move a model from :not to :also-not. */
static bool
rules_out(const struct value *result, const struct value *models)
{
	for (size_t i = 0; i < evidence_length(models); i++)
		if (evidence_occurrences(value_get(result, "not"), models->items[i]) == 0 &&
		    evidence_occurrences(value_get(result, "also-not"), models->items[i]) == 0)
			return false;
	return true;
}

/* If its search has not found a cycle that must be there, Elle says only that one exists. */
static bool
is_sign_of_time_out(const char *anomaly)
{
	return strcmp(anomaly, TIME_OUT) == 0 || strstr(anomaly, "-cycle-exists") != NULL;
}

/*
 * After a time-out Elle names some cycle of that component, so as not to leave it out. It may give that cycle a kind
 * which its own search has ruled out there. Returns whether all cycles of this kind can be such ones.
 */
static bool
is_fallback(struct spot at, const char *kind)
{
	const struct value *time_outs = value_get(at.anomalies, TIME_OUT), *cycles = value_get(at.anomalies, kind);
	const struct value *name = value_keyword(at.arena, kind);
	size_t count = 0;

	for (size_t i = 0; i < evidence_length(time_outs); i++)
		count += evidence_occurrences(value_get(evidence_item(time_outs, i), "does-not-contain"), name) > 0;
	return are_cycles(cycles) && evidence_length(cycles) <= count;
}

/* Returns whether eddy lacks a kind of cycle for a good reason. It does not look for those that others imply. */
static bool
may_lack(struct spot at, const char *kind)
{
	uint64_t anomaly = 0;

	return is_fallback(at, kind) || (are_cycles(value_get(at.anomalies, kind)) && anomaly_find(kind, &anomaly) &&
					    (at.implied & anomaly) != 0);
}

/* Returns the anomalies that follow from the cycles in a result. */
static uint64_t
implied_by(const struct value *result)
{
	const struct value *all = evidence_field(result, "anomalies");
	uint64_t found = 0;

	for (size_t i = 0; all->type == VALUE_MAP && i < all->count; i += 2)
		if (are_cycles(all->items[i + 1]))
			anomaly_find(evidence_name(all->items[i]), &found);
	return anomalies_implied_by(found);
}

/* Jepsen turns an exception into :error, and Knossos names the :cause for which it gave up. */
static bool
has_given_up(const struct value *result)
{
	return value_is_keyword(value_get(result, "valid?"), "unknown") &&
	       (value_get(result, "error") != NULL || value_get(result, "cause") != NULL);
}

/* Returns whether a checker in these results has come to no end. Then the verdicts above it may be too mild. */
static bool
is_undecided(const struct value *result)
{
	for (size_t i = 1; result->type == VALUE_MAP && i < result->count; i += 2)
		if (is_undecided(result->items[i]))
			return true;
	return has_given_up(result) || has_timed_out(result);
}

/* Some of Elle's exceptions take the results of all checkers with them. */
static const char *
how_it_gave_up(const struct value *results)
{
	const struct value *result = has_given_up(results) ? results : value_get(results, "workload");

	if (has_given_up(result) && value_get(result, "error") != NULL)
		return "Maelstrom's checker threw an exception";
	return value_get(result, TIME_OUT) != NULL ? "Maelstrom's search for cycles timed out" : NULL;
}

/* Returns whether eddy has all that Maelstrom has found. */
static bool
includes(struct spot at, const struct value *ours, const struct value *theirs)
{
	for (size_t i = 0; i < evidence_length(theirs); i++)
		if (!is_sign_of_time_out(evidence_name(theirs->items[i])) &&
		    !may_lack(at, evidence_name(theirs->items[i])) && evidence_occurrences(ours, theirs->items[i]) == 0)
			return false;
	return true;
}

/* What Maelstrom has found before it gave up, eddy must find as well. `map` is Maelstrom's, and has the field. */
static bool
is_excused(struct spot at, const struct value *map, const struct value *theirs, const struct value *ours)
{
	if (strcmp(at.key, "valid?") == 0 && verdict_of(map) == VERDICT_VALID)
		return hides_time_out(map) || hides_time_out(value_get(map, "workload"));
	if (strcmp(at.key, "valid?") == 0 && verdict_of(map) == VERDICT_INVALID)
		return fails_only_by_time_out(map) || fails_only_by_time_out(value_get(map, "workload"));
	if (strcmp(at.key, "valid?") == 0)
		return value_is_keyword(theirs, "unknown") && is_undecided(map);
	if (strcmp(at.key, "failures") == 0)
		return is_undecided(map) && includes(at, ours, theirs);
	if (!at.has_searched_less)
		return false;
	if (recognition_lists(FUNCTIONS("anomaly-types", "error-types", "bad-error-types"), at.key))
		return includes(at, ours, theirs);
	if (strcmp(at.key, "anomalies") == 0)
		return ours == NULL || ours->type != VALUE_MAP;
	if (recognition_lists(FUNCTIONS("not", "also-not"), at.key))
		return at.rules_out_all || verdict_of(map) == VERDICT_VALID;
	if (ours == NULL && may_lack(at, at.key))
		return true;
	return is_sign_of_time_out(at.key) || (theirs == NULL && are_cycles(ours)) ||
	       (are_cycles(value_get(ours, "errs")) &&
		   evidence_number(ours, "count") > evidence_number(theirs, "count"));
}

/* ---- the walk ---------------------------------------------------------------------------- */

static void
add_difference(struct spot at, const struct value *theirs, const struct value *ours, bool is_of_items)
{
	struct comparison *c = at.comparison;

	ARRAY_GROW(c->differences, c->count, c->capacity);
	c->differences[c->count++] = (struct difference){
	    .kind = at.kind, .path = at.path, .theirs = theirs, .ours = ours, .is_of_items = is_of_items};
	c->worst = MAX(c->worst, at.kind);
	c->disagrees |= at.decides && at.kind == DIFFERENCE_REAL;
}

static void
compare_field(struct spot at, const struct value *their_map, const struct value *key, const struct value *theirs,
    const struct value *ours)
{
	if (is_left_out(key))
		return;
	at.key = key->type == VALUE_KEYWORD ? key->text : "";
	at.path = words_join(at.arena, at.path, " ", check_text(at.arena, key));
	if (is_example(at.key, theirs, ours))
		at.kind = DIFFERENCE_EXAMPLE;
	else if (has_given_up(theirs) || has_given_up(their_map) || is_excused(at, their_map, theirs, ours))
		at.kind = DIFFERENCE_UNDECIDED;
	compare(at, theirs, ours);
}

static void
compare_maps(struct spot at, const struct value *theirs, const struct value *ours)
{
	const struct value *maps[] = {theirs, ours};
	const struct value **values =
	    arena_zero(at.arena, (theirs->count + ours->count) * sizeof(const struct value *));
	struct value_table keys = {0};
	const char *further = further_cycles(at.arena, theirs, ours);

	if (further != NULL)
		at.comparison->further_cycles = further;
	if (value_get(theirs, "anomalies") != NULL) {
		at.anomalies = value_get(theirs, "anomalies");
		at.implied = implied_by(ours);
	}
	at.has_searched_less |= has_timed_out(theirs) || further != NULL;
	at.rules_out_all = rules_out(ours, value_get(theirs, "not")) && rules_out(ours, value_get(theirs, "also-not"));
	for (size_t side = 0; side < 2; side++)
		for (size_t i = 0; i < maps[side]->count; i += 2)
			values[2 * value_table_add(&keys, maps[side]->items[i]) + side] = maps[side]->items[i + 1];
	for (size_t i = 0; i < keys.count; i++) {
		struct spot field = at;

		field.decides |= is_decisive(keys.values[i], theirs, ours);
		compare_field(field, theirs, keys.values[i], values[2 * i], values[2 * i + 1]);
	}
	value_table_free(&keys);
}

/* Returns the items of a collection that another one has less often. */
static struct value *
surplus(struct arena *arena, const struct value *of, const struct value *other)
{
	int64_t *counts = arena_zero(arena, (of->count + other->count) * sizeof(*counts));
	struct value *items = value_collection(arena, VALUE_LIST);
	struct value_table table = {0};

	for (size_t i = 0; i < other->count; i++)
		counts[value_table_add(&table, other->items[i])]++;
	for (size_t i = 0; i < of->count; i++)
		if (counts[value_table_add(&table, of->items[i])]-- <= 0)
			value_push(arena, items, of->items[i]);
	value_table_free(&table);
	return items;
}

/* Jepsen's lists of findings often have the order of a hash table. Only a client's own data has one that matters. */
static bool
is_unordered(struct spot at, const struct value *value)
{
	return value->type == VALUE_SET ||
	       (value_is_sequence(value) && !recognition_lists(FUNCTIONS("value", "mop"), at.key));
}

static int
by_key(const void *a, const void *b)
{
	const struct value *const *x = a, *const *y = b;
	bool comparable;

	return value_compare(evidence_field(*x, "key"), evidence_field(*y, "key"), &comparable);
}

static void
sort_by_key(struct value *maps)
{
	if (value_get(evidence_item(maps, 0), "key") != NULL)
		qsort(maps->items, maps->count, sizeof(const struct value *), by_key);
}

/* If the sides have equally many maps left over, these are compared in pairs, to name the field. */
static void
compare_items(struct spot at, const struct value *their_items, const struct value *our_items)
{
	struct value *theirs = surplus(at.arena, their_items, our_items),
		     *ours = surplus(at.arena, our_items, their_items);
	const enum value_type type = evidence_item(theirs, 0)->type;

	at.comparison->field_count++;
	sort_by_key(theirs);
	sort_by_key(ours);
	if (theirs->count == ours->count && (type == VALUE_MAP || type == VALUE_TAGGED))
		for (size_t i = 0; i < theirs->count; i++)
			compare(at, theirs->items[i], ours->items[i]);
	else if (theirs->count + ours->count > 0)
		add_difference(at, theirs, ours, true);
}

static const struct value *
untagged(const struct value *value)
{
	return value != NULL && value->type == VALUE_TAGGED ? value->items[0] : value;
}

static void
compare(struct spot at, const struct value *theirs, const struct value *ours)
{
	const bool has_parts = theirs != NULL && ours != NULL && at.kind == DIFFERENCE_REAL;

	theirs = untagged(theirs);
	ours = untagged(ours);
	if (has_parts && theirs->type == VALUE_MAP && ours->type == VALUE_MAP) {
		compare_maps(at, theirs, ours);
	} else if (has_parts && is_unordered(at, theirs) && is_unordered(at, ours)) {
		compare_items(at, theirs, ours);
	} else {
		at.comparison->field_count++;
		if (theirs == NULL || ours == NULL || !value_equal(theirs, ours))
			add_difference(at, theirs, ours, false);
	}
}

/* ---- eddy's side ------------------------------------------------------------------------- */

static struct net_count
their_count(const struct value *results, const char *which)
{
	const struct value *counts = value_get(value_get(results, "net"), which);

	return (struct net_count){.sent = (uint32_t)evidence_number(counts, "send-count"),
	    .received = (uint32_t)evidence_number(counts, "recv-count")};
}

/* Without a whole journal, eddy can only work out the rest of :net from Maelstrom's own counts. */
static const struct value *
derived_net(struct maelstrom_run *m)
{
	struct net_stats net = {
	    .clients = their_count(m->theirs, "clients"), .servers = their_count(m->theirs, "servers")};

	net.all.sent = net.clients.sent + net.servers.sent;
	net.all.received = net.clients.received + net.servers.received;
	return check_net(&m->run.history.arena, &m->run.history, &(struct check_options){.net = &net});
}

/* Returns a value as it would come from a file, where a float has only its shortest digits. */
static const struct value *
as_written(struct arena *arena, const struct value *value)
{
	struct buffer text = {0};
	const struct value *read;
	const char *at, *error;

	edn_write(&text, value);
	at = text.bytes;
	read = edn_read(arena, &at, at + text.length, &error);
	buffer_free(&text);
	return read != NULL ? read : value_copy(arena, value);
}

struct comparison
comparison_of(struct maelstrom_run *m)
{
	struct comparison c = {.theirs = m->theirs, .ours = m->ours, .gave_up = how_it_gave_up(m->theirs)};
	struct arena *arena = &m->run.history.arena;

	if (value_get(c.ours, "net") == NULL) {
		c.ours = check_with(arena, c.ours, "net", derived_net(m));
		c.net_caveat = m->survey.has_journal ? "the journal is incomplete" : "the run has no journal";
	}
	if (m->log.test != NULL && maelstrom_log_option(arena, &m->log, "availability") == NULL &&
	    value_get(c.theirs, "availability") == NULL)
		c.ours = check_with(arena, c.ours, "availability", NULL); /* early releases lack that checker */
	c.ours = as_written(arena, c.ours);
	compare((struct spot){.comparison = &c, .arena = arena, .key = "", .kind = DIFFERENCE_REAL}, c.theirs, c.ours);
	return c;
}

void
comparison_free(struct comparison *c)
{
	free(c->differences);
	*c = (struct comparison){0};
}
