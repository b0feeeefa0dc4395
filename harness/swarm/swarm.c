/* Draws a command line from tables of flags and their values. */
#include "swarm.h"

#include <sys/param.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/options/flags.h"
#include "harness/run/adversary/injector.h"
#include "harness/run/faults/fault.h"
#include "harness/run/faults/lasting.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "harness/value/random.h"
#include "styles.h"
#include "time_scale.h"

/* Runs beyond NODES_LISTED and LATENCY_LISTED_MS cost more, so one in so many short ones does. */
#define LARGE_EVERY   5
#define LASTING_EVERY 2
#define SLOW_EVERY    3

#define ANY_SIZE_EVERY 3 /* one in so many runs takes any size of a range that goes beyond NODES_LISTED */

#define CORE_EVERY      3  /* one in so many runs has faults that last, if the node promises progress then */
#define SURVIVORS_EVERY 2  /* one in so many of the others checks the survivors, if they have the faults for that */
#define FULL_EVERY      25 /* one in so many long runs fills the node's state */
#define LOCKS_EVERY     10 /* one in so many runs of a traced program stalls threads at locks */
#define BRISK_EVERY     5  /* one in so many runs ignores the time scale: a slow program has quick parts, too */

/* One in so many runs is a quiet one: of a node that must always answer, and of another one that has a promise. */
#define QUIET_ALWAYS_EVERY 5
#define QUIET_EVERY        25

/* If nodes usually have a leader, one in so many runs has each of these styles. */
#define COMEBACK_EVERY 20
#define OUTAGES_EVERY  10

#define FAULTLESS_S 10 /* a run without faults lasts so long at least, to show whether refusals are systematic */

/* The faults that leave every node running. */
#define RUNNING_FAULTS                                                                                             \
	(FAULT_BIT(FAULT_PARTITION) | FAULT_BIT(FAULT_LOSS) | FAULT_BIT(FAULT_DUPLICATE) | FAULT_BIT(FAULT_SLOW) | \
	    FAULT_BIT(FAULT_CLOCK))

#define SMALL_LIMITS_PATH_MS 200 /* the most of latency times nodes with --small-limits */

/* Flags of which every run has one value. */
static const struct dimension dimensions[] = {
    {"--node-count", {"1", "2", "3", "3", "3", "4", "5", "5", "5", "6", "7"}},
    {"--concurrency", {"1n", "1n", "2n", "2n", "3n"}},
    {"--latency", {"0", "0", "1", "5", "10", "20", "50", "100"}},
    {"--latency-dist", {"constant", "uniform", "exponential", "exponential"}},
    {"--nemesis-interval", {"0.2", "0.5", "1", "2", "4"}},
    {"--key-count", {"1", "2", "4", "8", "10"}},
    {"--max-txn-length", {"1", "2", "4", "4", "8"}},
    {"--max-writes-per-key", {"1", "2", "4", "16", "16", "64"}},
    {"--topology", {"line", "grid", "tree2", "tree3", "tree4", "total"}},
};
#define DIMENSIONS (sizeof(dimensions) / sizeof(dimensions[0]))

/* The same for traced programs. Locks are tried in a style of their own. */
static const struct dimension races = {"--races", {"none", "none", "calls"}};

/* The program of --bin is a stranger, even if it has the name of one of our nodes. */
static const char *
node_of(const struct options *o)
{
	return o->test.cluster.node.simulator == NULL ? o->test.program_name : o->node;
}

static const struct node_about *
promise_of(const struct options *o)
{
	return promise_find(o->test.workload, node_of(o));
}

/* ---- words ------------------------------------------------------------------------- */

/* A command line that is being drawn, and its seed. */
struct drawing {
	struct shell_words words;
	uint64_t seed;
	const struct style *style;
	unsigned faults; /* those of this run */
	int time_scale;  /* the factor for its times (time_scale.h) */
};

static void
add_number(struct drawing *d, const char *flag, double number)
{
	shell_words_add_flag(&d->words, flag, arena_printf(d->words.arena, "%.0f", number));
}

static void
add_fraction(struct drawing *d, const char *flag, double number)
{
	shell_words_add_flag(&d->words, flag, arena_printf(d->words.arena, "%.3g", number));
}

/* ---- draws --------------------------------------------------------------------------- */

/* Returns a random number below `bound`, from the stream of this name. */
static uint64_t
draw(const struct drawing *d, const char *name, uint64_t bound)
{
	struct random random;
	char stream[64];

	snprintf(stream, sizeof(stream), "swarm %s", name);
	random_seed(&random, d->seed, stream, 0);
	return random_below(&random, bound);
}

/* Returns one of the choices, which end before the first 0. */
static double
draw_one(const struct drawing *d, const char *name, const double choices[CHOICES_MAX])
{
	uint64_t count = 0;

	while (count < CHOICES_MAX && choices[count] > 0)
		count++;
	return choices[draw(d, name, count)];
}

static bool
is_short(const struct style *style)
{
	return style->rates[0] == 0;
}

/* Returns whether the user has given a flag that begins like this. */
static bool
is_given(const struct options *o, const char *flag)
{
	for (const char *const *word = o->given; *word != NULL; word++)
		if (strncmp(*word, flag, strlen(flag)) == 0)
			return true;
	return false;
}

static bool
are_named(const struct options *o)
{
	return is_given(o, "--nodes");
}

static void
draw_dimensions(struct drawing *d, const struct options *o, const struct dimension *list, size_t length)
{
	for (size_t i = 0; i < length && list[i].flag != NULL; i++) {
		uint64_t count = 0;

		if (strcmp(list[i].flag, "--node-count") == 0 && are_named(o))
			continue;
		while (count < CHOICES_MAX && list[i].values[count] != NULL)
			count++;
		shell_words_add_flag(&d->words, list[i].flag, list[i].values[draw(d, list[i].flag, count)]);
	}
}

/* Sometimes gives a flag a value above `listed` and up to `most`; a quarter of those are `most` itself. */
static void
draw_beyond(struct drawing *d, const char *flag, int every, int listed, int most)
{
	struct random random;

	random_seed(&random, d->seed, flag, 0);
	if (most <= listed || random_below(&random, (uint64_t)every) > 0)
		return;
	if (random_below(&random, 4) > 0)
		most -= (int)random_below(&random, (uint64_t)(most - listed));
	add_number(d, flag, most);
}

/* The tables have larger clusters than a node with a small reach allows. */
static void
fit_nodes(struct drawing *d, const struct options *o, int count)
{
	const int most = promise_reach(promise_of(o)).nodes;

	if (most < NODES_LISTED && count > most && !are_named(o))
		add_number(d, "--node-count", most);
}

/*
 * Keeps the network within the node's reach. A large, slow cluster gets more time to show that it is alive: its nodes
 * may have to take turns, for a lock or a key.
 */
static void
fit_latency(struct drawing *d, const struct node_about *promise, const struct test_options *so_far)
{
	const struct node_reach reach = promise_reach(promise);
	int count = so_far->cluster.node_count;
	double ms = (double)so_far->latency.mean_ms, round_s;

	if (promise == &promise_unlisted)
		return;
	if (ms * count > reach.path_ms) {
		ms = (double)reach.path_ms / count;
		add_number(d, "--latency", ms);
	}
	if (ms > reach.latency_ms)
		add_number(d, "--latency", reach.latency_ms);
	if (ms > reach.random_ms || count > reach.random_nodes)
		shell_words_add_flag(&d->words, "--latency-dist", "constant");
	else if (so_far->latency.dist != LATENCY_CONSTANT)
		ms *= 2;
	round_s = count * ms / 1000;
	if (promise->rounds > 0)
		add_number(d, "--recovery", so_far->schedule.recovery_s + promise->rounds * round_s);
	if (count > NODES_LISTED || so_far->latency.mean_ms > LATENCY_LISTED_MS)
		add_number(d, "--liveness", SWARM_LIVENESS_S * (1 + round_s + (double)count / NODES_LISTED));
}

/* Draws the number of operations and the time for them, so that a high rate does not make a run long. */
static void
draw_short_length(struct drawing *d)
{
	static const int operations[] = {30, 60, 100, 200, 300}, seconds[] = {2, 3, 5, 10, 20};
	int count = operations[draw(d, "operations", 5)], time = seconds[draw(d, "--time-limit", 5)];

	shell_words_add_flag(&d->words, "--rate", arena_printf(d->words.arena, "%d", count / time));
	add_number(d, "--time-limit", d->faults == 0 ? MAX(time, FAULTLESS_S) : time);
	add_number(d, "--message-budget", SWARM_MESSAGE_BUDGET);
}

static void
draw_style_length(struct drawing *d)
{
	const struct style *style = d->style;
	double rate = draw_one(d, "--rate", style->rates);

	add_fraction(d, "--rate", rate / d->time_scale);
	add_number(d, "--time-limit", d->time_scale * MIN(style->seconds, (int)(style->operations / rate)));
	add_fraction(d, "--nemesis-interval", d->time_scale * draw_one(d, "--nemesis-interval", style->intervals));
	add_number(d, "--message-budget", style->messages);
}

static void
append_name(struct buffer *list, const char *name)
{
	buffer_printf(list, "%s%s", list->length > 0 ? "," : "", name);
}

/* Returns the faults that the user allows, or else those that the node withstands. */
static unsigned
tolerated_faults(const struct options *o)
{
	unsigned kinds = o->test.nemesis.faults;

	for (int i = 0; o->test.nemesis.faults == 0 && i < FAULT_KINDS; i++)
		if (promise_includes(promise_of(o), faults[i].name))
			kinds |= FAULT_BIT(i);
	return kinds;
}

/* The same without those that are drawn apart, so that naming them changes nothing else about a seed. */
static unsigned
allowed_faults(const struct options *o)
{
	return tolerated_faults(o) & ~FAULTS_EXTENDING;
}

/* Draws those. A user who has named only such faults gets some in every run. */
static unsigned
draw_extending_faults(const struct drawing *d, const struct options *o)
{
	const unsigned allowed = tolerated_faults(o) & FAULTS_EXTENDING;
	const bool is_chosen = o->test.nemesis.faults != 0;
	unsigned kinds = 0;

	for (int i = 0; i < FAULT_KINDS; i++)
		if ((allowed & FAULT_BIT(i)) != 0 && draw(d, faults[i].name, 8) < (is_chosen ? 6 : 3))
			kinds |= FAULT_BIT(i);
	return kinds == 0 && is_chosen && allowed_faults(o) == 0 ? allowed : kinds;
}

/*
 * Draws a quarter, half or three quarters of the allowed faults. A style that names its faults gets few others, which
 * would be in its way; wrong clocks are not. Lies are the point of a node that withstands them, so they come in half of
 * all runs at least. Such a style, and --core, need a fault that takes nodes out. Only a short run may have no fault at
 * all, and only if the user has asked for none.
 */
static unsigned
draw_faults(const struct drawing *d, const struct options *o)
{
	static const uint64_t least_eighths[FAULT_KINDS] = {[FAULT_CLOCK] = 3, [FAULT_LIE] = 4};
	uint64_t eighths = d->style->faults != 0 ? 1 : 2 * (1 + draw(d, "density", 3));
	unsigned allowed = allowed_faults(o), kinds = d->style->faults;

	for (int i = 0; i < FAULT_KINDS; i++)
		if (draw(d, faults[i].name, 8) < MAX(eighths, least_eighths[i]))
			kinds |= FAULT_BIT(i);
	if (d->style == &style_of_quiet && promise_of(o)->always)
		kinds &= RUNNING_FAULTS;
	if (o->test.nemesis.liars > 0)
		kinds |= FAULT_BIT(FAULT_LIE);
	if ((d->style->faults != 0 || o->test.nemesis.core.size != CORE_ALL) && (kinds & allowed & CORE_FAULTS) == 0)
		kinds |= CORE_FAULTS;
	if (o->test.nemesis.core.survives != 0 && lasting_allowed(o->test.nemesis.core, kinds & allowed) == 0)
		kinds |= CORE_FAULTS;
	if ((kinds & allowed) == 0 && (o->test.nemesis.faults != 0 || !is_short(d->style)))
		return allowed;
	return kinds & allowed;
}

static void
add_faults(struct drawing *d)
{
	struct buffer list = {0};

	for (int i = 0; i < FAULT_KINDS; i++)
		if ((d->faults & FAULT_BIT(i)) != 0)
			append_name(&list, faults[i].name);
	if (list.length > 0)
		shell_words_add_flag(&d->words, "--nemesis", buffer_string(&list));
	buffer_free(&list);
}

/* Some short runs keep Maelstrom's clients. The others get new values, an audit, and most other patterns. */
static void
draw_client_patterns(struct drawing *d)
{
	struct buffer list = {0};

	if (is_short(d->style) && draw(d, "plain", 3) == 0)
		return;
	append_name(
	    &list, client_pattern_names[draw(d, "values", 2) == 0 ? CLIENT_PATTERN_UNIQUE : CLIENT_PATTERN_CHAIN]);
	append_name(&list, client_pattern_names[CLIENT_PATTERN_AUDIT]);
	for (int pattern = CLIENT_PATTERN_RECALL; pattern <= CLIENT_PATTERN_BURSTS; pattern++)
		if (draw(d, client_pattern_names[pattern], 4) >= (pattern == CLIENT_PATTERN_BURSTS ? 2 : 1))
			append_name(&list, client_pattern_names[pattern]);
	shell_words_add_flag(&d->words, "--clients", buffer_string(&list));
	buffer_free(&list);
}

/* Draws half of the kinds of partitions, or all if that gives none. */
static void
draw_partitions(struct drawing *d)
{
	struct buffer list = {0}, all = {0};

	for (int i = 0; i < PARTITION_KINDS; i++) {
		const char *name = partition_name((enum partition_kind)i);

		append_name(&all, name);
		if (draw(d, name, 2) == 0)
			append_name(&list, name);
	}
	shell_words_add_flag(&d->words, "--partitions", buffer_string(list.length > 0 ? &list : &all));
	buffer_free(&list);
	buffer_free(&all);
}

/* ---- the node's arguments ---------------------------------------------------------------- */

/* Returns whether the run has the fault of this name; NULL is none. */
static bool
has_fault(const struct options *o, const char *name)
{
	return (o->test.nemesis.faults & fault_bit(name)) != 0;
}

/* The names have commas between them, and may be NULL. */
static bool
has_any_fault(const struct drawing *d, const struct options *o, const char *names)
{
	for (; names != NULL && *names != '\0'; names += *names == ',') {
		const char *name = arena_copy(d->words.arena, names, strcspn(names, ","));

		if (has_fault(o, name))
			return true;
		names += strlen(name);
	}
	return false;
}

/* The user's arguments and models override drawn ones, and must not be mixed with those of another promise. */
static bool
chooses_promise(const struct options *o)
{
	return o->test.cluster.node.args[0] != NULL || flag_is_among("consistency-models", o->given, 1 << COMMAND_SIM);
}

/* Draws a set of the node's arguments. It is left out if its promises do not hold under one of the faults. */
static struct node_variant
draw_variant(const struct drawing *d, const struct options *o, const struct options *so_far)
{
	const struct node_about *promise = promise_of(o);
	struct node_variant variant = {0};
	uint64_t count = 0;

	while (count < NODE_VARIANTS_MAX && promise->variants[count].args != NULL)
		count++;
	if (count > 0)
		variant = promise->variants[draw(d, "variant", count)];
	if (has_any_fault(d, so_far, variant.unless) || (variant.model != NULL && chooses_promise(o)))
		return (struct node_variant){0};
	return variant;
}

/* Two nodes would leave one survivor, which has nobody to agree with. */
static bool
can_check_survivors(const struct drawing *d, const struct options *o, const struct test_options *so_far)
{
	const char *survives = promise_of(o)->survives, *with = promise_of(o)->survives_with;
	struct core_promise promise;

	if (survives == NULL || so_far->cluster.node_count < 3 || (d->faults & FAULT_BIT(FAULT_LIE)) != 0)
		return false;
	if (is_given(o, "--core") ||
	    (with != NULL && is_given(o, arena_copy(d->words.arena, with, strcspn(with, " =")))))
		return false;
	return lasting_parse(&promise, survives, d->words.arena) == NULL &&
	       lasting_possible(promise, d->faults, so_far->cluster.node_count, 0) != 0;
}

/*
 * The promise of a node says nothing of the arguments that the user gives it. A way around a cut link takes two
 * messages, so the latency must leave room for that.
 */
static void
draw_core(struct drawing *d, const struct options *o, const struct test_options *so_far, struct node_variant variant)
{
	const struct node_reach reach = promise_reach(promise_of(o));
	const char *core = variant.core != NULL ? variant.core : promise_of(o)->core;
	int room_ms = so_far->latency.dist == LATENCY_CONSTANT ? reach.latency_ms : reach.random_ms;

	if (o->test.cluster.node.args[0] != NULL || 2 * so_far->latency.mean_ms > room_ms ||
	    (d->faults & CORE_FAULTS) == 0 || so_far->schedule.liveness_s <= 0)
		return;
	if (core != NULL && draw(d, "--core", CORE_EVERY) == 0) {
		shell_words_add_flag(&d->words, "--core", core);
	} else if (variant.core == NULL && can_check_survivors(d, o, so_far) &&
		   draw(d, "survivors", SURVIVORS_EVERY) == 0) {
		shell_words_add_flag(&d->words, "--core", promise_of(o)->survives);
		shell_words_add_all(&d->words, promise_of(o)->survives_with);
	}
}

/* Like draw_core(), but every run that can hold the node to its promise does. */
static void
add_availability(struct drawing *d, const struct options *o)
{
	if (promise_of(o)->always && o->test.cluster.node.args[0] == NULL && (d->faults & ~RUNNING_FAULTS) == 0)
		shell_words_add_flag(&d->words, "--availability", "total");
}

/* Nodes that may be restarted get a disk. The others keep their memory, so half of their runs have none. */
static void
draw_disk(struct drawing *d, const struct options *so_far)
{
	bool restarts = has_fault(so_far, "kill") || has_fault(so_far, "disk");

	if (restarts || draw(d, "data-dir", 2) == 0)
		shell_words_add_flag(&d->words, "--data-dir", "swarm");
}

/* In a large, slow cluster a small window lets so little through that clients give up. */
static void
draw_limits(struct drawing *d, const struct test_options *so_far)
{
	if (so_far->latency.mean_ms * so_far->cluster.node_count <= SMALL_LIMITS_PATH_MS && draw(d, "small", 3) > 0)
		add_number(d, "--small-limits", (double)(1 + draw(d, "--small-limits", 9999)));
}

/*
 * Returns a limit for the state that a run soon reaches, or mostly 0 for none. Such a run has no --liveness: a node
 * that is full refuses writes for good. So it must be a long one, or faults might leave nothing to judge. It must have
 * no fault-free period either, in which checkers ask for progress. The tactic `crash` leaves such periods.
 */
static int
draw_state_bytes(const struct drawing *d, const struct options *o)
{
	static const int limits[] = {300, 1000, 3000};

	if (promise_of(o) == &promise_unlisted || is_short(d->style) || is_given(o, "--liveness") ||
	    is_given(o, "--core"))
		return 0;
	if (d->style->tactic == TACTIC_CRASH || draw(d, "full", FULL_EVERY) > 0)
		return 0;
	return limits[draw(d, "--state-bytes", sizeof(limits) / sizeof(limits[0]))];
}

/* ---- the command line ------------------------------------------------------------------------ */

/* Parses the line. It lacks the flags that do not define a run, so these options come from the user's. */
static bool
parse(struct swarm *swarm, struct drawing *d, const struct options *o, struct buffer *text)
{
	d->words.items[d->words.count] = NULL;
	if (options_parse(&swarm->options, COMMAND_SIM, d->words.count, d->words.items, text) != PARSE_OK)
		return false;
	swarm->options.test.seed = swarm->options.last_seed = d->seed;
	swarm->options.test.cluster.node.program = o->test.cluster.node.program;
	swarm->options.test.is_short = true;
	swarm->options.test.store = o->test.store;
	swarm->options.test.quiet = o->test.quiet;
	return true;
}

/* Returns the size that has been drawn so far if the user's range has it, and otherwise any size of that range. */
static int64_t
size_in_range(const struct drawing *d, const struct options *o)
{
	int64_t size = 0;

	for (int i = 0; i + 1 < d->words.count; i++)
		if (strcmp(d->words.items[i], "--node-count") == 0)
			size = strtol(d->words.items[i + 1], NULL, 10);
	if (size >= o->least_nodes && size <= o->most_nodes &&
	    (o->most_nodes <= NODES_LISTED || draw(d, "any size", ANY_SIZE_EVERY) > 0))
		return size;
	return o->least_nodes + (int64_t)draw(d, "size", (uint64_t)(o->most_nodes - o->least_nodes + 1));
}

/* Appends the user's flags, which override the ones before them. Their faults and sizes say what to draw from. */
static void
add_given(struct drawing *d, const struct options *o)
{
	const int64_t size = o->most_nodes != 0 ? size_in_range(d, o) : 0;

	for (const char *const *word = o->given; *word != NULL; word++)
		shell_words_add(&d->words, *word);
	if (size != 0)
		add_number(d, "--node-count", (double)size);
	add_faults(d);
}

static bool
draw_quiet(const struct drawing *d, const struct options *o)
{
	if (promise_of(o)->always || o->test.check.availability != AVAILABILITY_ANY)
		return draw(d, "quiet", QUIET_ALWAYS_EVERY) == 0;
	return promise_of(o) != &promise_unlisted && draw(d, "quiet", QUIET_EVERY) == 0;
}

static bool
can_attack_leaders(const struct options *o, const struct style *style)
{
	return o->test.workload->faults.has_leaders && (style->needs & ~allowed_faults(o)) == 0;
}

/*
 * The adversary needs faults, and cannot follow any number of nodes. A checker that waits until faults have lasted
 * sees little under it, so such a workload gets it half as often.
 */
static const struct style *
draw_style(const struct drawing *d, const struct options *o)
{
	bool adversary =
	    !is_given(o, "--adversary") && allowed_faults(o) != 0 && o->test.cluster.node_count <= NODE_SET_MAX;

	if (o->test.nemesis.adversary != TACTIC_NONE)
		return style_for(o->test.nemesis.adversary);
	if (server_is_traced(&o->test.cluster.node) && draw(d, "locks", LOCKS_EVERY) == 0 && !is_given(o, "--races"))
		return &style_of_locks;
	if (draw_quiet(d, o))
		return &style_of_quiet;
	if (o->test.workload->faults.long_kills && can_attack_leaders(o, &style_of_outages) &&
	    draw(d, "outages", OUTAGES_EVERY) == 0)
		return &style_of_outages;
	if (o->test.workload->faults.long_kills && draw(d, "lasting", 2) != 0)
		adversary = false;
	if (adversary && can_attack_leaders(o, style_for(TACTIC_COMEBACK)) && draw(d, "comeback", COMEBACK_EVERY) == 0)
		return style_for(TACTIC_COMEBACK);
	return style_of(d->seed, adversary ? allowed_faults(o) : 0);
}

static void
draw_short(struct drawing *d, const struct options *o, const struct node_about *promise)
{
	draw_short_length(d);
	draw_beyond(d, "--latency", SLOW_EVERY, LATENCY_LISTED_MS, promise_reach(promise).latency_ms);
	if (o->test.workload->faults.long_kills) /* its checker waits until faults have lasted */
		draw_beyond(d, "--nemesis-interval", LASTING_EVERY, LONG_KILL_S / 2, LONG_KILL_S);
	if (!are_named(o))
		draw_beyond(d, "--node-count", LARGE_EVERY, NODES_LISTED, promise_reach(promise).nodes);
}

static void
draw_flags(struct drawing *d, const struct options *o, const struct node_about *promise)
{
	add_number(d, "--liveness", SWARM_LIVENESS_S);
	shell_words_add_flag(&d->words, "--adversary", tactic_names[d->style->tactic]);
	draw_dimensions(d, o, dimensions, DIMENSIONS);
	if (server_is_traced(&o->test.cluster.node))
		draw_dimensions(d, o, &races, 1);
	draw_partitions(d);
	draw_dimensions(d, o, d->style->settings, STYLE_SETTINGS);
	if (is_short(d->style))
		draw_short(d, o, promise);
	else
		draw_style_length(d);
	if (o->test.nemesis.liars > 0 && !are_named(o))
		shell_words_add_flag(
		    &d->words, "--node-count", arena_printf(d->words.arena, "%d", 3 * (int)o->test.nemesis.liars + 1));
	draw_client_patterns(d);
	shell_words_add_all(&d->words, o->test.workload->flags.swarm);
	if (d->style == &style_of_quiet || d->style == &style_of_outages)
		draw_style_length(d); /* again, whatever the workload prefers */
	if (d->style == &style_of_quiet)
		draw_beyond(d, "--latency", 1, LATENCY_LISTED_MS, promise_reach(promise).latency_ms);
}

/* The node's arguments and the flags of its promise depend on the faults, so a line without them is parsed first. */
static bool
draw_all(struct swarm *swarm, const struct options *o, uint64_t seed, struct buffer *text)
{
	const struct node_about *promise = promise_of(o);
	struct drawing d = {.words.arena = &swarm->arena, .seed = seed};
	struct node_variant variant;
	const char *why;
	int state_bytes, drawn;

	d.style = draw_style(&d, o);
	d.faults = draw_faults(&d, o);
	d.time_scale = o->time_scale > 1 && draw(&d, "brisk", BRISK_EVERY) > 0 ? o->time_scale : 1;
	state_bytes = draw_state_bytes(&d, o);
	draw_flags(&d, o, promise);
	d.faults |= draw_extending_faults(&d, o);
	drawn = d.words.count;
	add_given(&d, o);
	if (!parse(swarm, &d, o, text))
		return false;
	d.words.count = drawn;
	if (workload_refusal(&swarm->arena, &swarm->options.test) != NULL) /* some need two workers for each node */
		shell_words_add_flag(&d.words, "--concurrency", "2n");
	if (has_fault(&swarm->options, "lie") && swarm->options.test.cluster.node_count < 4 && !are_named(o))
		shell_words_add_flag(&d.words, "--node-count", "4"); /* among fewer nobody lies */
	fit_nodes(&d, o, swarm->options.test.cluster.node_count);
	fit_latency(&d, promise, &swarm->options.test);
	promise_add_checks(&d.words, promise, swarm->options.test.nemesis.faults);
	shell_words_add_all(&d.words, promise->swarm);
	variant = draw_variant(&d, o, &swarm->options);
	if (variant.model != NULL)
		shell_words_add_flag(&d.words, "--consistency-models", variant.model);
	if (state_bytes > 0) {
		add_number(&d, "--liveness", 0);
	} else {
		draw_core(&d, o, &swarm->options.test, variant);
		add_availability(&d, o);
	}
	add_given(&d, o);
	shell_words_add(&d.words, "--");
	if (o->test.cluster.node.simulator == NULL || promise != &promise_unlisted) {
		if (promise == &promise_unlisted || promise_in_program(node_of(o))->durable_sibling == NULL)
			draw_disk(&d, &swarm->options);
		draw_limits(&d, &swarm->options.test);
	}
	if (state_bytes > 0)
		add_number(&d, "--state-bytes", state_bytes);
	shell_words_add_all(&d.words, variant.args);
	shell_words_add_list(&d.words, o->test.cluster.node.args);
	options_free(&swarm->options);
	if (!parse(swarm, &d, o, text))
		return false;
	why = workload_refusal(&swarm->arena, &swarm->options.test);
	if (why != NULL)
		buffer_append_string(text, why);
	return why == NULL;
}

bool
swarm_draw(struct swarm *swarm, const struct options *o, uint64_t seed)
{
	struct buffer text = {0};
	bool drawn;

	*swarm = (struct swarm){0};
	drawn = draw_all(swarm, o, seed, &text);
	if (!drawn)
		fprintf(stderr, "eddy: %s\n", buffer_string(&text));
	buffer_free(&text);
	return drawn;
}

/* Three nodes show how a majority goes on without one of them. The seed is always the same, and so is the result. */
int
swarm_time_scale(const struct options *o)
{
	struct swarm trial = {0};
	struct drawing d = {.words.arena = &trial.arena, .seed = 1};
	struct buffer text = {0};
	int time_scale = 1;

	if (!are_named(o))
		shell_words_add_flag(&d.words, "--node-count", "3");
	shell_words_add_all(&d.words, o->test.workload->flags.swarm);
	add_given(&d, o);
	shell_words_add_all(&d.words, TIME_SCALE_TRIAL_FLAGS " --");
	shell_words_add_list(&d.words, o->test.cluster.node.args);
	if (parse(&trial, &d, o, &text))
		time_scale = time_scale_measure(&trial.options.test);
	buffer_free(&text);
	swarm_free(&trial);
	return time_scale;
}

void
swarm_explain(const struct options *o)
{
	struct buffer others = {0};

	if (o->test.quiet || o->test.nemesis.faults != 0 || promise_of(o) != &promise_unlisted)
		return;
	for (int i = 0; i < FAULT_KINDS; i++)
		if (i != FAULT_LIE && i != FAULT_LAG && (FAULT_BIT(i) & FAULTS_EXTENDING) == 0 &&
		    !promise_includes(&promise_unlisted, faults[i].name))
			append_name(&others, faults[i].name);
	fprintf(stderr,
	    "eddy: %s does not say which faults it tolerates, so the swarm injects only partitions. To add other "
	    "faults: --nemesis partition,%s\n",
	    o->test.program_name, buffer_string(&others));
	buffer_free(&others);
}

void
swarm_print(const struct swarm *swarm)
{
	struct buffer line = {0};

	options_command(&swarm->options, swarm->options.test.seed, &line);
	printf("drawn: %s\n", buffer_string(&line));
	buffer_free(&line);
}

void
swarm_free(struct swarm *swarm)
{
	options_free(&swarm->options);
	arena_free(&swarm->arena);
}
