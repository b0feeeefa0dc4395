/* Splits the text into lines, finds the last report among them, and picks from it. */
#include "traceback.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "harness/value/excerpt.h"

#define LINE_BYTES 200 /* a longer line loses its middle */
#define FRAMES     2   /* of each stack */
#define LAST_LINES 3   /* of text without a report */
#define NONE       (-1)

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

struct picking {
	struct arena *arena;
	char **lines; /* and "" behind the last */
	int count, picked;
	traceback_reader *read; /* NULL: source lines are not shown */
	struct traceback result;
};

static bool
begins(const char *line, const char *const *starts)
{
	for (; *starts != NULL; starts++)
		if (strncmp(line, *starts, strlen(*starts)) == 0)
			return true;
	return false;
}

static bool
contains(const char *line, const char *const *parts)
{
	for (; *parts != NULL; parts++)
		if (strstr(line, *parts) != NULL)
			return true;
	return false;
}

static const char *
unindented(const char *line)
{
	return line + strspn(line, " \t");
}

static bool
is_indented(const char *line)
{
	return unindented(line) != line;
}

/* Returns whether a line is empty, or only underlines another. */
static bool
is_blank(const char *line)
{
	return line[strspn(line, " \t\r^~=")] == '\0';
}

bool
traceback_logs_message(struct arena *arena, const char *line)
{
	char *before = arena_copy(arena, line, strcspn(line, "{"));
	bool has_words = false;

	if (strchr(line, '{') == NULL)
		return false;
	for (char *at = before; *at != '\0'; at++) {
		*at = (char)tolower((unsigned char)*at);
		has_words |= isalpha((unsigned char)*at) != 0;
	}
	if (contains(before, WORDS("error", "exception", "fail", "panic", "fatal", "unknown", "unexpected", "cannot")))
		return false;
	return !has_words || contains(before, WORDS("receiv", "recv", "sent", "send", "got", "->", "<-"));
}

static bool
is_noise(const struct picking *p, const char *line)
{
	return is_blank(line) || traceback_logs_message(p->arena, line) ||
	       begins(line, WORDS("note: run with `RUST_BACKTRACE", "Node.js v", "exit status ", "stack backtrace:"));
}

static void
pick(struct picking *p, const char *line)
{
	struct buffer text = {0};

	if (p->picked++ >= TRACEBACK_LINES)
		return;
	if (p->result.lines != NULL)
		buffer_printf(&text, "%s\n", p->result.lines);
	for (; *line == '\t'; line++)
		buffer_append_string(&text, "    ");
	excerpt_items(&text, line, strcspn(line, "\r"), LINE_BYTES);
	p->result.lines = arena_copy(p->arena, text.bytes, text.length);
	buffer_free(&text);
}

/* ---- Python: the innermost frame comes last, then the error ------------------------------- */

static bool
is_python_frame(const char *line)
{
	return is_indented(line) && begins(unindented(line), WORDS("File \""));
}

static bool
is_own_python_frame(const char *line)
{
	return is_python_frame(line) && !contains(line, WORDS("/lib/python", "<frozen ", "<string>", "/fork_server"));
}

/* Returns the index of the line behind the report. */
static int
pick_python(struct picking *p, int last_frame)
{
	int first = last_frame, end = last_frame;

	for (int i = last_frame, frames = 0; i >= 0 && is_indented(p->lines[i]) && frames < FRAMES; i--) {
		if (is_own_python_frame(p->lines[i])) {
			first = i;
			frames++;
		}
	}
	for (int i = first; i <= last_frame; i++) {
		if (i != first && !is_own_python_frame(p->lines[i]))
			continue;
		pick(p, p->lines[i]);
		if (is_indented(p->lines[i + 1]) && !is_python_frame(p->lines[i + 1]))
			pick(p, p->lines[i + 1]);
	}
	while (is_indented(p->lines[end]))
		end++;
	if (end < p->count) {
		pick(p, p->lines[end++]);
		if (strchr(p->result.lines, '\n') != NULL)
			p->result.headline = strrchr(p->result.lines, '\n') + 1;
	}
	return end;
}

/* ---- the others: the error comes first, then the innermost frame --------------------------- */

static bool
is_frame(const char *line)
{
	return is_indented(line) && begins(unindented(line), WORDS("at ", "from ", "#"));
}

/* Go gives a frame two lines: the function, and its file. */
static bool
is_go_frame(const struct picking *p, int i)
{
	return is_indented(p->lines[i + 1]) && contains(p->lines[i + 1], WORDS(".go:", ".s:")) &&
	       contains(p->lines[i], WORDS("(", "created by "));
}

static bool
is_library(const char *frame)
{
	return begins(unindented(frame), WORDS("runtime.", "internal/", "sync.", "reflect.", "encoding/", "panic(",
					     "created by ", "at java.", "at jdk.", "at clojure.", "at /rustc/")) ||
	       contains(frame, WORDS("node:", "jepsen-io/maelstrom", "libsanitizer", "__interceptor_", "/lib/ruby/"));
}

static bool
begins_report(const char *line)
{
	return begins(line, WORDS("panic: ", "fatal error: ", "Fatal error: exception ", "Exception in thread \"",
				"WARNING: DATA RACE")) ||
	       contains(line, WORDS(" panicked at ", "ERROR: AddressSanitizer", "WARNING: ThreadSanitizer"));
}

/* Returns whether the rest of a report is about other threads, or other memory. */
static bool
ends_report(const char *line)
{
	return begins(line, WORDS("goroutine ", "Goroutine ", "SUMMARY: ", "stack backtrace:", "note: run with "));
}

static void
pick_stacks(struct picking *p, int first)
{
	bool in_stack = false;

	for (int i = first, frames = 0; i < p->count; i++) {
		const char *line = p->lines[i];
		bool go = is_go_frame(p, i);

		if (go || is_frame(line)) {
			in_stack = true;
			if (!is_library(line) && frames++ < FRAMES && p->picked + go < TRACEBACK_LINES) {
				pick(p, line);
				if (go)
					pick(p, p->lines[i + 1]);
			}
			i += go;
		} else if (ends_report(line) && (in_stack || !begins(line, WORDS("goroutine ")))) {
			return;
		} else if (!is_noise(p, line) && !ends_report(line) &&
			   (!in_stack || begins(unindented(line), WORDS("Caused by", "Previous ", "freed by ")))) {
			pick(p, line);
			frames = in_stack ? 0 : frames;
		}
	}
}

/* ---- data races: two accesses, each with a stack -------------------------------------------- */

struct frame {
	const char *function, *file;
	long line; /* 0: it is unknown */
};

static bool
begins_race(const char *line)
{
	return begins(line, WORDS("WARNING: DATA RACE", "WARNING: ThreadSanitizer: data race"));
}

/* Reads Go's "main.add()" and "/n/main.go:4 +0x5", or ThreadSanitizer's "#0 add /n/main.c:4 (node+0x5)". */
static struct frame
read_frame(const struct picking *p, int i)
{
	char *function = arena_printf(p->arena, "%s", unindented(p->lines[i])), *place;
	const char *file;

	if (is_go_frame(p, i)) {
		place = arena_printf(p->arena, "%s", unindented(p->lines[i + 1]));
	} else {
		if ((place = strstr(function, " (")) != NULL)
			*place = '\0';
		if ((place = strstr(function, " /")) == NULL && (place = strrchr(function, ' ')) == NULL)
			return (struct frame){0};
		*place++ = '\0';
	}
	file = strsep(&place, ":");
	return (struct frame){.function = function, .file = file, .line = place != NULL ? strtol(place, NULL, 10) : 0};
}

/* Go has its own package sort in .../go.../src/sort/, and downloaded ones in .../pkg/mod/. */
static bool
is_own_frame(struct arena *arena, const struct frame *frame)
{
	const char *go, *package;

	if (frame->line <= 0 || is_library(frame->function) || is_library(frame->file) ||
	    contains(frame->file, WORDS("/pkg/mod/", "/usr/include/")))
		return false;
	go = strstr(frame->file, "/go");
	package = arena_printf(arena, "/src/%.*s/", (int)strcspn(frame->function, "."), frame->function);
	return go == NULL || strstr(go, package) == NULL;
}

/* Picks an access and the user's frames, or else its innermost one. Returns the index of the line behind its stack. */
static int
pick_access(struct picking *p, int first)
{
	int i = first + 1, frames = 0;

	pick(p, unindented(p->lines[first]));
	for (; i < p->count && !is_blank(p->lines[i]); i += 1 + is_go_frame(p, i)) {
		const struct frame frame = read_frame(p, i);
		const char *code;

		if (!is_own_frame(p->arena, &frame) || frames++ >= FRAMES)
			continue;
		pick(p, arena_printf(p->arena, "  %s  %s:%ld", frame.function, frame.file, frame.line));
		if (frames == 1 && p->read != NULL && (code = p->read(p->arena, frame.file, frame.line)) != NULL)
			pick(p, arena_printf(p->arena, "      %s", unindented(code)));
	}
	if (frames == 0 && i > first + 1)
		pick(p, p->lines[first + 1]);
	return i;
}

static void
pick_race(struct picking *p, int first)
{
	pick(p, p->lines[first]);
	for (int i = first + 1, accesses = 0; accesses < 2 && i < p->count; accesses++)
		i = pick_access(p, i) + 1;
}

/* ---- all of it --------------------------------------------------------------------------- */

static void
pick_last(struct picking *p, int from, int most)
{
	int first = p->count;

	/* What comes before the log of a message is about earlier ones. */
	for (int found = 0; first > from && found < most; found += !is_noise(p, p->lines[--first]))
		if (found > 0 && traceback_logs_message(p->arena, p->lines[first - 1]))
			break;
	for (int i = first; i < p->count; i++)
		if (!is_noise(p, p->lines[i]))
			pick(p, p->lines[i]);
}

static void
split(struct picking *p, const char *text)
{
	char *rest = arena_copy(p->arena, text, strlen(text));
	size_t lines = 2;

	for (const char *at = text; *at != '\0'; at++)
		lines += *at == '\n';
	p->lines = arena_zero(p->arena, lines * sizeof(*p->lines));
	while (rest != NULL)
		p->lines[p->count++] = strsep(&rest, "\n");
	p->lines[p->count] = arena_copy(p->arena, "", 0);
}

/* Only Python names the error last. A first line that ends with a colon has its reason in the next one. */
static struct traceback
with_headline(struct picking *p)
{
	char *headline, *end;

	if (!p->result.recognised || p->result.headline != NULL || p->result.lines == NULL)
		return p->result;
	headline = arena_printf(p->arena, "%s", p->result.lines);
	end = headline + strcspn(headline, "\n");
	if (end > headline && end[-1] == ':' && *end == '\n' && !is_indented(end + 1))
		*end = ' ';
	headline[strcspn(headline, "\n")] = '\0';
	p->result.headline = headline;
	return p->result;
}

bool
traceback_is_sign(const char *line)
{
	return is_python_frame(line) || is_frame(line) || begins_report(line);
}

struct traceback
traceback_find(struct arena *arena, const char *text)
{
	return traceback_find_with_source(arena, text, NULL);
}

struct traceback
traceback_find_with_source(struct arena *arena, const char *text, traceback_reader *read)
{
	struct picking p = {.arena = arena, .read = read};
	int python = NONE, report = NONE, stack = NONE;

	split(&p, text);
	for (int i = 0; i < p.count; i++) {
		if (is_python_frame(p.lines[i]))
			python = i;
		else if (report == NONE && begins_report(p.lines[i]))
			report = i; /* later ones are mostly its consequences */
		else if (!is_indented(p.lines[i]) && is_frame(p.lines[i + 1]) &&
			 !begins(p.lines[i], WORDS("Caused by")))
			stack = i;
	}
	p.result.recognised = python != NONE || report != NONE || stack != NONE;
	if (python != NONE)
		pick_last(&p, pick_python(&p, python), 1);
	else if (report != NONE && begins_race(p.lines[report]))
		pick_race(&p, report);
	else if (p.result.recognised)
		pick_stacks(&p, report != NONE ? report : stack);
	else
		pick_last(&p, 0, LAST_LINES);
	return with_headline(&p);
}

/* "node.py:20: RuntimeWarning: ...", "(node:7) TimeoutOverflowWarning: ..." and "node.rb:3: warning: ...". */
static bool
is_warning(struct arena *arena, const char *line)
{
	const char *word = strstr(line, "Warning: "), *before;

	if (contains(line, WORDS("eprecat", "FutureWarning", "ExperimentalWarning")))
		return false;
	if (word == NULL && (word = strstr(line, ": warning: ")) == NULL)
		return false;
	before = arena_copy(arena, line, (size_t)(word - line));
	return strchr(before, '{') == NULL && contains(before, WORDS(".py:", ".rb:", "(node:", "sys:1: "));
}

struct traceback
traceback_find_warning(struct arena *arena, const char *text)
{
	struct picking p = {.arena = arena};

	split(&p, text);
	for (int i = 0; i < p.count && !p.result.recognised; i++) {
		if (!(p.result.recognised = is_warning(arena, p.lines[i])))
			continue;
		pick(&p, p.lines[i]);
		if (is_indented(p.lines[i + 1]))
			pick(&p, p.lines[i + 1]);
	}
	return with_headline(&p);
}
