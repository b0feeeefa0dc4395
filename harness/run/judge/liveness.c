/* Keeps track of what each node has proven; the generator asks here what to do next. */
#include "liveness.h"

#include <stdlib.h>
#include <string.h>

#include "followers.h"
#include "harness/network/loop.h"
#include "harness/run/workload/workload.h"
#include "memory.h"

#define ENCORES_MAX 20

constexpr int EXTENSIONS_MAX = 8;

static int
count_words(const char *const *words)
{
	int count = 0;

	while (words != NULL && words[count] != NULL)
		count++;
	return count;
}

void
liveness_begin(struct liveness *l, const struct test_options *options, bool asked_only, int64_t now)
{
	*l = (struct liveness){.options = options, .asked_only = asked_only, .began = now, .ended = now};
	l->kinds = count_words(options->workload->liveness.kinds);
	l->cells = memory_zero(sizeof(*l->cells) * (size_t)options->cluster.node_count * (size_t)l->kinds);
}

void
liveness_free(struct liveness *l)
{
	free(l->cells);
	*l = (struct liveness){0};
}

void
liveness_excuse(struct liveness *l, int node)
{
	for (int kind = 0; kind < l->kinds; kind++)
		l->cells[node * l->kinds + kind] = (struct liveness_cell){.excused = true, .proven = true};
}

bool
liveness_ask_cores(struct liveness *l, const struct outage *outage, struct arena *arena)
{
	l->cores = arena_zero(arena, (size_t)outage->node_count * sizeof(*l->cores));
	for (int node = 0; node < outage->node_count; node++) {
		l->cores[node] = core_find(outage, l->options->nemesis.core, node, arena);
		if (l->cores[node] == NULL)
			liveness_excuse(l, node);
		else
			l->has_cores = true;
	}
	return l->has_cores;
}

/* ---- what is missing ------------------------------------------------------------ */

static struct liveness_cell *
find(const struct liveness *l, int node, const char *f)
{
	for (int kind = 0; kind < l->kinds; kind++)
		if (strcmp(l->options->workload->liveness.kinds[kind], f) == 0)
			return &l->cells[node * l->kinds + kind];
	return NULL;
}

bool
liveness_lacks(const struct liveness *l, int node, const char *f)
{
	const struct liveness_cell *cell = find(l, node, f);

	return cell != NULL && !cell->proven;
}

bool
liveness_lacks_any(const struct liveness *l, int node)
{
	for (int kind = 0; kind < l->kinds; kind++)
		if (!l->cells[node * l->kinds + kind].proven)
			return true;
	return false;
}

bool
liveness_is_complete(const struct liveness *l)
{
	for (int node = 0; node < l->options->cluster.node_count; node++)
		if (liveness_lacks_any(l, node))
			return false;
	return true;
}

static bool
is_proven(const struct liveness *l, const struct liveness_cell *cell)
{
	return cell->proven || (l->asked_only && cell->tries == 0);
}

bool
liveness_is_proven(const struct liveness *l)
{
	for (int i = 0; i < l->options->cluster.node_count * l->kinds; i++)
		if (!is_proven(l, &l->cells[i]))
			return false;
	return true;
}

bool
liveness_encore(struct liveness *l, const struct history *history)
{
	int kind = 0;

	while (kind < l->kinds && history_has_success(history, l->options->workload->liveness.kinds[kind]))
		kind++;
	if (kind == l->kinds || l->encores == ENCORES_MAX)
		return false;
	l->encores++;
	for (int i = 0; i < l->options->cluster.node_count * l->kinds; i++)
		l->cells[i].proven = l->cells[i].excused;
	return true;
}

static bool
is_served(const struct liveness *l, int kind)
{
	for (int i = kind; i < l->options->cluster.node_count * l->kinds; i += l->kinds)
		if (!l->cells[i].excused && l->cells[i].proven)
			return true;
	return false;
}

bool
liveness_extend(struct liveness *l)
{
	bool has_unasked = false;

	for (int i = 0; i < l->options->cluster.node_count * l->kinds; i++) {
		const struct liveness_cell *cell = &l->cells[i];

		if (!cell->proven && cell->tries > 0 && !(cell->is_follower && is_served(l, i % l->kinds)))
			return false;
		has_unasked |= !cell->proven && cell->tries == 0;
	}
	return has_unasked && l->extensions++ < EXTENSIONS_MAX;
}

/* ---- judging an operation ------------------------------------------------------- */

/* Returns whether the operation's error has one of these names. */
static bool
is_named(const struct op *op, const char *const *names)
{
	for (int i = 0; names != NULL && names[i] != NULL; i++)
		if (op_error_is(op, names[i]))
			return true;
	return false;
}

struct subkind
liveness_kind(const struct workload *workload, int number)
{
	const struct subkind *subkinds = workload->liveness.subkinds;

	for (const char *const *f = workload->liveness.kinds; f != NULL && *f != NULL; f++)
		if (number-- == 0)
			return (struct subkind){.name = *f};
	return subkinds != NULL ? subkinds[number] : (struct subkind){};
}

bool
liveness_kind_has(const struct subkind *kind, const struct op *asked)
{
	return kind->includes != NULL ? kind->includes(asked) : strcmp(asked->f, kind->name) == 0;
}

bool
liveness_is_answer(const struct workload *workload, const struct op *op)
{
	return op->type == OP_OK || (op->type == OP_FAIL && is_named(op, workload->liveness.answers));
}

static const char *
in_words(struct arena *arena, const struct op *op)
{
	struct buffer text = {0};
	const char *words;

	buffer_printf(&text, ":%s", op_type_name(op->type));
	if (op->error != NULL) {
		buffer_append_char(&text, ' ');
		edn_write(&text, op->error);
	}
	words = arena_copy(arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return words;
}

/* While faults last, a right node may fail now and then: whenever its turn to lead comes to a dead node, say. */
static void
begin_again(struct liveness *l, int node)
{
	l->failures++;
	for (int kind = 0; kind < l->kinds && !l->has_cores; kind++)
		l->cells[node * l->kinds + kind].proven = false;
}

void
liveness_learn(struct liveness *l, struct arena *arena, int node, const struct op *op)
{
	const struct workload *workload = l->options->workload;
	struct liveness_cell *cell = find(l, node, op->f);

	if (cell == NULL || cell->excused)
		return;
	l->probes++;
	cell->tries++;
	l->last_time = op->time;
	cell->answered = in_words(arena, op);
	cell->is_follower = followers_refuse(workload, op);
	cell->has_failed = !cell->is_follower && !liveness_is_answer(workload, op);
	if (liveness_is_answer(workload, op))
		cell->proven = true;
	else if (op->type != OP_FAIL || !is_named(op, workload->liveness.collisions))
		begin_again(l, node);
}

/* ---- the result ----------------------------------------------------------------------- */

static const struct value *
core_of(const struct liveness *l, int node, struct arena *arena)
{
	struct value *names = value_collection(arena, VALUE_VECTOR);

	for (int other = 0; other < l->options->cluster.node_count; other++)
		if (l->cores[node][other])
			value_push(arena, names, value_string(arena, l->options->cluster.nodes[other]));
	return names;
}

static const struct value *
unproven(const struct liveness *l, struct arena *arena)
{
	struct value *all = value_collection(arena, VALUE_VECTOR);

	for (int i = 0; i < l->options->cluster.node_count * l->kinds; i++) {
		const struct liveness_cell *cell = &l->cells[i];
		struct value *map;

		if (is_proven(l, cell) || l->encores > 0)
			continue;
		map = value_collection(arena, VALUE_MAP);
		value_put_keyword(arena, map, "node", value_string(arena, l->options->cluster.nodes[i / l->kinds]));
		value_put_keyword(
		    arena, map, "f", value_keyword(arena, l->options->workload->liveness.kinds[i % l->kinds]));
		value_put_int(arena, map, "tries", (int64_t)cell->tries);
		if (cell->answered != NULL)
			value_put_keyword(arena, map, "answered", value_string(arena, cell->answered));
		if (l->has_cores)
			value_put_keyword(arena, map, "core", core_of(l, i / l->kinds, arena));
		value_push(arena, all, map);
	}
	return all;
}

/* Returns whether the node lacks nothing, or only because it refuses like a follower. */
static bool
is_proven_or_follower(const struct liveness *l, int node)
{
	bool lacks = false, refuses = false;

	for (int kind = 0; kind < l->kinds; kind++) {
		const struct liveness_cell *cell = &l->cells[node * l->kinds + kind];

		if (is_proven(l, cell))
			continue;
		if (cell->has_failed || !is_served(l, kind))
			return false;
		lacks = true;
		refuses |= cell->is_follower;
	}
	return refuses || !lacks;
}

static bool
lacks_only_followers(const struct liveness *l)
{
	for (int node = 0; node < l->options->cluster.node_count; node++)
		if (!is_proven_or_follower(l, node))
			return false;
	return !liveness_is_proven(l) && l->encores == 0;
}

const struct value *
liveness_result(const struct liveness *l, struct arena *arena)
{
	struct value *map;

	if (l->options == NULL)
		return NULL;
	map = value_collection(arena, VALUE_MAP);
	value_put_keyword(arena, map, "valid?", value_bool(liveness_is_proven(l) || l->encores > 0));
	if (l->has_cores) {
		value_put_keyword(
		    arena, map, "core", value_keyword(arena, core_size_names[l->options->nemesis.core.size]));
		value_put_int(arena, map, "until", l->last_time);
	}
	value_put_int(arena, map, "milliseconds", (l->ended - l->began) / MS_NS);
	value_put_int(arena, map, "probes", (int64_t)l->probes);
	value_put_int(arena, map, "failures", (int64_t)l->failures);
	value_put_keyword(arena, map, "unproven", unproven(l, arena));
	if (lacks_only_followers(l))
		value_put_keyword(arena, map, "only-followers?", &value_true);
	return map;
}
