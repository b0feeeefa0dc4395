/* Follows the faults of a history by their rows in the table of faults. */
#include "fault_free.h"

#include "harness/network/fault_kinds.h"
#include "harness/value/sentence.h"

#include <string.h>
#include <sys/param.h>

#define SETTLE_S     10
#define SETTLE_S_MAX 1e9
#define ROUNDS       4

struct fault_free
fault_free_begin(const struct check_options *options)
{
	const int64_t first = options->is_never_fault_free ? INT64_MIN : INT64_MAX;
	double seconds = options->recovery_s > SETTLE_S ? options->recovery_s : SETTLE_S;

	seconds += ROUNDS * (double)options->node_count * (double)options->latency_ms / 1000;
	seconds = seconds < SETTLE_S_MAX ? seconds : SETTLE_S_MAX;
	return (struct fault_free){
	    .ignored = FAULT_BIT(FAULT_DUPLICATE),
	    .lasting = options->is_never_fault_free ? FOREIGN_FAULT : 0,
	    .disturbed = options->is_never_fault_free,
	    .since = {[EXCUSE_SILENCE] = first,
		[EXCUSE_ERROR] = first,
		[EXCUSE_LATE_REPLY] = INT64_MAX,
		[EXCUSE_ANYTHING] = INT64_MAX},
	    .settle_ns = (int64_t)(seconds * (double)S_NS),
	};
}

const char *
fault_free_words(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (!op_is_client(&history->ops[i]))
			return SENTENCE("no-fault-explains", "and no fault explains it");
	return SENTENCE("there-was-no-fault", "although there was no fault");
}

/* Returns the bit of the fault that a function of the nemesis begins or ends, and sets `ends`. 0: nothing lasts. */
static unsigned
bit_of(const char *f, bool *ends)
{
	const struct fault *fault = fault_of_function(f);

	*ends = false;
	if (fault_stops_one(f)) /* the usual stop follows the last of these */
		return 0;
	if (fault == NULL || fault->never_ends)
		return FOREIGN_FAULT;
	if (fault == &faults[FAULT_COPY]) { /* a duplication that is over at once */
		*ends = true;
		return FAULT_BIT(FAULT_DUPLICATE);
	}
	if (fault->stop_f == NULL)
		return 0;
	*ends = strcmp(f, fault->stop_f) == 0;
	return FAULT_BIT(fault - faults);
}

/* Notes the excuses of an operation that begins a fault, which acted at this time. */
static void
note_excuses(struct fault_free *fault_free, const struct fault *fault, bool disturbs, int64_t time)
{
	const bool gives[EXCUSES] = {[EXCUSE_SILENCE] = disturbs,
	    [EXCUSE_ERROR] = true,
	    [EXCUSE_LATE_REPLY] = fault != NULL && fault->stalls,
	    [EXCUSE_ANYTHING] = fault == &faults[FAULT_LIE]};

	for (int excuse = 0; excuse < EXCUSES; excuse++)
		if (gives[excuse])
			fault_free->since[excuse] = MIN(fault_free->since[excuse], time);
}

void
fault_free_note(struct fault_free *fault_free, const struct op *op)
{
	const struct value *acted = op_is_client(op) ? NULL : value_get(op->extra, FAULT_ACTED_KEY);
	const struct fault *fault;
	unsigned bit;
	bool ends;

	if (op_is_client(op) || (acted != NULL && acted->type != VALUE_INT) || strcmp(op->f, "no-effect") == 0 ||
	    strcmp(op->f, "stored") == 0)
		return;
	if (strcmp(op->f, "aftermath") == 0) { /* a wipe may come after the end of its fault */
		fault_free->changed = op->time;
		return;
	}
	bit = bit_of(op->f, &ends);
	if ((fault = fault_of_function(op->f)) == NULL || strcmp(op->f, fault->start_f) == 0)
		note_excuses(
		    fault_free, fault, (fault_free->ignored & bit) == 0, acted != NULL ? acted->integer : op->time);
	if ((fault_free->ignored & bit) != 0)
		return;
	fault_free->lasting = ends ? fault_free->lasting & ~bit : fault_free->lasting | bit;
	fault_free->disturbed = true;
	fault_free->changed = op->time;
}

struct fault_free
fault_free_after(const struct history *history, const struct check_options *options)
{
	struct fault_free fault_free = fault_free_begin(options);

	for (size_t i = 0; i < history->count; i++)
		fault_free_note(&fault_free, &history->ops[i]);
	return fault_free;
}

bool
fault_excuses(const struct fault_free *fault_free, enum excuse excuse, int64_t began, int64_t ended)
{
	return fault_free->since[excuse] < INT64_MAX && (ended < 0 || ended >= fault_free->since[excuse]) &&
	       (excuse != EXCUSE_SILENCE || !fault_free_has_recovered(fault_free, began));
}

bool
history_excuses(const struct history *history, enum excuse excuse)
{
	const struct fault_free fault_free = fault_free_after(history, &(struct check_options){});

	return fault_excuses(&fault_free, excuse, -1, -1);
}

bool
fault_free_has_recovered(const struct fault_free *fault_free, int64_t time)
{
	return !fault_free->disturbed ||
	       (fault_free->lasting == 0 && time >= 0 && time - fault_free->settle_ns >= fault_free->changed);
}

bool
fault_free_has_spread(const struct fault_free *fault_free, const struct op *first, const struct op *second)
{
	return first->time >= 0 && second->time >= 0 && second->time - first->time >= fault_free->settle_ns &&
	       fault_free_has_recovered(fault_free, second->time);
}
