/* Gives the program a stdout of its own, which takes only whole messages. */
#include <string.h>
#include <sys/param.h>

#include "checked_internal.h"

constexpr int SHOWN_MAX = 60; /* bytes of what was printed */
constexpr int FRAMES = 24;

static FILE *real, *own;
static struct buffer printed; /* in this turn */
static void *first_print[FRAMES];

static _Noreturn void
refuse(const char *text)
{
	checked_error("stdout is for messages only",
	    "The program printed \"%.*s\" there. Use node_log(), which writes to stderr.",
	    (int)MIN(strcspn(text, "\n"), SHOWN_MAX), text);
	checked_error_end_at(text == printed.bytes ? checked_site_of(first_print, FRAMES) : NULL);
}

static ssize_t
take(void *, const char *bytes, size_t length)
{
	if (printed.length == 0)
		checked_frames(first_print, FRAMES);
	buffer_append(&printed, bytes, length);
	if (strchr("{ ", buffer_string(&printed)[0]) == NULL)
		refuse(printed.bytes);
	return (ssize_t)length;
}

#ifdef __linux__
#define open_own() fopencookie(NULL, "w", (cookie_io_functions_t){.write = take})
#else
static int
take_bsd(void *cookie, const char *bytes, int length)
{
	return (int)take(cookie, bytes, (size_t)length);
}

#define open_own() funopen(NULL, NULL, take_bsd, NULL, NULL)
#endif

void
checked_output_to(FILE *stream)
{
#if defined(__NetBSD__) || defined(__EMSCRIPTEN__)
	(void)stream; /* their stdout is no variable */
#else
	stdout = stream;
#endif
}

void
checked_output_begin(void)
{
	if (own == NULL) {
		if ((own = open_own()) == NULL)
			memory_exhausted();
		setvbuf(own, NULL, _IONBF, 0);
		real = stdout;
	}
	checked_output_to(own);
}

void
checked_output_end(void)
{
	fflush(own);
	checked_output_to(real);
	for (const char *line = buffer_string(&printed); *line != '\0'; line += strcspn(line, "\n") + 1) {
		const size_t length = strcspn(line, "\n");
		json_auto_t *message = decode_json(line, length);

		if (line[length] != '\n' || json_object_get(message, "body") == NULL)
			refuse(line);
		fwrite(line, 1, length + 1, real);
		fflush(real);
	}
	printed.length = 0;
}
