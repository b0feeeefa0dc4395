/* Compares the figures of a run with its budgets, and puts the first one that it misses into words. */
#include "budgets.h"

#include <sys/param.h>

#include "failure.h"
#include "harness/check/figure_bound.h"
#include "harness/explain/finding_run.h"
#include "harness/run/judged_messages.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"
#include "judge.h"
#include "measures.h"

#define BY_TYPE "messages." /* begins the name of the figure for one type of message */

/* What removing operations from a run does to the figure of a correct node. */
enum trend { TREND_ANY, TREND_FALLS, TREND_RISES };

/* The figures from MEASURES on come from the checkers. */
static const struct known_figure {
	const char *name, *meaning;
	enum trend trend;
	enum finding_miss misses; /* if it is above its bound */
} figures[] = {
    [MEASURE_FASTEST] = {"fastest-ms", "simulated milliseconds until the fastest answer (a sleep takes none)",
	TREND_RISES, MISSES_NO_COST},
    [MEASURE_SLOWEST] = {"slowest-ms", "milliseconds until the slowest answer or time-out", TREND_FALLS, MISSES_TIME},
    [MEASURE_STALL] = {"stall-ms",
	SENTENCE("budget-stall", "milliseconds in which at least half of the nodes had no successful operation"),
	TREND_ANY, MISSES_NO_COST},
    [MEASURE_MISSING] = {"missing-values", "values missing from one node's last read, compared with another's",
	TREND_FALLS, MISSES_NO_COST},
    [MEASURE_VANISHED] = {"vanished-keys", "answers with error 20 for a key that had been written", TREND_FALLS,
	MISSES_NO_COST},
    [MEASURE_ANSWER_BYTES] = {"answer-bytes", "bytes in the longest result, as JSON", TREND_FALLS, MISSES_NO_COST},
    [MEASURE_MESSAGE_BYTES] = {"message-bytes", "bytes in the longest body between nodes", TREND_FALLS, MISSES_NO_COST},
    [MEASURE_PEERS] = {"peers", "other nodes that one node sent to", TREND_FALLS, MISSES_NO_COST},
    [MEASURE_BUSIEST] = {"busiest-percent", "% of the messages between nodes came from one node", TREND_ANY,
	MISSES_MESSAGES},
    [MEASURE_HUB] = {"hub-percent", "% of the successful operations involved a message from the same single node",
	TREND_ANY, MISSES_MESSAGES},
    [MEASURE_STRAY] = {"stray-replies", "replies came from a node that the client had not asked", TREND_FALLS,
	MISSES_NO_COST},
    [MEASURE_IDLE] = {"idle-messages", "messages after 3 s without any client request", TREND_FALLS, MISSES_MESSAGES},
    [MEASURE_SEQ_KV] = {"seq-kv-messages", "messages to seq-kv", TREND_FALLS, MISSES_MESSAGES},
    [MEASURE_LIN_KV] = {"lin-kv-messages", "messages to lin-kv", TREND_FALLS, MISSES_MESSAGES},
    [MEASURE_OTHER_SERVICES] = {"other-service-messages", "messages to services other than seq-kv and lin-kv",
	TREND_FALLS, MISSES_MESSAGES},
    [MEASURE_SERVICES] = {"service-messages", "messages to services", TREND_FALLS, MISSES_MESSAGES},
    [MEASURE_DISK_BYTES] = {"disk-bytes", "bytes on the fullest disk in the end", TREND_FALLS, MISSES_NO_COST},
    [MEASURE_BUSIEST_DISK] = {"busiest-disk-percent", "% of all that was stored went to the disk of one node",
	TREND_ANY, MISSES_NO_COST},
    [MEASURE_CHANGES] = {"membership-changes", "changes of members were acknowledged", TREND_FALLS, MISSES_NO_COST},
    [MEASURE_WIPED] = {"wiped-nodes", "different nodes were removed and wiped", TREND_FALLS, MISSES_NO_COST},
    [MEASURE_UNKNOWN] = {"unknown-outcomes", "operations left their clients unsure whether they had happened",
	TREND_FALLS, MISSES_NO_COST},
    {"servers.msgs-per-op", SENTENCE("budget-messages-per-op", "messages between nodes per operation"), TREND_ANY,
	MISSES_MESSAGES},
    {"servers.send-count", "messages between nodes", TREND_FALLS, MISSES_MESSAGES},
    {"stable.max", "milliseconds until the slowest value was everywhere", TREND_FALLS, MISSES_TIME},
    {"claim-count", "claims were granted", TREND_FALLS, MISSES_NO_COST},
    {"term-count", "terms were named, although leaders were cut off", TREND_FALLS, MISSES_NO_COST},
    {"ok-fraction", "of the operations succeeded", TREND_ANY, MISSES_NO_COST},
};

static const char *const limits[] = {[RELATION_LT] = "less than",
    [RELATION_LE] = "at most",
    [RELATION_GT] = "more than",
    [RELATION_GE] = "at least",
    [RELATION_EQ] = "exactly"};

/* ---- names ------------------------------------------------------------------------ */

/* Returns the place of a name in `figures`, or -1. */
static int
find_figure(const char *name)
{
	for (size_t i = 0; i < sizeof(figures) / sizeof(*figures); i++)
		if (strcmp(figures[i].name, name) == 0)
			return (int)i;
	return -1;
}

/* Returns the workload's own figure of this name, or NULL. */
static const struct workload_figure *
find_own(const struct workload *workload, const char *name)
{
	for (const struct workload_figure *own = workload->checker.figures; own != NULL && own->name != NULL; own++)
		if (strcmp(own->name, name) == 0)
			return own;
	return NULL;
}

/* Returns the type of message that a figure counts, or NULL. */
static const char *
counted_type(const char *name)
{
	return strncmp(name, BY_TYPE, strlen(BY_TYPE)) == 0 ? name + strlen(BY_TYPE) : NULL;
}

bool
budgets_know(const struct workload *workload, const char *name)
{
	return (find_figure(name) >= 0 && find_figure(name) < MEASURES) || counted_type(name) != NULL ||
	       find_own(workload, name) != NULL;
}

const char *
budgets_known(struct arena *arena, const struct workload *workload)
{
	const char *names = BY_TYPE "TYPE";

	for (int i = 0; i < MEASURES; i++)
		names = arena_printf(arena, "%s, %s", names, figures[i].name);
	for (const struct workload_figure *own = workload->checker.figures; own != NULL && own->name != NULL; own++)
		names = arena_printf(arena, "%s, %s", names, own->name);
	return names;
}

/* The flag has checked the text. */
static struct figure
budget_of(struct arena *arena, const char *text)
{
	struct figure budget = {0};

	figure_parse(arena, text, &budget);
	return budget;
}

static bool
is_upper_bound(const struct figure *budget)
{
	return budget->relation == RELATION_LT || budget->relation == RELATION_LE ||
	       (budget->relation == RELATION_EQ && budget->bound == 0);
}

/* Most runs of labs have only this budget. The network counts for it, so that their messages need not be kept. */
static bool
forbids_services(const struct figure *budget)
{
	return find_figure(budget->name) == MEASURE_SERVICES && is_upper_bound(budget) && budget->bound == 0;
}

static bool
needs_messages(const struct workload *workload, const struct figure *budget)
{
	const struct workload_figure *own = find_own(workload, budget->name);
	const int place = find_figure(budget->name);

	if (own != NULL)
		return own->needs_messages;
	return !forbids_services(budget) &&
	       ((place >= MEASURE_MESSAGE_BYTES && place <= MEASURE_SERVICES) || counted_type(budget->name) != NULL);
}

bool
budgets_need_messages(const struct test_options *test)
{
	struct arena arena = {};
	bool needs = false;

	for (const char *const *text = test->budgets; text != NULL && *text != NULL && !needs; text++) {
		const struct figure budget = budget_of(&arena, *text);

		needs = needs_messages(test->workload, &budget);
	}
	arena_free(&arena);
	return needs;
}

const char *const *
budgets_of_failure(struct arena *arena, const struct test_options *test, const char *failure)
{
	const char **kept = NULL;
	size_t count = 0, room = 1;

	for (const char *const *text = test->budgets; text != NULL && *text != NULL; text++)
		room++;
	for (size_t i = 0; i + 1 < room; i++) {
		if (!failure_has(failure,
			arena_printf(arena, FINDING_BUDGETS_KEY ":%s", budget_of(arena, test->budgets[i]).name)))
			continue;
		if (kept == NULL)
			kept = arena_zero(arena, room * sizeof(*kept));
		kept[count++] = test->budgets[i];
	}
	return kept;
}

/* ---- one budget --------------------------------------------------------------------- */

/* A run without its inspection, which budgets leave out as the results do. Both copies borrow from the originals. */
struct tested {
	struct run run;
	struct trace trace;
	const struct workload *workload;
	struct measured measured[MEASURES];
};

static void
keep_test(struct tested *t)
{
	size_t count = 0;
	double sent;

	while (count < t->run.history.count && !review_is_question(&t->run.history.ops[count]))
		count++;
	t->run.history.count = count;
	if (results_number(t->run.facts.parts, "all.send-count", &sent))
		t->trace.message_count = MIN(t->trace.message_count, (size_t)sent);
}

static const struct value *
take_measured(struct finding *example, struct measured measured)
{
	example->from_ns = measured.from_ns;
	example->to_ns = measured.to_ns;
	finding_op(example, measured.op);
	finding_message(example, measured.message);
	return measured.absence == NULL ? value_int(example->arena, measured.number) : NULL;
}

/* Describes a figure, and notes the place in the run that has decided it. Returns its number, or NULL. */
static const struct value *
read_figure(struct known_figure *about, struct finding *example, const struct tested *t, const struct figure *budget)
{
	const struct workload_figure *own = find_own(t->workload, budget->name);
	const char *type = counted_type(budget->name);
	const int place = find_figure(budget->name);
	struct arena *arena = example->arena;
	double number;

	if (own != NULL) {
		*about = (struct known_figure){.meaning = own->meaning, .trend = TREND_FALLS};
		if (own->measure != NULL)
			return value_int(arena, own->measure(example, &t->run, &t->trace));
		return value_get(value_get(value_get(t->run.facts.parts, "workload"), WORKLOAD_FIGURES_KEY), own->name);
	}
	if (type != NULL) {
		*about = (struct known_figure){
		    .meaning = arena_printf(arena, "of the messages between nodes had the type %s", type),
		    .trend = TREND_FALLS};
		return take_measured(example, measures_of_type(&t->trace, type));
	}
	*about = place >= 0 ? figures[place] : (struct known_figure){.meaning = budget->name};
	if (forbids_services(budget)) {
		about->misses = MISSES_NO_COST;
		return value_int(arena, (int64_t)t->run.net.to_services);
	}
	if (place >= 0 && place < MEASURES)
		return take_measured(example, t->measured[place]);
	return results_number(t->run.facts.parts, budget->name, &number) ? value_real(arena, number) : NULL;
}

/* Completes the example of a figure that has missed its budget. */
static void
tell_missed(struct finding *finding, const struct figure *budget, const struct known_figure *about, double number)
{
	finding_printf(finding, title, "%.*f %s; it must be %s %g", number == (double)(int64_t)number ? 0 : 2, number,
	    about->meaning, limits[budget->relation], budget->bound);
	if (finding->promised == NULL || budget->bound != 0)
		finding_printf(finding, promised, "Each run stays within the budget %s.", budget->text);
	if (finding->seen == NULL)
		finding_printf(finding, seen, "The checkers found no broken promise, but the run missed its budget.");
	if (finding->from_ns != finding->to_ns)
		finding_printf(finding, seen,
		    SENTENCE("budget-stall-times before from to", "%s That was from %s to %s."), finding->seen,
		    words_time(finding->arena, finding->from_ns), words_time(finding->arena, finding->to_ns));
	if (is_upper_bound(budget))
		finding->misses = about->misses;
	if (forbids_services(budget)) {
		finding->title = SENTENCE("budget-no-service", "a node used a service, but this test allows none");
		finding->promised = "In this test nodes send messages only to each other and to clients.";
		finding_printf(finding, seen, "Messages to services: %.0f.", number);
	}
}

/* Returns the word for a failure that a part of the run would not prove, or NULL. */
static const char *
extent_of(const struct figure *budget, enum trend trend)
{
	if (trend == TREND_ANY)
		return BUDGETS_OF_ALL_OPERATIONS;
	if (budget->relation == RELATION_EQ && !is_upper_bound(budget))
		return BUDGETS_OF_WHOLE_RUN;
	return is_upper_bound(budget) == (trend == TREND_FALLS) ? NULL : BUDGETS_OF_WHOLE_RUN;
}

/* ---- all of them -------------------------------------------------------------------- */

static void
add_missed(
    struct run *run, const struct trace *trace, const struct finding *finding, const char *name, const char *extent)
{
	struct arena *arena = &run->history.arena;
	struct value *part = finding_budget_result(arena, finding, trace);

	value_put_keyword(arena, part, "figure", value_string(arena, name));
	if (extent != NULL)
		value_put_keyword(arena, part, "extent", value_string(arena, extent));
	facts_put_part(&run->facts, FINDING_BUDGETS_KEY, part);
	facts_add(&run->facts, (struct fact){.kind = FACT_BUDGET, .signature = name});
}

static const char *
tell_absence(struct arena *arena, const struct tested *t, const char *name)
{
	const int place = find_figure(name);

	if (place >= 0 && place < MEASURES)
		return arena_printf(arena,
		    SENTENCE("figure-absent figure reason", "the run has no figure %s, since %s"), name,
		    t->measured[place].absence);
	return arena_printf(arena, "the results have no figure %s", name);
}

void
budgets_check(struct run *run, const struct test_options *test, const struct trace *trace)
{
	struct arena *arena = &run->history.arena;
	struct tested t = {.run = *run, .trace = trace != NULL ? *trace : (struct trace){}, .workload = test->workload};
	struct finding first = {0};
	const char *name = NULL, *extent = NULL, *doubt = NULL;

	keep_test(&t);
	measures_take(t.measured, arena, test, &t.run, &t.trace);
	for (const char *const *text = test->budgets; *text != NULL; text++) {
		const struct figure budget = budget_of(arena, *text);
		struct finding finding = {.arena = arena};
		struct known_figure about;
		const bool lacks_messages = trace == NULL && needs_messages(test->workload, &budget);
		const struct value *figure = lacks_messages ? NULL : read_figure(&about, &finding, &t, &budget);
		double number;

		if (figure == NULL && doubt == NULL)
			doubt = lacks_messages ? JUDGED_MESSAGES_TOO_MANY : tell_absence(arena, &t, budget.name);
		if (figure == NULL)
			continue;
		number = figure->type == VALUE_INT ? (double)figure->integer : figure->real;
		if (figure_allows(&budget, number))
			continue;
		tell_missed(&finding, &budget, &about, number);
		if (name != NULL) {
			finding_printf(&first, seen, "%s It also missed %s: %s.", first.seen, *text, finding.title);
			continue;
		}
		first = finding;
		name = budget.name;
		extent = extent_of(&budget, about.trend);
	}
	if (name != NULL)
		add_missed(run, trace != NULL ? trace : &t.trace, &first, name, extent);
	else if (doubt != NULL)
		facts_add(&run->facts, (struct fact){.kind = FACT_UNTESTED, .text = doubt});
}

bool
budgets_need_all(const struct run *run)
{
	const struct value *extent = value_get(value_get(run->results, FINDING_BUDGETS_KEY), "extent");

	return extent != NULL && (run->fault_count == 0 || value_is_string(extent, BUDGETS_OF_WHOLE_RUN));
}
