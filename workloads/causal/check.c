/*
 * Checks posts that answer each other, by what clients read.
 *
 * - Every read must return a post behind all posts that it answers, and only once.
 * - It must return no post that no client has asked for, or that was refused before.
 * - A client's reads must not lose a post that it has read before.
 * - A client must read its own posts, and those of others once they have had time to spread (fault_free.h).
 * - Final reads must return every acknowledged post, and every post that a read before them has shown.
 * - With the consistency model "prefix", of any two reads one must be the beginning of the other. A node
 *   that is cut off cannot know the place of a new post, so its own clients wait like all others.
 *
 * An example that is wrong:
 *
 *	client 0  read          ok, [1]
 *	client 0  post 2        ok, as an answer to 1
 *	client 1  read          ok, [2 1]
 *
 * What it cannot see: a client may learn of a post in other ways than by a read, and a new post may
 * be missing in reads for a while.
 */
#include "causal.h"

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/final_reads.h"
#include "harness/check/named_errors.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

struct post {
	const struct op *asked;        /* NULL: nobody asked for it, or it was refused */
	const struct value *read;      /* what its client had read last; NULL: nothing */
	const struct op *acknowledged; /* NULL: it was not */
	const struct op *shown;        /* the first read that returned it, or NULL */
	size_t in_read, place;         /* the number of the last read that returned it, and where it stood there */
};

struct reader {
	int64_t client;
	const struct value *read; /* its last read */
};

enum { EARLY_ANSWER, REPEATED, UNASKED, FORGOTTEN, LOST, OTHER_ORDER, OWN_UNSEEN, UNSEEN, STRANDED, REFUSED, ERRORS };

struct forum {
	struct arena *arena;
	const struct history *history;
	struct value_table table;
	struct post *posts; /* by number in the table */
	size_t capacity;
	struct reader *readers;
	size_t reader_count, reader_capacity;
	size_t reads;
	struct fault_free fault_free;
	bool one_order, keeps_result;
	const struct op *longest; /* read; NULL: there was none */
	struct named_error errors[ERRORS];
};

static struct post *
post_of(struct forum *forum, const struct value *value)
{
	size_t known = forum->table.count, number = value_table_add(&forum->table, value);

	ARRAY_GROW(forum->posts, number, forum->capacity);
	if (number == known)
		forum->posts[number] = (struct post){0};
	return &forum->posts[number];
}

/* In a run of our own a client stays the same after an operation with an open outcome; its process does not. */
static struct reader *
reader_of(struct forum *forum, const struct op *op)
{
	int64_t client = op->node != NULL ? op->client : op->process;

	for (size_t i = 0; i < forum->reader_count; i++)
		if (forum->readers[i].client == client)
			return &forum->readers[i];
	ARRAY_GROW(forum->readers, forum->reader_count, forum->reader_capacity);
	forum->readers[forum->reader_count] = (struct reader){.client = client};
	return &forum->readers[forum->reader_count++];
}

/* Returns the example, for more to be put into it. */
static struct value *
complain(struct forum *forum, int error, const struct value *post, const struct op *read)
{
	struct value *map = value_collection(forum->arena, VALUE_MAP);

	value_put_keyword(forum->arena, map, "post", post);
	value_put_keyword(forum->arena, map, "op", op_value(forum->arena, read));
	named_error_add(forum->arena, &forum->errors[error], map);
	return map;
}

/* ---- one read ---------------------------------------------------------------------------- */

static void
find_places(struct forum *forum, const struct op *read)
{
	forum->reads++;
	for (size_t i = 0; i < read->value->count; i++) {
		struct post *post = post_of(forum, value_at(read->value, i));

		if (post->in_read == forum->reads) {
			complain(forum, REPEATED, value_at(read->value, i), read);
			continue;
		}
		post->in_read = forum->reads;
		post->place = i;
		post->shown = post->shown != NULL ? post->shown : read;
	}
}

static bool
is_before(struct forum *forum, const struct value *answered, size_t place)
{
	const struct post *post = post_of(forum, answered);

	return post->in_read == forum->reads && post->place < place;
}

static void
judge_answers(struct forum *forum, const struct op *read)
{
	for (size_t i = 0; i < read->value->count; i++) {
		const struct value *value = value_at(read->value, i);
		const struct post post = *post_of(forum, value);
		size_t k;

		if (post.asked == NULL) {
			complain(forum, UNASKED, value, read);
			continue;
		}
		k = causal_first_answered(post.asked->value, post.read);
		while (
		    post.read != NULL && k < post.read->count && is_before(forum, value_at(post.read, k), post.place))
			k++;
		if (post.read != NULL && k < post.read->count)
			value_put_keyword(forum->arena, complain(forum, EARLY_ANSWER, value, read), "answers",
			    value_at(post.read, k));
	}
}

static void
judge_memory(struct forum *forum, const struct op *read)
{
	struct reader *reader = reader_of(forum, read);

	for (size_t i = 0; reader->read != NULL && i < reader->read->count; i++)
		if (post_of(forum, value_at(reader->read, i))->in_read != forum->reads)
			complain(forum, FORGOTTEN, value_at(reader->read, i), read);
	reader->read = read->value;
}

static void
judge_missing(struct forum *forum, const struct op *read)
{
	const struct op *asked = read->pair >= 0 ? &forum->history->ops[read->pair] : read;

	for (size_t i = 0; i < forum->table.count; i++) {
		const struct op *posted = forum->posts[i].acknowledged;
		bool is_own = posted != NULL && posted->process == read->process && !forum->one_order;

		if (posted == NULL || forum->posts[i].in_read == forum->reads)
			continue;
		if (read->final)
			complain(forum, LOST, forum->table.values[i], read);
		else if (is_own || fault_free_has_spread(&forum->fault_free, posted, asked))
			named_error_tell(forum->arena, &forum->errors[is_own ? OWN_UNSEEN : UNSEEN], posted, read,
			    "Post %s of process %lld was acknowledged at %.3f s. A read of process %lld lacked it "
			    "at "
			    "%.3f s.",
			    check_text(forum->arena, forum->table.values[i]), (long long)posted->process,
			    named_error_seconds(posted), (long long)read->process, named_error_seconds(read));
	}
}

/* A post without an answer may take effect at any time, even between two final reads. But then it must spread. */
static void
judge_unanswered(struct forum *forum, const struct op *final)
{
	for (size_t i = 0; i < forum->table.count; i++) {
		const struct post *post = &forum->posts[i];
		bool is_unanswered = post->asked != NULL && post->acknowledged == NULL;

		if (is_unanswered && post->shown != NULL && !post->shown->final && post->in_read != forum->reads)
			named_error_tell(forum->arena, &forum->errors[STRANDED], post->shown, final,
			    "Post %s was not acknowledged, but a read returned it at %.3f s. A final read lacks it.",
			    check_text(forum->arena, forum->table.values[i]), named_error_seconds(post->shown));
	}
}

/* All reads are beginnings of each other if all are beginnings of the longest one. */
static void
judge_order(struct forum *forum, const struct op *read)
{
	const struct value *a = read->value, *b = forum->longest != NULL ? forum->longest->value : NULL;
	size_t i = 0;

	if (!forum->one_order)
		return;
	while (b != NULL && i < a->count && i < b->count && value_equal(value_at(a, i), value_at(b, i)))
		i++;
	if (b != NULL && i < a->count && i < b->count)
		value_put_keyword(forum->arena, complain(forum, OTHER_ORDER, value_at(a, i), read), "other",
		    op_value(forum->arena, forum->longest));
	else if (b == NULL || a->count > b->count)
		forum->longest = read;
}

/* ---- the history --------------------------------------------------------------------------- */

static const char *
judge_post(struct forum *forum, const struct op *op)
{
	struct post *post;

	if (!value_is_sequence(op->value) || op->value->count != 2)
		return "the value of a post is not [post count]";
	post = post_of(forum, op->value->items[0]);
	if (op->type == OP_INVOKE) {
		post->asked = op;
		post->read = reader_of(forum, op)->read;
	} else if (op->type == OP_OK) {
		post->acknowledged = op;
	} else if (op->type == OP_FAIL) {
		post->asked = NULL;
	}
	return NULL;
}

static const char *
judge_read(struct forum *forum, const struct op *op)
{
	if (op->type != OP_OK)
		return NULL;
	if (!value_is_sequence(op->value))
		return "a read of something that is not a list";
	find_places(forum, op);
	judge_answers(forum, op);
	judge_memory(forum, op);
	judge_missing(forum, op);
	if (op->final && !forum->keeps_result)
		judge_unanswered(forum, op);
	judge_order(forum, op);
	return NULL;
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
judge(struct forum *forum)
{
	const struct history *history = forum->history;
	const char *error = history->fault;

	for (size_t i = 0; error == NULL && i < history->count; i++) {
		const struct op *op = &history->ops[i];

		fault_free_note(&forum->fault_free, op);
		if (op_is_client(op))
			error = strcmp(op->f, "read") == 0 ? judge_read(forum, op) : judge_post(forum, op);
	}
	return error;
}

static const char *
unproven(const struct forum *forum)
{
	if (forum->reads == 0)
		return "no read succeeded";
	return final_reads_all_failed(forum->history) ? "no final read succeeded" : NULL;
}

static const struct value *
report(struct forum *forum)
{
	struct value *result = value_collection(forum->arena, VALUE_MAP);

	named_errors_put(forum->arena, result, forum->errors, ERRORS, unproven(forum));
	value_put_int(forum->arena, result, "post-count", (int64_t)forum->table.count);
	return result;
}

const struct value *
check_causal(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct forum forum = {
	    .arena = arena,
	    .history = history,
	    .errors = {[EARLY_ANSWER] = {.name = "early-answer"},
		[REPEATED] = {.name = "repeated-post"},
		[UNASKED] = {.name = "unasked-post"},
		[FORGOTTEN] = {.name = "forgotten-post"},
		[LOST] = {.name = "lost-post"},
		[OTHER_ORDER] = {.name = "other-order"},
		[OWN_UNSEEN] = {.name = "own-write-unseen"},
		[UNSEEN] = {.name = "unseen-write"},
		[STRANDED] = {.name = "stranded-post"},
		[REFUSED] = {.name = ALWAYS_REFUSED_ERROR}},
	    .keeps_result = options->keeps_result,
	    .fault_free = fault_free_begin(options),
	    .one_order = check_has_model(options, "prefix"),
	};
	const struct value *result;
	const char *error;

	always_refused_judge(arena, history, options, NULL, &forum.errors[REFUSED]);
	error = judge(&forum);
	result = error != NULL ? check_failed(arena, "%s", error) : report(&forum);
	free(forum.posts);
	free(forum.readers);
	value_table_free(&forum.table);
	return result;
}
