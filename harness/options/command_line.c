/* Writes the command line of a simulation from its options. Flags with their default values are left out. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "harness/os/os.h"
#include "harness/outside/outside.h"
#include "harness/run/fault.h"
#include "harness/run/workload.h"
#include "harness/shell/shell_words.h"
#include "harness/vtime/vtime.h"
#include "options.h"
#include "start_date.h"

/* ---- words ------------------------------------------------------------------------ */

static void
put_text(struct buffer *line, const char *flag, const char *value)
{
	buffer_printf(line, " --%s ", flag);
	shell_words_quote(line, value);
}

static void
put_list(struct buffer *line, const char *flag, const char *const *items)
{
	struct buffer list = {0};

	for (size_t i = 0; items[i] != NULL; i++)
		buffer_printf(&list, "%s%s", i > 0 ? "," : "", items[i]);
	put_text(line, flag, buffer_string(&list));
	buffer_free(&list);
}

/* Writes a number with as few digits as give it back exactly, but at least six: 20, not 2e+01. */
static void
put_number(struct buffer *line, const char *flag, double value, double initial)
{
	char text[40];

	if (fabs(value - initial) <= 0)
		return;
	for (int digits = 6; digits <= 17; digits++) {
		snprintf(text, sizeof(text), "%.*g", digits, value);
		if (fabs(strtod(text, NULL) - value) <= 0)
			break;
	}
	put_text(line, flag, text);
}

static void
put_integer(struct buffer *line, const char *flag, int64_t value, int64_t initial)
{
	if (value != initial)
		buffer_printf(line, " --%s %" PRId64, flag, value);
}

/* ---- the line ------------------------------------------------------------------------ */

/* Returns whether the nodes have the names that --node-count gives them. */
static bool
are_counted(const struct options *o)
{
	char name[16];

	for (int i = 0; i < o->test.cluster.node_count; i++) {
		snprintf(name, sizeof(name), "n%d", i);
		if (strcmp(o->test.cluster.nodes[i], name) != 0)
			return false;
	}
	return true;
}

static void
put_faults(const struct options *o, struct buffer *line)
{
	const char *names[FAULT_KINDS + 1] = {NULL}, *kinds[PARTITION_KINDS + 1] = {NULL};
	int count = 0;

	for (int i = 0; i < FAULT_KINDS; i++)
		if ((o->test.nemesis.faults & FAULT_BIT(i)) != 0)
			names[count++] = faults[i].name;
	if (count > 0)
		put_list(line, "nemesis", names);
	count = 0;
	for (int i = 0; i < PARTITION_KINDS; i++)
		if ((o->test.nemesis.partitions & PARTITION_BIT(i)) != 0)
			kinds[count++] = partition_name((enum partition_kind)i);
	if (count > 0 && o->test.nemesis.partitions != PARTITIONS_USUAL)
		put_list(line, "partitions", kinds);
	put_integer(line, "liars", o->test.nemesis.liars, 0);
	if (o->test.nemesis.adversary != TACTIC_NONE)
		put_text(line, "adversary", tactic_names[o->test.nemesis.adversary]);
}

static void
put_habits(const struct options *o, struct buffer *line)
{
	const char *names[HABITS + 1] = {NULL};
	int count = 0;

	for (int i = 0; i < HABITS; i++)
		if ((o->test.schedule.habits & HABIT_BIT(i)) != 0)
			names[count++] = habit_names[i];
	if (count > 0)
		put_list(line, "clients", names);
}

static void
put_writeback(const struct options *o, struct buffer *line)
{
	const int64_t seconds = o->test.cluster.node.writeback_s;

	if (seconds == WRITEBACK_NEVER)
		put_text(line, "writeback", "never");
	else
		put_integer(line, "writeback", seconds, o->writeback_given ? -1 : WRITEBACK_S);
}

static void
put_program(const struct options *o, struct buffer *line)
{
	const struct node_options *node = &o->test.cluster.node;

	if (node->simulator == NULL) {
		put_text(line, "node", o->test.program_name);
		return;
	}
	put_text(line, "bin", options_bin(o));
	if (o->race_detector)
		buffer_append_string(line, " --race-detector");
	if (node->cooperative)
		buffer_append_string(line, " --cooperative");
	if (node->node_files != NULL)
		put_text(line, "node-files", node->node_files);
	if (node->no_files)
		buffer_append_string(line, " --no-files");
	for (const char *const *variable = node->env; variable != NULL && *variable != NULL; variable++)
		put_text(line, "env", *variable);
	if (node->races != RACES_NONE)
		put_text(line, "races", race_points_name(node->races));
	if (node->keep_unsynced)
		buffer_append_string(line, " --keep-unsynced");
	if (test_has_power_failures(&o->test))
		put_writeback(o, line);
	put_number(line, "turn-limit", node->turn_limit_s, VTIME_TURN_LIMIT_S);
}

/* The default for a user's program changes from day to day, so its date is always written. */
static void
put_date(const struct options *o, struct buffer *line)
{
	const int64_t epoch_ms = server_epoch_ms(&o->test.cluster.node);

	if (options_has_own_program(o) || epoch_ms != SERVER_EPOCH_MS)
		put_text(line, "date", start_date_text(epoch_ms / 1000).text);
}

static void
put_world(const struct options *o, struct buffer *line)
{
	if (are_counted(o))
		buffer_printf(line, " --node-count %d", o->test.cluster.node_count);
	else
		put_list(line, "nodes", o->test.cluster.nodes);
	put_integer(line, "concurrency", o->test.concurrency, o->test.cluster.node_count);
	put_number(line, "rate", o->test.schedule.rate, 5);
	put_integer(line, "time-limit", o->test.schedule.time_limit_s, 60);
	put_number(line, "init-timeout", o->test.cluster.init_timeout_s, 0);
	put_number(line, "recovery", o->test.schedule.recovery_s, 10);
	put_number(line, "liveness", o->test.schedule.liveness_s, 0);
	if (o->test.nemesis.core.size != CORE_ALL && (o->swarm || test_has_core(&o->test)))
		buffer_printf(line, " --core %s%s", core_size_names[o->test.nemesis.core.size],
		    o->test.nemesis.core.clean ? ",clean" : "");
	put_integer(line, "latency", o->test.latency.mean_ms, 0);
	if (o->test.latency.dist != LATENCY_CONSTANT)
		put_text(line, "latency-dist", latency_dist_name(o->test.latency.dist));
	put_integer(line, "transit", o->test.transit_us, o->transit_given ? -1 : NET_TRANSIT_US);
	if (o->test.ordered_links)
		buffer_append_string(line, " --ordered-links");
	put_habits(o, line);
	put_faults(o, line);
	put_number(line, "nemesis-interval", o->test.nemesis.interval_s, 10);
	if (o->test.topology != TOPOLOGY_GRID)
		put_text(line, "topology", topology_name(o->test.topology));
	if (o->test.as_maelstrom)
		buffer_append_string(line, " --as-maelstrom");
	if (o->test.cluster.strict_start)
		buffer_append_string(line, " --strict-start");
	if (o->test.cluster.fresh_reads)
		buffer_append_string(line, " --fresh-reads");
}

static void
put_checks(const struct options *o, struct buffer *line)
{
	const char *const *models = o->test.check.consistency_models;

	if (o->test.check.availability == AVAILABILITY_TOTAL)
		put_text(line, "availability", "total");
	else if (o->test.check.availability == AVAILABILITY_FRACTION)
		put_number(line, "availability", o->test.check.availability_fraction, -1);
	if (models != NULL && models[0] != NULL && (models[1] != NULL || strcmp(models[0], "strict-serializable") != 0))
		put_list(line, "consistency-models", models);
	if (o->test.check.strict)
		buffer_append_string(line, " --strict");
	if (o->test.check.sequential_keys)
		buffer_append_string(line, " --sequential-keys");
	if (o->test.check.linearizable_keys)
		buffer_append_string(line, " --linearizable-keys");
	put_integer(line, "ordered-ids", o->test.check.ordered_ids_ms, 0);
	put_integer(line, "search-budget", o->test.check.search_budget, 0);
	put_integer(line, "key-count", o->test.key_count, 0);
	put_integer(line, "live-keys", o->test.live_keys, 0);
	put_integer(line, "max-txn-length", o->test.max_txn_length, 4);
	put_integer(line, "max-writes-per-key", o->test.max_writes_per_key, 16);
	put_integer(line, "message-budget", (int64_t)o->test.schedule.message_budget, 0);
	put_integer(line, "message-limit", (int64_t)o->test.schedule.message_limit, 0);
}

/* A swarm needs only the flags that were given: the seed draws the others again. */
static void
put_swarm(const struct options *o, uint64_t seed, struct buffer *line)
{
	buffer_append_string(line, "sim");
	shell_words_quote_all(line, o->given);
	buffer_printf(line, " --swarm --seed %" PRIu64, seed);
}

static void
put_all(const struct options *o, uint64_t seed, struct buffer *line)
{
	const struct workload *workload = o->test.workload;

	buffer_append_string(line, "sim -w ");
	shell_words_quote(line, workload->folder != NULL ? workload->folder : workload->name);
	put_number(line, "workload-limit", o->workload_limit_s, OUTSIDE_LIMIT_S);
	put_program(o, line);
	buffer_printf(line, " --seed %" PRIu64, seed);
	put_date(o, line);
	put_world(o, line);
	put_checks(o, line);
}

void
options_replay(const struct options *o, uint64_t seed, struct buffer *line)
{
	(o->swarm ? put_swarm : put_all)(o, seed, line);
	if (o->test.transcript)
		buffer_append_string(line, " --transcript");
	if (o->test.cluster.node.args != NULL && o->test.cluster.node.args[0] != NULL)
		buffer_append_string(line, " --");
	shell_words_quote_all(line, (const char *const *)o->test.cluster.node.args);
}

void
options_command(const struct options *o, uint64_t seed, struct buffer *line)
{
	shell_words_quote(line, os_arguments[0]);
	buffer_append_char(line, ' ');
	options_replay(o, seed, line);
}
