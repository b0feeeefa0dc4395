/*
 * Shows the order of each key that has an error: a row for each operation, a column for each offset, and in a cell the
 * message that was sent or polled there. Of a long log, it keeps the rows and columns that are closest to the errors.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "harness/explain/finding.h"
#include "harness/explain/picture.h"
#include "harness/explain/words.h"
#include "harness/value/bisect.h"
#include "kafka_check.h"

#define KEYS_MAX    64
#define ROWS_MAX    40
#define COLUMNS_MAX 20

/* Rows and columns are chosen by rising rank. That of a column grows with its distance from an error. */
enum { RANK_CITED, RANK_NEW_IN_ERROR, RANK_NEW, RANK_REPEATS, RANK_NEVER = COLUMNS_MAX + 1 };

/* What the errors say about a key. */
struct blame {
	bool is_faulty;
	struct number_map messages, ops; /* the numbers and positions of those that they name */
};

struct orders {
	struct kafka *kafka;
	const struct evidence *evidence;
	struct blame *blames; /* by key */
};

/* The picture of one key. */
struct order {
	struct arena scratch;
	struct kafka *kafka;
	size_t key;
	const struct blame *blame;
	size_t *rows, *columns; /* by position in the history, and by place: first the rank, then as choose() says */
};

/* ---- the errors ------------------------------------------------------------------------------ */

/* Notes a message or an operation that an error of this key names, or a collection of them. */
static void
blame(struct orders *all, const struct value *name, const struct value *named)
{
	const size_t key = value_table_find(&all->kafka->key_names, name);
	const struct op *op;

	if (key == VALUE_TABLE_NONE || named == NULL)
		return;
	all->blames[key].is_faulty = true;
	if (value_is_sequence(named) || named->type == VALUE_SET) {
		for (size_t i = 0; i < named->count; i++)
			blame(all, name, value_at(named, i));
	} else if (named->type != VALUE_INT && (op = evidence_op(all->evidence, named)) != NULL) {
		number_map_add(&all->blames[key].ops, (uint64_t)(op - all->kafka->history->ops), 0);
	} else {
		number_map_add(&all->blames[key].messages, value_table_find(&all->kafka->keys[key].values, named), 0);
	}
}

/* An error of a cycle names its keys in its steps. */
static void
blame_errors(struct orders *all, const struct value *errors)
{
	static const char *const fields[] = {"value", "values", "skipped", "op", "ops", "writer", "reader", "max-read"};

	for (size_t i = 0; i < evidence_length(errors); i++) {
		const struct value *error = evidence_item(errors, i);

		for (size_t field = 0; field < sizeof(fields) / sizeof(fields[0]); field++)
			blame(all, evidence_field(error, "key"), value_get(error, fields[field]));
		blame_errors(all, value_get(error, "steps"));
	}
}

/* The result lists only the worst errors of each kind, so the logs themselves are searched, too. */
static void
blame_all(struct orders *all)
{
	const struct value *result = value_get(all->evidence->results, "workload");
	const struct value *kinds = value_get(result, "bad-error-types");
	const bool has_unseen = value_get(result, kafka_error_name(KAFKA_UNSEEN)) != NULL;

	for (size_t i = 0; i < evidence_length(kinds); i++)
		blame_errors(all, value_get(value_find(result, evidence_item(kinds, i)), "errs"));
	for (size_t k = 0; k < all->kafka->key_names.count; k++) {
		const struct kafka_key *key = &all->kafka->keys[k];

		for (size_t i = 0; i < key->place_count; i++)
			all->blames[k].is_faulty |= key->places[i].count > 1;
		for (size_t i = 0; i < key->values.count; i++) {
			const struct kafka_message *message = &key->messages[i];

			if (message->first != message->last || (has_unseen && message->sent_ok && !message->read_ok))
				blame(all, key->name, message->value);
		}
	}
}

/* ---- rows and columns -------------------------------------------------------------------------- */

/* Keeps the `most` lowest ranks. They become the numbers from 1 on, and all others 0. Returns how many it has kept. */
static size_t
choose(size_t *ranks, size_t count, size_t most)
{
	size_t quotas[RANK_NEVER + 1] = {0}, kept = 0;

	for (size_t i = 0; i < count; i++)
		quotas[ranks[i]] += ranks[i] != RANK_NEVER;
	for (size_t rank = 0; rank < RANK_NEVER; rank++) {
		quotas[rank] = MIN(quotas[rank], most);
		most -= quotas[rank];
	}
	for (size_t i = 0; i < count; i++) {
		const bool is_kept = quotas[ranks[i]] > 0;

		quotas[ranks[i]] -= is_kept;
		ranks[i] = is_kept ? ++kept : 0;
	}
	return kept;
}

/* Contradictions in the log come first, since one of them can make a poll seem to skip many messages. */
static size_t
own_rank(const struct order *o, size_t place)
{
	const struct kafka_key *key = &o->kafka->keys[o->key];
	const size_t message = key->members[key->places[place].first];

	if (key->places[place].count > 1 || key->messages[message].first != key->messages[message].last)
		return 0;
	return number_map_has(&o->blame->messages, message) ? 1 : COLUMNS_MAX;
}

static void
rank_columns(struct order *o)
{
	const size_t count = o->kafka->keys[o->key].place_count;
	size_t distance = COLUMNS_MAX;

	o->columns = arena_alloc(&o->scratch, count * sizeof(*o->columns));
	for (size_t i = 0; i < count; i++)
		o->columns[i] = distance = MIN(distance + 1, own_rank(o, i));
	for (size_t i = count; i > 1; i--)
		o->columns[i - 2] = MIN(o->columns[i - 2], o->columns[i - 1] + 1);
}

static size_t
pair_count(const struct kafka *kafka, size_t op)
{
	return kafka->sends[op].pair_count + kafka->reads[op].pair_count;
}

/* Returns one of an operation's pairs and its place, or NULL if that is in no column. */
static const struct kafka_pair *
shown_pair(const struct order *o, size_t op, size_t i, size_t *place)
{
	const struct kafka_spans sends = o->kafka->sends[op], reads = o->kafka->reads[op];
	const struct kafka_pair *pair =
	    &o->kafka->pairs[i < sends.pair_count ? sends.first_pair + i : reads.first_pair + i - sends.pair_count];
	const struct kafka_key *key = &o->kafka->keys[o->key];
	size_t at;

	if (pair->key != o->key)
		return NULL;
	BISECT(at, 0, key->place_count, key->places[at].offset >= pair->offset);
	*place = at;
	return at < key->place_count && key->places[at].offset == pair->offset && o->columns[at] != 0 ? pair : NULL;
}

/* A row is new if it is the first with some message in some column. Returns the number of rows. */
static size_t
rank_rows(struct order *o)
{
	struct number_map seen = {0};
	size_t count = 0, place;

	o->rows = arena_alloc(&o->scratch, o->kafka->history->count * sizeof(*o->rows));
	for (size_t op = 0; op < o->kafka->history->count; op++) {
		size_t rank = RANK_NEVER;

		for (size_t i = 0; i < pair_count(o->kafka, op); i++) {
			const struct kafka_pair *pair = shown_pair(o, op, i, &place);

			if (pair == NULL)
				continue;
			rank = MIN(rank, RANK_REPEATS);
			if ((*number_map_add(&seen, pair->message * COLUMNS_MAX + o->columns[place], 0))++ == 0)
				rank = own_rank(o, place) < COLUMNS_MAX ? RANK_NEW_IN_ERROR : MIN(rank, RANK_NEW);
		}
		o->rows[op] = rank != RANK_NEVER && number_map_has(&o->blame->ops, op) ? RANK_CITED : rank;
		count += rank != RANK_NEVER;
	}
	number_map_free(&seen);
	return count;
}

/* ---- the pictures ------------------------------------------------------------------------------- */

static void
fill_row(struct arena *arena, const struct order *o, size_t position, struct picture_cell *row)
{
	const struct op *op = &o->kafka->history->ops[position];
	size_t place;

	row[0].text = arena_printf(arena, "%s, %s: %s", words_time(arena, op->time), picture_client(arena, op),
	    words_join(arena, op->f, ", ", op->type != OP_OK ? op_type_name(op->type) : NULL));
	row[0].is_marked = number_map_has(&o->blame->ops, position);
	for (size_t i = 0; i < pair_count(o->kafka, position); i++) {
		const struct kafka_pair *pair = shown_pair(o, position, i, &place);
		struct picture_cell *cell = pair != NULL ? &row[o->columns[place]] : NULL;

		if (cell == NULL || (cell->text != NULL && strlen(cell->text) > CHECK_TEXT_MAX))
			continue;
		cell->text =
		    words_join(arena, cell->text, " ", picture_label(arena, kafka_message(o->kafka, pair)->value));
		cell->is_marked |= number_map_has(&o->blame->messages, pair->message);
	}
}

static void
fill_picture(struct arena *arena, struct order *o, struct picture *picture)
{
	const struct kafka_key *key = &o->kafka->keys[o->key];
	struct grid grid;
	size_t operations;

	rank_columns(o);
	grid.columns = 1 + choose(o->columns, key->place_count, COLUMNS_MAX);
	operations = rank_rows(o);
	grid.rows = 1 + choose(o->rows, o->kafka->history->count, ROWS_MAX);

	grid.cells = arena_zero(arena, grid.rows * grid.columns * sizeof(*grid.cells));
	grid.cells[0].text = "offset";
	for (size_t i = 0; i < key->place_count; i++)
		if (o->columns[i] != 0)
			grid.cells[o->columns[i]] = (struct picture_cell){
			    .text = arena_printf(arena, "%" PRId64, key->places[i].offset),
			    .is_marked = key->places[i].count > 1,
			};
	for (size_t op = 0; op < o->kafka->history->count; op++)
		if (o->rows[op] != 0)
			fill_row(arena, o, op, &grid.cells[o->rows[op] * grid.columns]);

	picture->grid = grid;
	picture->note = arena_printf(arena,
	    "Each cell shows the message that was sent or polled at that offset. Shaded offsets have several messages, "
	    "and the cells involved in an error are red. These are %zu of %zu offsets, and %zu of the %zu operations "
	    "that saw them.",
	    grid.columns - 1, key->place_count, grid.rows - 1, operations);
}

void
kafka_picture_orders(struct gallery *gallery, struct kafka *kafka, const struct evidence *evidence)
{
	struct orders all = {.kafka = kafka, .evidence = evidence};
	struct arena *arena = gallery->arena;
	size_t faulty = 0, drawn = 0;

	all.blames = arena_zero(&kafka->scratch, kafka->key_names.count * sizeof(*all.blames));
	blame_all(&all);
	for (size_t key = 0; key < kafka->key_names.count; key++)
		faulty += all.blames[key].is_faulty;
	for (size_t key = 0; key < kafka->key_names.count; key++) {
		struct order order = {.kafka = kafka, .key = key, .blame = &all.blames[key]};
		struct picture picture = {.kind = PICTURE_GRID};

		if (order.blame->is_faulty && drawn < KEYS_MAX) {
			picture.name = arena_printf(arena, "order-%zu", ++drawn);
			picture.title = arena_printf(arena, "The order of key %s (faulty key %zu of %zu)",
			    picture_label(arena, kafka->keys[key].name), drawn, faulty);
			fill_picture(arena, &order, &picture);
			gallery_add(gallery, &picture);
		}
		arena_free(&order.scratch);
		number_map_free(&all.blames[key].messages);
		number_map_free(&all.blames[key].ops);
	}
}
