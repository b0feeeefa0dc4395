/* Why a count is wrong: finds the splits or the words that were counted too often or not at all, and follows one. */
#include <inttypes.h>
#include <string.h>

#include "harness/explain/why.h"
#include "word_count.h"

#define MESSAGES_TOLD 8
#define SPLITS_MAX    256 /* of a job in which splits are blamed; the search is quadratic */
#define TIMES_MAX     1000

const struct meaning mapreduce_meanings[] = {
    /* Errors. */
    {"wrong-count", "A job's result differs from counting its words one after another."},

    /* Other keys of the result. */
    {"job-count", "How many jobs succeeded, and were checked."},
    {0},
};

struct wrong_job {
	struct story *story;
	const struct evidence *evidence;
	const struct op *op; /* the completion */
	const struct value *splits;
	struct tally right;
};

static int64_t
reported(const struct wrong_job *job, const struct value *word)
{
	const struct value *count = value_find(job->op->value, word);

	return count == NULL ? 0 : count->type == VALUE_INT ? count->integer : -1;
}

static const char *
times_text(struct arena *arena, int64_t times)
{
	return times == 1 ? "once" : times == 2 ? "twice" : arena_printf(arena, "%" PRId64 " times", times);
}

/* ---- whole splits --------------------------------------------------------------- */

/* Returns a word of this split that no other text has, or NULL. Sets how often the job has this text. */
static const struct value *
own_word(const struct wrong_job *job, const struct value *split, int64_t *copies)
{
	struct tally own = {0};
	const struct value *word = NULL;

	*copies = 0;
	for (size_t i = 0; i < job->splits->count; i++)
		*copies += value_equal(job->splits->items[i], split);
	tally_add(&own, job->story->arena, split, *copies);
	for (size_t i = 0; i < own.words.count && word == NULL; i++)
		if (own.counts[i] == tally_of(&job->right, own.words.values[i]))
			word = own.words.values[i];
	tally_free(&own);
	return word;
}

static bool
is_first_copy(const struct value *splits, size_t number)
{
	for (size_t i = 0; i < number; i++)
		if (value_equal(splits->items[i], splits->items[number]))
			return false;
	return true;
}

/* A split that was not counted as often as the job has it. */
struct miscount {
	size_t number;
	int64_t times, copies;
	const struct value *word;  /* that only this split has; NULL: there is no such split */
	int too_often, too_rarely; /* further such splits */
};

/* Their own words tell how often the splits were counted. Returns whether that explains all counts of the result. */
static bool
find_miscount(const struct wrong_job *job, struct miscount *first)
{
	struct tally guess = {0};
	bool explains;

	for (size_t i = 0; i < job->splits->count; i++) {
		int64_t copies, times;
		const struct value *split = job->splits->items[i], *word = own_word(job, split, &copies);

		if (!is_first_copy(job->splits, i))
			continue;
		times = word != NULL ? reported(job, word) / (tally_of(&job->right, word) / copies) : copies;
		if (times < 0 || times > TIMES_MAX)
			times = copies;
		tally_add(&guess, job->story->arena, split, times);
		if (first->word != NULL) {
			first->too_often += times > copies;
			first->too_rarely += times < copies;
		} else if (times != copies) {
			*first = (struct miscount){.number = i, .times = times, .copies = copies, .word = word};
		}
	}
	explains = first->word != NULL && tally_difference(&guess, job->op->value) == NULL;
	tally_free(&guess);
	return explains;
}

static const char *
others_text(struct arena *arena, int count, const char *how)
{
	if (count == 0)
		return "";
	return arena_printf(arena, " %d other %s counted %s.", count, count == 1 ? "split was" : "splits were", how);
}

static void
tell_miscount(const struct wrong_job *job, const struct miscount *miscount)
{
	struct story *story = job->story;
	const char *how = miscount->times == 0
			      ? "not counted"
			      : arena_printf(story->arena, "counted %s", times_text(story->arena, miscount->times));
	const char *copies = miscount->copies == 1 ? ""
						   : arena_printf(story->arena, ", although the job has that text %s",
							 times_text(story->arena, miscount->copies));

	story_printf(story, title, "A split was %s", how);
	story_printf(story, seen, "%s Split %zu of the job, %s, was %s%s.%s%s", story->seen, miscount->number,
	    story_value(story->arena, job->splits->items[miscount->number]), how, copies,
	    others_text(story->arena, miscount->too_often, "too often"),
	    others_text(story->arena, miscount->too_rarely, "too rarely"));
	if (miscount->times > miscount->copies)
		story->hint =
		    "A task may run twice, and its answer may arrive twice. Use only the first output of each.";
	else if (miscount->times > 0)
		story->hint = "Two splits may have the same text. Tell them apart by their numbers.";
	else
		story_printf(story, hint,
		    "A job is done when each task has an output, whatever the number of answers is.%s",
		    evidence_has_faults(job->evidence)
			? " And an output that was at a failed worker must be made again."
			: "");
}

/* ---- single words ------------------------------------------------------------------ */

/* Clients give each split a word of its own, such as "p17". Its way can be followed without meeting other jobs. */
static bool
is_rare(const struct value *word)
{
	return strpbrk(word->text, "0123456789") != NULL;
}

/* Returns the invocation of another job with this word, the latest before this job's end, or NULL. */
static const struct op *
other_job(const struct wrong_job *job, const struct value *word)
{
	for (const struct op *op = job->op; op-- > job->evidence->history->ops;)
		if (op_is_client(op) && op->type == OP_INVOKE && op != &job->evidence->history->ops[job->op->pair] &&
		    word_mentions(op->value, word) > 0)
			return op;
	return NULL;
}

/* Returns a word of the result that is in no split, if possible a rare one, or NULL. */
static const struct value *
foreign_word(const struct wrong_job *job)
{
	const struct value *counts = job->op->value, *found = NULL;

	for (size_t i = 0; i < counts->count; i += 2) {
		const struct value *word = counts->items[i];

		if (tally_of(&job->right, word) == 0 && reported(job, word) != 0 && (found == NULL || is_rare(word)))
			found = word;
	}
	return found;
}

static void
tell_foreign(const struct wrong_job *job, const struct value *word)
{
	struct story *story = job->story;
	const struct op *other = other_job(job, word);

	story->title = "A job's result has a word that is in none of its splits";
	if (word->length == 0)
		story->hint = "An empty split has no words, and neither is there one between two spaces.";
	if (other == NULL)
		return;
	story_add(story, "That word is in the job that %s got at %s.", other->node != NULL ? other->node : "a node",
	    story_time(story->arena, other->time));
	story_op(story, other->pair >= 0 ? &job->evidence->history->ops[other->pair] : other);
	story->hint = "Probably outputs of two jobs were mixed up. Each message must name its job, and no two jobs may "
		      "have one name, not even after a restart.";
}

/* Returns the factor by which every wrong count differs, or -1 if there is none. Counts these words. */
static int64_t
common_factor(const struct wrong_job *job, size_t *wrong)
{
	int64_t factor = -1;
	bool is_common = true;

	for (size_t i = 0; i < job->right.words.count; i++) {
		int64_t right = job->right.counts[i], count = reported(job, job->right.words.values[i]);

		if (count == right)
			continue;
		is_common &= count >= 0 && count % right == 0 && (*wrong == 0 || count / right == factor);
		factor = count / right;
		++*wrong;
	}
	return is_common ? factor : -1;
}

static void
tell_words(const struct wrong_job *job)
{
	struct story *story = job->story;
	size_t wrong = 0, all = job->right.words.count;
	int64_t factor = common_factor(job, &wrong);
	const char *how = factor < 0    ? "wrong"
			  : factor == 0 ? "missing"
					: arena_printf(story->arena, "counted %s", times_text(story->arena, factor));

	story_printf(story, title, factor < 0 ? "The counts of words are %s" : "Words are %s", how);
	story_printf(story, seen, "%s Of the job's %zu different words, %zu %s %s.", story->seen, all, wrong,
	    wrong == 1 ? "is" : "are", how);
	if (factor >= 0 && wrong > 1 && wrong < all)
		story_printf(story, hint, "These words are probably those of one reduce task, whose output was %s.",
		    factor == 0 ? "lost" : "added more than once");
}

/* Returns a wrong word that is rare, or else `word`. */
static const struct value *
rare_word(const struct wrong_job *job, const struct value *word)
{
	for (size_t i = 0; i < job->right.words.count; i++) {
		const struct value *candidate = job->right.words.values[i];

		if (is_rare(candidate) && reported(job, candidate) != job->right.counts[i])
			return candidate;
	}
	return word;
}

/* ---- the way of a word ---------------------------------------------------------------- */

/* Returns what stands behind the word as a key somewhere in a value, or NULL. */
static const struct value *
count_in(const struct value *value, const struct value *word)
{
	const struct value *count = value->type == VALUE_MAP ? value_find(value, word) : NULL;

	for (size_t i = 0; (value->type == VALUE_MAP || value_is_sequence(value)) && i < value->count; i++)
		count = count != NULL ? count : count_in(value->items[i], word);
	return count;
}

/* Returns "\"p3\": 2", or only the word if the message has no count for it. */
static const char *
word_text(struct arena *arena, const struct trace_message *m, const struct value *word)
{
	const struct value *count = count_in(m->body, word);

	return count == NULL ? story_value(arena, word)
			     : arena_printf(arena, "%s: %s", story_value(arena, word), story_value(arena, count));
}

/* Tells the last messages between nodes that had the word while the job ran. */
static void
follow(const struct wrong_job *job, const struct value *word)
{
	const struct trace *trace = job->evidence->trace;
	const struct exchange exchange = trace_exchange(trace, job->evidence->history, job->op);
	struct story *story = job->story;
	int told = 0;

	if (exchange.request == NULL || exchange.reply == NULL)
		return;
	for (const struct trace_message *m = exchange.reply; m > exchange.request && told < MESSAGES_TOLD; m--) {
		const char *fate = m->dropped != NULL ? ", which is lost" : "";

		if (!trace_is_inside(trace, m) || m->body == NULL || word_mentions(m->body, word) == 0)
			continue;
		if (m->dropped == NULL && m->ended > exchange.reply->sent)
			fate = ", which does not arrive before the answer";
		else if (m->copies > 1)
			fate = ", which the network doubles";
		story_sent(story, m, "%s sends %s %s with %s%s.", trace_name(trace, m->src), trace_name(trace, m->dest),
		    story_article(story->arena, *m->type != '\0' ? m->type : "message"),
		    word_text(story->arena, m, word), fate);
		told++;
	}
	story_message(story, exchange.reply);
}

static void
explain(const struct wrong_job *job, const struct value *word)
{
	struct story *story = job->story;
	const struct value *foreign = foreign_word(job), *count;
	struct miscount miscount = {0};
	bool blames_split = foreign == NULL && job->splits->count <= SPLITS_MAX && find_miscount(job, &miscount);

	word = foreign != NULL ? foreign : blames_split ? miscount.word : rare_word(job, word);
	count = value_find(job->op->value, word);
	story->promised = "A job's result is that of counting its words one after another.";
	story_printf(story, seen, "The count of %s is %s, but should be %" PRId64 ".", story_value(story->arena, word),
	    count != NULL ? story_value(story->arena, count) : "missing", tally_of(&job->right, word));
	story->culprit = job->op->node;
	story_op(story, job->op);
	if (foreign != NULL)
		tell_foreign(job, foreign);
	else if (blames_split)
		tell_miscount(job, &miscount);
	else
		tell_words(job);
	/* A word that other jobs have, too, would lead to their messages. */
	if (foreign != NULL ? is_rare(word) : other_job(job, word) == NULL)
		follow(job, word);
}

bool
why_mapreduce(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *word;
	struct wrong_job job = {
	    .story = story, .evidence = evidence, .op = evidence_op(evidence, value_get(error, "op"))};

	if (subject != NULL || job.op == NULL || job.op->pair < 0 || !job_has_counts(job.op) ||
	    (job.splits = job_splits(&evidence->history->ops[job.op->pair])) == NULL)
		return false;
	tally_add_all(&job.right, story->arena, job.splits);
	word = tally_difference(&job.right, job.op->value);
	if (word != NULL)
		explain(&job, word);
	tally_free(&job.right);
	return word != NULL;
}
