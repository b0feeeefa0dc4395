/*
 * Finds out which challenges a program is for, by trying a second of each workload. A wrong program must not pass for
 * one that is meant for something else. So where a program goes wrong, eddy compares that with a control: a workload
 * that belongs to no challenge.
 */
#include <ctype.h>
#include <stdio.h>

#include "harness/explain/finding.h"
#include "harness/explain/traceback.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/os/file_read.h"
#include "harness/run/store/store.h"
#include "harness/shell/variables.h"
#include "harness/value/history_reader.h"
#include "launcher.h"
#include "marking.h"

constexpr size_t LOG_TAIL_BYTES = 65536;
constexpr int ERROR_MAX = 300; /* bytes that are quoted */

/* The best reply to the operation that marks a workload. */
enum reply { REPLY_NONE, REPLY_MALFORMED, REPLY_WELL_FORMED };

struct probe {
	const struct challenge *challenge; /* the first chosen one of its workload */
	struct glomers_run run;
	enum reply reply;
	const char *error; /* that the program printed before it crashed, or "" */
};

struct probing {
	struct marking *m;
	const char *not_simulated;
	struct probe probes[GLOMERS_CHALLENGES_MAX], control;
	int count;
	bool answers_any; /* a probe has got a well-formed reply */
};

/* ---- one workload -------------------------------------------------------------------------- */

static enum reply
best_reply(struct arena *arena, const struct glomers_run *run)
{
	enum reply best = REPLY_NONE;
	struct history history = {};
	struct buffer ignored = {};
	char f[32] = ""; /* empty: any operation */

	sscanf(run->test->figures[0].name, "by-f.%31[^.]", f);
	history_load(&history, folder_path(arena, run->folder, "latest/history.edn"), &ignored);
	for (size_t i = 0; i < history.count && best != REPLY_WELL_FORMED; i++) {
		const struct op *op = &history.ops[i];

		if (*f != '\0' && strcmp(op->f, f) != 0)
			continue;
		if (op->type == OP_OK)
			best = REPLY_WELL_FORMED;
		else if (value_is_keyword(
			     value_get(value_get(op->exception, "data"), "type"), "malformed-rpc-response"))
			best = REPLY_MALFORMED;
	}
	history_free(&history);
	buffer_free(&ignored);
	return best;
}

/* Returns the line that names the error on the stderr of a node that has crashed, or else its last line. */
static const char *
error_of(struct arena *arena, const struct glomers_run *run)
{
	const char *node = evidence_text(run->record.crash, "node"), *line;
	struct buffer log = {};
	struct traceback traceback;

	if (*node == '\0')
		return "";
	file_read_end(&log, arena_printf(arena, "%s/latest/node-logs/%s.log", run->folder, node), LOG_TAIL_BYTES);
	traceback = traceback_find(arena, words_take(arena, &log));
	if (traceback.lines == NULL)
		return "";
	line = strrchr(traceback.lines, '\n') != NULL ? strrchr(traceback.lines, '\n') : traceback.lines;
	line = variables_hide(arena, traceback.headline != NULL ? traceback.headline : line);
	return arena_printf(arena, "%.*s", ERROR_MAX, line + strspn(line, " \t\n"));
}

static struct probe
try_workload(struct probing *p, const struct challenge *c, const struct test_case *test)
{
	const char *kind = arena_printf(
	    p->m->arena, "probe%s%s", test == c->probe ? "" : "-control", p->not_simulated != NULL ? "-real" : "");
	struct probe probe = {.challenge = c};

	marking_lock(p->m, c);
	probe.run = glomers_run_once(p->m->entrant, test, p->not_simulated == NULL ? "--minimise=false" : NULL,
	    marking_folder(p->m, c, kind, 0), p->not_simulated);
	probe.reply = best_reply(p->m->arena, &probe.run);
	probe.error = error_of(p->m->arena, &probe.run);
	p->answers_any |= test == c->probe && probe.reply == REPLY_WELL_FORMED;
	return probe;
}

static const struct probe *
control(struct probing *p)
{
	if (p->control.challenge == NULL)
		p->control = try_workload(p, p->probes[0].challenge, p->m->glomers->control);
	return &p->control;
}

/* ---- what the probes mean ------------------------------------------------------------------- */

const char *
marking_finding(const struct marking *m, const struct glomers_run *run, const char *otherwise)
{
	const char *title = submission_screen_title(m->entrant->submission, run->folder);

	if (record_crash_is(&run->record, "not-started"))
		return evidence_text(run->record.crash, "how");
	return title != NULL && !glomers_has_too_many_messages(&run->record) ? title : otherwise;
}

static struct glomers_doubt
doubt_about(const struct probing *p, const struct probe *probe, enum glomers_doubt_kind kind)
{
	const struct record *record = &probe->run.record;
	const char *how = evidence_text(record->crash, "how");
	const char *finding = marking_finding(p->m, &probe->run, *how != '\0' ? how : "its simulation has no result");

	if (*probe->error != '\0' && strstr(finding, probe->error) == NULL)
		finding = arena_printf(p->m->arena, "%s: %s", finding, probe->error);
	return (struct glomers_doubt){.kind = kind, .finding = finding, .challenge = probe->challenge};
}

static bool
has_no_operation(const struct probe *probe)
{
	return probe->run.record.results == NULL && evidence_number(probe->run.record.crash, "operations") == 0;
}

/* A jar without a main class is a library. */
static bool
simply_exits(const struct probe *probe)
{
	const struct value *status = evidence_field(probe->run.record.crash, "status");

	return (status != NULL && status->integer == 0) || launcher_found_no_main(probe->run.record.output);
}

/* A program that replies to anything at all, as many solutions of echo do, is not meant for every challenge. */
static bool
knows(struct probing *p, const struct probe *probe)
{
	if (probe->reply != REPLY_MALFORMED)
		return probe->reply == REPLY_WELL_FORMED;
	return !p->answers_any || control(p)->reply == REPLY_NONE;
}

/* Returns an error without its numbers, such as the time of a log, and without all from its first quotation on. */
static const char *
error_kind(struct arena *arena, const char *error)
{
	struct buffer kind = {};

	for (; *error != '\0' && strchr("'\"`{[", *error) == NULL; error++)
		if (!isdigit((unsigned char)*error))
			buffer_append_char(&kind, *error);
	return words_take(arena, &kind);
}

/* Many programs end at any request that they do not know. Their error then differs only in what it quotes. */
static bool
ends_as_in_control(struct probing *p, const struct probe *probe)
{
	const struct probe *other = control(p);

	return record_crash_is(&other->run.record, "by-itself") &&
	       evidence_number(other->run.record.crash, "status") ==
		   evidence_number(probe->run.record.crash, "status") &&
	       strcmp(error_kind(p->m->arena, probe->error), error_kind(p->m->arena, other->error)) == 0;
}

/* To refuse a request with error 10 is no violation. */
static bool
breaks_protocol(const struct record *record)
{
	for (size_t i = 0; i < record->findings.count; i++)
		if (record->findings.items[i].is_violation && record_warns_of(&record->findings.items[i]))
			return true;
	return false;
}

/* Returns the first sign that the program is meant for a workload that it does not answer. */
static struct glomers_doubt
find_doubt(struct probing *p, bool knows_any)
{
	const struct probe *weak = NULL;

	for (const struct probe *probe = p->probes; probe < p->probes + p->count; probe++) {
		const struct record *record = &probe->run.record;
		const bool has_ended = record_crash_is(record, "by-itself");

		if (knows(p, probe))
			continue;
		if (record_crash_is(record, STORE_UNDECIDED) && !knows_any)
			return doubt_about(p, probe, DOUBT_ANY_CHALLENGE);
		if ((has_ended && !ends_as_in_control(p, probe)) ||
		    (record_crash_is(record, "hung") && !record_crash_is(&control(p)->run.record, "hung")))
			return doubt_about(p, probe, DOUBT_WORKLOAD);
		if (weak == NULL && (has_ended || breaks_protocol(record)))
			weak = probe;
	}
	if (knows_any || weak == NULL || p->count == 1) /* one workload says nothing about the others */
		return (struct glomers_doubt){};
	return doubt_about(p, weak, DOUBT_ANY_CHALLENGE);
}

/* Adds those of the challenges to `known` whose workloads the program answers. */
static struct glomers_doubt
find_known(
    struct marking *m, const struct challenge *const *all, const char *not_simulated, const struct challenge **known)
{
	const struct challenge *first = m->glomers->challenges;
	struct probing p = {.m = m, .not_simulated = not_simulated};
	const struct probe start = try_workload(&p, first, first->probe); /* this workload has no set-up but init */
	const struct probe *probe = p.probes;
	int count = 0;

	if (has_no_operation(&start))
		return doubt_about(&p, &start, simply_exits(&start) ? DOUBT_NO_NODE : DOUBT_NO_START);
	for (int i = 0; all[i] != NULL; i++)
		if (i == 0 || all[i]->probe != all[i - 1]->probe)
			p.probes[p.count++] = all[i] == first ? start : try_workload(&p, all[i], all[i]->probe);
	for (int i = 0; all[i] != NULL; i++) {
		probe += all[i]->probe != probe->challenge->probe;
		if (knows(&p, probe))
			known[count++] = all[i];
	}
	return find_doubt(&p, count > 0 || p.answers_any);
}

struct glomers_doubt
marking_probe(struct marking *m, const struct challenge **chosen, bool may_use_real_time)
{
	const struct challenge *known[GLOMERS_CHALLENGES_MAX + 1] = {};
	struct glomers_doubt doubt = find_known(m, chosen, may_use_real_time ? m->not_simulated : NULL, known);

	if (known[0] == NULL && may_use_real_time && m->not_simulated == NULL)
		doubt = find_known(m, chosen, "the simulation found no workload", known);
	memcpy(chosen, known, sizeof(known));
	return doubt;
}
