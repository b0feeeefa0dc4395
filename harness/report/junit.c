/* The format has no standard. This is the part of Ant's that GitLab's and Jenkins' readers share. */
#include "junit.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "harness/shell/variables.h"
#include "utf8.h"

/* Escapes text for an attribute or an element alike. */
static void
put_bytes(struct buffer *out, const char *text, const char *end)
{
	while (text < end) {
		int32_t c = (unsigned char)*text < 0x80 ? *text++ : utf8_next(&text, end);
		char bytes[4];

		if (c < 0x80 && strchr("&<>\"\t\r", c) != NULL)
			buffer_printf(out, "&#%d;", (int)c);
		else if ((c < ' ' && c != '\n') || (c >= 0xd800 && c <= 0xdfff) || c == 0xfffe || c == 0xffff)
			buffer_append(out, bytes, utf8_put(bytes, UTF8_REPLACEMENT));
		else
			buffer_append(out, bytes, utf8_put(bytes, c));
	}
}

static void
put_text(struct buffer *out, const char *text)
{
	struct arena arena = {0};
	const char *end;

	text = variables_hide(&arena, text);
	end = text + strlen(text);
	if (end - text > JUNIT_TEXT_MAX) {
		put_bytes(out, text, text + JUNIT_TEXT_MAX / 2);
		buffer_append_string(out, " ... ");
		text = end - JUNIT_TEXT_MAX / 2;
	}
	put_bytes(out, text, end);
	arena_free(&arena);
}

static void
put_attribute(struct buffer *out, const char *name, const char *text)
{
	if (text == NULL)
		return;
	buffer_printf(out, " %s=\"", name);
	put_text(out, text);
	buffer_append_char(out, '"');
}

void
junit_add(struct junit *report, const struct junit_case *test)
{
	static const char *const elements[] = {[JUNIT_PASSED] = "system-out",
	    [JUNIT_FAILED] = "failure",
	    [JUNIT_ERROR] = "error",
	    [JUNIT_SKIPPED] = "skipped"};
	struct buffer *out = &report->cases;

	report->counts[test->outcome]++;
	buffer_append_string(out, "<testcase");
	put_attribute(out, "classname", test->group);
	put_attribute(out, "name", test->name);
	buffer_append_string(out, " time=\"0.000\">");
	if (test->outcome != JUNIT_PASSED || (test->details != NULL && *test->details != '\0')) {
		buffer_printf(out, "<%s", elements[test->outcome]);
		put_attribute(out, "message", test->outcome != JUNIT_PASSED ? test->message : NULL);
		buffer_append_char(out, '>');
		put_text(out, test->details != NULL ? test->details : "");
		buffer_printf(out, "</%s>", elements[test->outcome]);
	}
	buffer_append_string(out, "</testcase>\n");
}

void
junit_add_run(struct junit *report, const char *group, const char *name, int status, const char *details)
{
	struct junit_case test = {group, name, JUNIT_ERROR, "no verdict", details};

	if (status >= 0 && status <= 2) {
		test.outcome = status == 0 ? JUNIT_PASSED : JUNIT_FAILED;
		test.message = status == 1 ? "invalid" : "unknown";
	}
	junit_add(report, &test);
}

static bool
write_file(const struct junit *report, const char *suite, const char *path)
{
	const size_t *counts = report->counts;
	struct buffer out = {0};
	FILE *file = fopen(path, "w");
	bool written;

	if (file == NULL)
		return false;
	buffer_append_string(&out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n<testsuite");
	put_attribute(&out, "name", suite);
	buffer_printf(&out, " tests=\"%zu\" failures=\"%zu\" errors=\"%zu\" skipped=\"%zu\">\n",
	    counts[JUNIT_PASSED] + counts[JUNIT_FAILED] + counts[JUNIT_ERROR] + counts[JUNIT_SKIPPED],
	    counts[JUNIT_FAILED], counts[JUNIT_ERROR], counts[JUNIT_SKIPPED]);
	buffer_append(&out, report->cases.bytes, report->cases.length);
	buffer_append_string(&out, "</testsuite>\n</testsuites>\n");
	written = fwrite(out.bytes, 1, out.length, file) == out.length;
	buffer_free(&out);
	return fclose(file) == 0 && written;
}

bool
junit_save(struct junit *report, const char *suite, const char *path)
{
	bool saved = path == NULL || write_file(report, suite, path);

	if (!saved)
		fprintf(stderr, "eddy: --junit %s: %s\n", path, strerror(errno));
	buffer_free(&report->cases);
	*report = (struct junit){0};
	return saved;
}

bool
junit_begin(const char *suite, const char *path)
{
	struct junit report = {0};
	struct stat status;

	if (path == NULL || (stat(path, &status) == 0 && (S_ISFIFO(status.st_mode) || S_ISCHR(status.st_mode))))
		return true;
	junit_add(&report, &(struct junit_case){suite, suite, JUNIT_ERROR, "it ended early: see its output", NULL});
	return junit_save(&report, suite, path);
}
