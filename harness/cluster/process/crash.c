/* The usual causes of fatal signals, and how crash reports begin. */
#include "crash.h"

#include <signal.h>
#include <string.h>

#include "common/checked/checked_lines.h"

#define REPORT_LINES    40   /* lines of a report that are shown ... */
#define REPORT_LINE_MAX 1000 /* ... and bytes of each */
#define RACE_LINES      300  /* of a data race, whose second access comes behind the whole stack of the first */
#define PANIC_LINES     2    /* of a panic in Rust: its place, and its reason */
#define REPORT_STALE    1000 /* lines of stderr after which a report is out of date */

const char *
crash_cause(int signal)
{
	switch (signal) {
	case SIGABRT:
		return "the program called abort(), and its last line on stderr says why: an assertion or an invariant "
		       "failed, or malloc found memory freed twice or overwritten (as after json_decref() of a "
		       "borrowed value)";
	case SIGSEGV:
	case SIGBUS:
		return "a NULL pointer or freed memory was used, or the stack overflowed in a recursion";
	case SIGFPE:
		return "an integer was divided by zero";
	case SIGKILL:
		return "the kernel killed it for lack of memory, or another process did";
	default:
		return NULL;
	}
}

static bool
has(const char *line, size_t length, const char *text)
{
	return memmem(line, length, text, strlen(text)) != NULL;
}

static bool
begins(const char *line, size_t length, const char *text)
{
	return length >= strlen(text) && memcmp(line, text, strlen(text)) == 0;
}

static bool
begins_report(const char *line, size_t length)
{
	static const char *const inside[] = {"ERROR: AddressSanitizer", "ERROR: LeakSanitizer",
	    "WARNING: ThreadSanitizer", "WARNING: MemorySanitizer", ": runtime error: "};
	static const char *const first[] = {"panic: ", "fatal error: ", "Exception in thread ", CHECKED_ERROR};
	/* All of `inside` have a label, but no logged message in compact JSON has. */
	const bool has_label = has(line, length, ": ");

	for (size_t i = 0; has_label && i < sizeof(inside) / sizeof(inside[0]); i++)
		if (has(line, length, inside[i]))
			return true;
	for (size_t i = 0; i < sizeof(first) / sizeof(first[0]); i++)
		if (begins(line, length, first[i]))
			return true;
	return false;
}

static size_t
lines_kept(const struct crash_report *report)
{
	return report->of_race ? RACE_LINES : REPORT_LINES;
}

static void
keep_line(struct buffer *text, const char *line, size_t length)
{
	buffer_printf(text, "%.*s\n", (int)(length < REPORT_LINE_MAX ? length : REPORT_LINE_MAX), line);
}

static void
take_panic(struct crash_report *report, const char *line, size_t length)
{
	if (begins(line, length, "thread '") && has(line, length, " panicked at "))
		report->panic.length = report->panic_lines = 0;
	else if (report->panic_lines == 0)
		return;
	if (report->panic_lines++ < PANIC_LINES)
		keep_line(&report->panic, line, length);
}

/* Go's detector is ThreadSanitizer, too. Both end a report with a line of equals signs. */
void
crash_report_take(struct crash_report *report, const char *line, size_t length)
{
	bool race =
	    begins(line, length, "WARNING: DATA RACE") || begins(line, length, "WARNING: ThreadSanitizer: data race");

	if (report->whole)
		return;
	take_panic(report, line, length);
	if (race || begins_report(line, length)) {
		report->text.length = report->lines = 0;
		report->of_race = race;
	} else if (report->lines == 0) {
		return;
	}
	report->whole = report->of_race && begins(line, length, "==================");
	if (report->lines++ < lines_kept(report) && !report->whole)
		keep_line(&report->text, line, length);
}

bool
crash_report_is_recent(const struct crash_report *report)
{
	return report->lines > 0 && report->lines <= REPORT_STALE;
}

bool
crash_report_write(const struct crash_report *report, struct buffer *text)
{
	if (!crash_report_is_recent(report))
		return false;
	buffer_append_string(text, "its report on stderr begins:\n");
	for (size_t i = 0; i < report->text.length; i++) {
		if (i == 0 || report->text.bytes[i - 1] == '\n')
			buffer_append_string(text, "  ");
		buffer_append_char(text, report->text.bytes[i]);
	}
	if (report->of_race)
		buffer_append_string(
		    text, "two threads use this memory, one of them writes, and no lock orders them\n");
	return true;
}

void
crash_report_write_panic(const struct crash_report *report, size_t kept, struct buffer *text)
{
	if (report->panic_lines > kept && report->panic_lines <= REPORT_STALE)
		buffer_append(text, report->panic.bytes, report->panic.length);
}
