/* Prints errors and warnings on stderr, in the form of checked_lines.h. */
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "array.h"
#include "checked_internal.h"
#include "fnv.h"

static struct buffer report;
static const char *unquoted; /* the last site of the report; its statement has yet to follow */

static void
append_on_one_line(struct buffer *text, const char *format, va_list arguments)
{
	const size_t start = text->length;

	buffer_vprintf(text, format, arguments);
	for (size_t i = start; i < text->length; i++)
		if (text->bytes[i] == '\n')
			text->bytes[i] = ' ';
}

/* ---- errors ------------------------------------------------------------------- */

static void
end_site(void)
{
	buffer_append_char(&report, '\n');
	if (unquoted != NULL)
		checked_site_quote(&report, unquoted);
}

static _Noreturn void
print_and_abort(void)
{
	dprintf(STDERR_FILENO, "\n%s", buffer_string(&report)); /* the program may have begun a line */
	signal(SIGABRT, SIG_DFL);
	abort();
}

void
checked_error(const char *title, const char *explanation, ...)
{
	va_list arguments;

	if (report.length > 0) { /* the report itself has crashed, as on a stack that cannot be unwound */
		buffer_append_char(&report, '\n');
		print_and_abort();
	}
	buffer_printf(&report, CHECKED_ERROR "%s\n", title);
	va_start(arguments, explanation);
	append_on_one_line(&report, explanation, arguments);
	va_end(arguments);
}

void
checked_error_at(const char *site, const char *what, ...)
{
	const char *function;
	va_list arguments;

	if (site == NULL)
		return;
	function = checked_site_function(site);
	if (unquoted != NULL && strncmp(unquoted, site, (size_t)(function - site)) == 0) {
		buffer_append_string(&report, "; ");
	} else {
		end_site();
		checked_site_write(&report, site);
		buffer_append_string(&report, ": ");
	}
	unquoted = site;
	if (*function != '\0')
		buffer_printf(&report, "%s() ", function);
	va_start(arguments, what);
	append_on_one_line(&report, what, arguments);
	va_end(arguments);
}

void
checked_error_end_at(const char *site)
{
	if (site != NULL)
		checked_error_at(site, *checked_site_function(site) != '\0' ? "met the error" : "the error is here");
	else if (unquoted == NULL)
		checked_error_at(checked_process.last_call, "was the last checked call before the error");
	end_site();
	print_and_abort();
}

void
checked_error_end(void)
{
	checked_error_end_at(checked_site_here());
}

/* ---- warnings ----------------------------------------------------------------- */

struct keys {
	uint64_t *items;
	size_t count, capacity;
};

/* Returns whether the key is new. */
static bool
add_key(struct keys *keys, uint64_t key)
{
	for (size_t i = 0; i < keys->count; i++)
		if (keys->items[i] == key)
			return false;
	ARRAY_GROW(keys->items, keys->count, keys->capacity);
	keys->items[keys->count++] = key;
	return true;
}

static uint64_t
key_of(const char *kind, const char *subject)
{
	return fnv_text(fnv_text(FNV_BASIS, kind), subject);
}

/* Without a site, the line begins with the name of the first source. */
static void
print_once(const char *prefix, uint64_t key, const char *site, const char *text, va_list arguments)
{
	static struct keys printed;
	const char *files = checked_process.files != NULL ? checked_process.files : "\n/the program\n";
	const char *end = strchr(files + 1, '\n'), *name = end;
	struct buffer line = {};

	if (!add_key(&printed, key))
		return;
	while (name[-1] != '/')
		name--;
	if (site != NULL)
		checked_site_write(&line, site);
	else
		buffer_append(&line, name, (size_t)(end - name));
	buffer_append_string(&line, ": ");
	append_on_one_line(&line, text, arguments);
	dprintf(STDERR_FILENO, "%s%0*" PRIx64 " %s\n", prefix, CHECKED_KEY_LENGTH, key, buffer_string(&line));
	buffer_free(&line);
}

void
checked_warn(const char *kind, const char *subject, const char *site, const char *text, ...)
{
	va_list arguments;

	va_start(arguments, text);
	print_once(CHECKED_WARNING, key_of(kind, subject), site, text, arguments);
	va_end(arguments);
}

void
checked_doubt(const char *site, const char *text, ...)
{
	va_list arguments;

	va_start(arguments, text);
	print_once(CHECKED_DOUBT, key_of("doubt", site), site, text, arguments);
	va_end(arguments);
}

void
checked_withdraw(const char *kind, const char *subject)
{
	static struct keys withdrawn;
	const uint64_t key = key_of(kind, subject);

	if (add_key(&withdrawn, key))
		dprintf(STDERR_FILENO, CHECKED_WITHDRAWAL "%0*" PRIx64 "\n", CHECKED_KEY_LENGTH, key);
}
