/*
 * Builds failure signatures from results, from how a node ended and from its last words, and compares them. Scenario
 * files record signatures, so tests/unit/test_signatures.c pins them.
 */
#include "failure.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "common/checked/checked_lines.h"
#include "crash_origin.h"
#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/signature.h"
#include "harness/network/invariants.h"
#include "harness/run/workload/workload.h"
#include "inspection_facts.h"
#include "no_reply.h"

#define CAUSE_WORDS 8      /* how many words of an error message are compared */
#define CAUSE_ENDS  ":,;(" /* characters that end the cause in an error message */
#define OUTPUT_ENDS ",;("  /* the same for the last words of a program, which often give the reason behind a colon */

/* ---- words --------------------------------------------------------------------- */

/* Returns whether `words`, separated by spaces, contain a word of `length` bytes. */
static bool
has_word(const char *words, const char *word, size_t length)
{
	while (*words != '\0') {
		size_t other = strcspn(words, " ");

		if (other == length && memcmp(words, word, length) == 0)
			return true;
		words += other + (words[other] == ' ');
	}
	return false;
}

static bool
shares_word(const char *words, const char *others)
{
	for (const char *word = others; *word != '\0'; word += *word == ' ') {
		const size_t length = strcspn(word, " ");

		if (has_word(words, word, length))
			return true;
		word += length;
	}
	return false;
}

/* Appends the word "section:name", or "section" if the name is empty, unless the signature has it already. */
static void
failure_add(char failure[FAILURE_MAX], const char *section, const char *name)
{
	char word[FAILURE_MAX];
	size_t length = strlen(failure);
	int added = snprintf(word, sizeof(word), "%s%s%s", section, name[0] != '\0' ? ":" : "", name);

	if (length + (size_t)added + 2 > FAILURE_MAX || has_word(failure, word, (size_t)added))
		return;
	snprintf(failure + length, FAILURE_MAX - length, "%s%s", length > 0 ? " " : "", word);
}

bool
failure_is_stall(const char *words)
{
	return strncmp(words, "liveness", strlen("liveness")) == 0;
}

/*
 * Returns whether a failure has a word, or one that may mean the same. If a register has the wrong value, it is chance
 * which operation meets that. Only a read of an old value lets the checker tell a lost write from a stale read.
 */
static bool
has_like(const char *failure, const char *word, size_t length)
{
	static const char vague[] = "workload:false-error workload:cas-of-another-value",
			  clear[] = "workload:lost-write workload:stale-read";

	if (has_word(vague, word, length))
		return shares_word(failure, vague) || shares_word(failure, clear);
	return has_word(failure, word, length) || (has_word(clear, word, length) && shares_word(failure, vague));
}

/*
 * Returns whether a failure accounts for a word. Which kinds of operation a stalled node lacks in the end is chance,
 * and so is whether the workload's checker complains of the stall, too.
 */
static bool
covers(const char *failure, const char *word, size_t length)
{
	if (failure_is_stall(word))
		return failure_has(failure, "liveness");
	if (strncmp(word, "workload", strlen("workload")) == 0 && failure_is_stall(failure))
		return true;
	return has_like(failure, word, length);
}

bool
failure_is_same(const char *failure, const char *other)
{
	if (failure[0] == '\0' || !(failure_is_stall(failure) ? failure_has(other, "liveness")
							      : has_like(other, failure, strcspn(failure, " "))))
		return false;
	for (const char *word = other; *word != '\0'; word += *word == ' ') {
		size_t length = strcspn(word, " ");

		if (!covers(failure, word, length))
			return false;
		word += length;
	}
	return true;
}

bool
failure_has(const char *failure, const char *section)
{
	size_t length = strlen(section);

	for (const char *word = failure; *word != '\0'; word += *word == ' ') {
		if (strncmp(word, section, length) == 0 && strchr(": ", word[length]) != NULL)
			return true;
		word += strcspn(word, " ");
	}
	return false;
}

bool
failure_ends_run(const char *failure)
{
	return failure_has(failure, "crash") || failure_has(failure, "signal") || failure_has(failure, "claim") ||
	       failure_has(failure, FAILURE_ERROR_IN_C);
}

bool
failure_is_flood(const char *failure)
{
	return failure_has(failure, "storm") || failure_has(failure, "crash:" ENDING_ENDLESS_CALLS);
}

bool
failure_is_signature(const char *text)
{
	static const char sections[] =
	    "workload protocol availability liveness membership budgets claim storm crash signal";

	for (const char *word = text; *word != '\0'; word += strspn(word, " ")) {
		if (!has_word(sections, word, strcspn(word, ": ")))
			return strcmp(text, "valid") == 0;
		word += strcspn(word, " ");
	}
	return text[0] != '\0';
}

bool
failure_is_as_recorded(const char *failure, const char *recorded, bool roughly)
{
	char first[FAILURE_MAX];

	snprintf(first, sizeof(first), "%.*s", (int)strcspn(recorded, roughly ? ": " : " "), recorded);
	return failure_has(failure, first);
}

/* ---- causes -------------------------------------------------------------------- */

/* Returns the text after a quoted string. */
static const char *
skip_quoted(const char *text)
{
	for (text++; *text != '\0' && *text != '"'; text++)
		text += *text == '\\' && text[1] != '\0';
	return text + (*text == '"');
}

/*
 * Makes a name from an error message: "dest-is-not-there". It consists of the words up to one of the characters in
 * `ends`, except that such a character after the first word only ends a title. Whatever differs between runs is left
 * out: quoted strings, names of nodes, and numbers other than a status or a signal.
 */
static void
name_cause(char name[FAILURE_MAX], const char *text, const char *ends)
{
	size_t length = 0, last = 0;

	name[0] = '\0';
	for (int words = 0; *text != '\0' && words < CAUSE_WORDS;) {
		size_t word = strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_'");
		bool numbered = strcspn(text, "0123456789") < word;

		if (word == 0) {
			if ((*text == '\n' && words > 0) || (strchr(ends, *text) != NULL && words > 1))
				return;
			text = *text == '"' ? skip_quoted(text) : text + 1;
			continue;
		}
		if ((!numbered || strcmp(name + last, "status") == 0 || strcmp(name + last, "signal") == 0) &&
		    length + word + 2 < FAILURE_MAX / 4) {
			if (length > 0)
				name[length++] = '-';
			last = length;
			for (size_t i = 0; i < word; i++)
				name[length++] = (char)tolower((unsigned char)text[i]);
			name[length] = '\0';
			words++;
		}
		text += word;
	}
}

static void
add_cause(char failure[FAILURE_MAX], const char *section, const char *text, const char *ends)
{
	char name[FAILURE_MAX];

	name_cause(name, text, ends);
	failure_add(failure, section, name);
}

/* Errors of the system have the form of err(3), "what: reason". Returns the reason. */
static const char *
reason_of(const char *error)
{
	const char *reason = error;

	for (const char *at = error; *at != '\0' && *at != '\n'; at++)
		reason = *at == ':' ? at + 1 : reason;
	return reason;
}

/* Adds "crash:HOW:REASON". Without a reason the node's last words count, where nothing else is known of the cause. */
static void
add_ending(char failure[FAILURE_MAX], const struct mishap *mishap, const char *reason)
{
	const struct ending *ending = &mishap->ending;
	bool explained = ending->kind == ENDING_RACE || mishap->remains.advice[0] != '\0';
	char how[FAILURE_MAX], section[FAILURE_MAX + 8];

	if (ending->is_error_in_c) {
		add_cause(failure, FAILURE_ERROR_IN_C, mishap->remains.errors + strlen(CHECKED_ERROR), "\n");
		return;
	}
	if (ending->kind == ENDING_EXITED)
		snprintf(how, sizeof(how), "exited-with-status-%d", ending->number);
	else if (ending->kind == ENDING_SIGNALLED)
		snprintf(how, sizeof(how), "killed-by-signal-%d", ending->number);
	else
		name_cause(how, ending->signature != NULL ? ending->signature : reason_of(mishap->how), CAUSE_ENDS);
	snprintf(section, sizeof(section), "crash%s%s", how[0] != '\0' ? ":" : "", how);
	if (reason == NULL)
		reason = explained ? "" : mishap->remains.last_error;
	add_cause(failure, section, reason, OUTPUT_ENDS);
}

/* The place is a word of its own. So shrinking keeps it, but a replay still matches after an edit has moved it. */
static void
add_crash(char failure[FAILURE_MAX], const struct mishap *mishap)
{
	const struct ending *ending = &mishap->ending;
	struct crash_origin origin = {0};
	struct arena arena = {0};

	if ((ending->kind == ENDING_EXITED || ending->kind == ENDING_SIGNALLED) && !ending->is_error_in_c)
		origin = crash_origin_find(&arena, mishap->remains.errors);
	add_ending(failure, mishap, origin.reason);
	if (origin.place != NULL)
		failure_add(failure, "crash:at", origin.place);
	arena_free(&arena);
}

static bool
has_crash(const struct run *run)
{
	return run->crashed && run->leak == NULL && run->mishap.ending.kind != ENDING_NONE;
}

void
failure_of_last_words(char failure[FAILURE_MAX], const struct run *run)
{
	failure[0] = '\0';
	if (has_crash(run))
		add_ending(failure, &run->mishap, NULL);
}

/* Returns the last line of a node, behind the name that programs put before their last words. */
static const char *
last_words(const char *output)
{
	const char *last = output, *at;

	while ((at = strchr(last, '\n')) != NULL && at[1] != '\0')
		last = at + 1;
	if ((at = strstr(last, INVARIANT_BROKEN)) != NULL)
		return at + strlen(INVARIANT_BROKEN);
	return (at = strstr(last, ": ")) != NULL ? at + 2 : last;
}

void
failure_of_end(char failure[FAILURE_MAX], int status, enum watchdog_finding finding, const char *output)
{
	static const char *const names[] = {
	    [WATCHDOG_NOTHING] = "",
	    [WATCHDOG_NEVER_RETURNS] = "never-returns",
	    [WATCHDOG_TIME_STANDS_STILL] = "and-others-answer-each-other-without-end",
	    [WATCHDOG_EXIT] = "has-called-exit",
	};
	char signal[32];

	failure[0] = '\0';
	snprintf(signal, sizeof(signal), "signal:%d", status - 128);
	if (status == EXIT_CRASH)
		failure_add(failure, "crash", names[finding]);
	else
		add_cause(failure, signal, last_words(output), OUTPUT_ENDS);
}

/* ---- results ------------------------------------------------------------------- */

static bool
is_invalid(const struct value *part)
{
	return part != NULL && verdict_of(part) == VERDICT_INVALID;
}

/*
 * Adds a section of the results other than the workload's, if it is invalid. If it has a `list` of errors, the text
 * under `key` in each of them names the kind.
 */
static void
add_part(char failure[FAILURE_MAX], const struct run *run, const char *section, const char *list, const char *key)
{
	const struct value *part = value_get(run->results, section), *all;
	size_t before = strlen(failure);

	if (!is_invalid(part))
		return;
	all = list != NULL ? value_get(part, list) : NULL;
	for (size_t i = 0; all != NULL && i < all->count; i++)
		add_cause(failure, section, value_get(all->items[i], key)->text, CAUSE_ENDS);
	if (strlen(failure) == before)
		failure_add(failure, section, "");
}

static void
add_protocol(char failure[FAILURE_MAX], const struct run *run)
{
	size_t before = strlen(failure);

	if (!is_invalid(value_get(run->results, "protocol")))
		return;
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if (!run->protocol.entries[i].warning)
			add_cause(failure, "protocol", run->protocol.entries[i].signature, CAUSE_ENDS);
	if (strlen(failure) == before)
		failure_add(failure, "protocol", "");
}

/* Such a violation fails no run by itself. But it may be the cause of the failure, and is then explained in its place.
 */
static void
add_excused(char failure[FAILURE_MAX], const struct run *run)
{
	for (size_t i = 0; i < run->protocol.entry_count && failure[0] != '\0'; i++)
		if (run->protocol.entries[i].excused && run->protocol.entries[i].cuts_off)
			add_cause(failure, "protocol", run->protocol.entries[i].signature, CAUSE_ENDS);
}

/*
 * Adds the kinds of errors that the workload names, or just the section if it names none. An anomaly that only the
 * inspection shows is another failure, or shrinking would drop a test's own reads for those.
 */
static void
add_workload(char failure[FAILURE_MAX], const struct run *run, const struct value *result)
{
	struct arena arena = {0};
	struct signature signature = {
	    .arena = &arena,
	    .history = &run->history,
	    .final_from = run->final_from,
	    .result = result,
	};
	const struct value *kinds = signature_kinds(&signature, &run->workload->checker.explain);
	const struct ranked gravest = ranks_gravest(result);
	size_t before = strlen(failure);

	for (size_t i = 0; i < kinds->count; i++)
		failure_add(failure, "workload", kinds->items[i]->text);
	if (strlen(failure) == before)
		failure_add(failure, "workload", "");
	if (gravest.fails && strcmp(gravest.kind, "final-anomaly") == 0)
		failure_add(failure, "workload", gravest.kind);
	arena_free(&arena);
}

static void
add_stall(char failure[FAILURE_MAX], const struct run *run)
{
	add_part(failure, run, "availability", NULL, NULL);
	if (value_get(value_get(run->results, "liveness"), "errors") != NULL)
		add_part(failure, run, "liveness", "errors", "kind");
	else
		add_part(failure, run, "liveness", "unproven", "f");
}

static void
add_budget(char failure[FAILURE_MAX], const struct value *part)
{
	if (!is_invalid(part))
		return;
	failure_add(failure, FINDING_BUDGETS_KEY, evidence_text(part, "figure"));
	if (*evidence_text(part, "extent") != '\0')
		failure_add(failure, evidence_text(part, "extent"), "");
}

void
failure_of_run(char failure[FAILURE_MAX], const struct run *run)
{
	const bool stall_leads = run->protocol.choice.fail_on == NULL && findings_yield_to_stall(run->results);
	const struct value *workload;

	failure[0] = '\0';
	if (has_crash(run))
		add_crash(failure, &run->mishap);
	if (run->results == NULL)
		return;
	add_budget(failure, value_get(run->results, FINDING_BUDGETS_KEY));
	for (size_t i = 0; i < evidence_length(no_reply_signature(run)); i++)
		failure_add(failure, evidence_name(evidence_item(no_reply_signature(run), i)), "");
	if (evidence_length(no_reply_signature(run)) > 0) /* the user has asked for this one */
		return;
	if (run->protocol.choice.fail_on != NULL && run->protocol.errors > 0) { /* the user has asked for this one */
		add_protocol(failure, run);
		return;
	}
	if (run->claims.broken != NULL)
		add_cause(failure, "claim", run->claims.broken, CAUSE_ENDS);
	add_part(failure, run, "storm", NULL, NULL);
	if (stall_leads)
		add_stall(failure, run);
	workload = value_get(run->results, "workload");
	if (is_invalid(workload) && !results_lack_transactions(run->results))
		add_workload(failure, run, workload);
	add_protocol(failure, run);
	if (!stall_leads)
		add_stall(failure, run);
	if (failure[0] == '\0') /* any other failure may be the reason for this one */
		add_part(failure, run, "membership", "errors", "kind");
	add_excused(failure, run);
}

/* ---- failures of progress ------------------------------------------------------- */

bool
failure_has_late_reply(const struct run *run)
{
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if (strcmp(run->protocol.entries[i].rule, "late-reply") == 0)
			return true;
	return false;
}

/* What a final read lacks was only late if the inspection has seen it arrive. */
static bool
is_progress_error(const struct run *run, const char *kind)
{
	const size_t length = strlen(kind);
	const char *own = run->workload->checker.explain.progress_errors;
	bool has_caught_up = false;

	for (size_t i = 0; i < run->facts.count; i++)
		has_caught_up |= value_get(run->facts.items[i].evidence, INSPECTION_CAUGHT_UP_KEY) != NULL;
	return has_word("always-refused", kind, length) || (own != NULL && has_word(own, kind, length)) ||
	       (has_caught_up && has_word("lost-at-some left-behind below-at-some below-at-all", kind, length));
}

static bool
has_only_progress_errors(const struct run *run, const struct value *result)
{
	char failure[FAILURE_MAX] = "", *rest = failure;

	if (evidence_length(value_get(result, "eddy/duplicated")) > 0) /* a signature omits that beside a loss */
		return false;
	add_workload(failure, run, result);
	for (const char *word; (word = strsep(&rest, " ")) != NULL;) {
		const char *colon = strchr(word, ':');

		if (colon == NULL || !is_progress_error(run, colon + 1))
			return false;
	}
	return true;
}

void
failure_mark_slow(struct run *run)
{
	const struct value *result = facts_workload(&run->facts);

	for (struct fact *fact = run->facts.items; fact < run->facts.items + run->facts.count; fact++)
		if (fact->kind == FACT_ANOMALY) /* an :error means that an answer has broken the checker */
			fact->is_slow = value_get(result, "error") == NULL && has_only_progress_errors(run, result);
		else if (fact->kind == FACT_BROKEN_RULE)
			fact->is_slow = is_progress_error(run, fact->signature);
}
