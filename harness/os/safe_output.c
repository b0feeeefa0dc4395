/* Escapes are built by hand and nothing is allocated, since signal handlers print, too. */
#include "safe_output.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "memory.h"
#include "utf8.h"

#define CHARACTER_MAX   4 /* bytes in UTF-8 */
#define REPLACEMENT     "\xef\xbf\xbd"
#define FIRST_LEAD_BYTE 0xc2

struct filter {
	int fd;
	bool failed;               /* in the current write */
	int error;                 /* of the last write that has failed; 0: none has */
	char begun[CHARACTER_MAX]; /* a write may end within a character */
	size_t begun_length;
	char text[4096]; /* escaped, and not yet written */
	size_t length;
};

static void
flush(struct filter *f)
{
	for (size_t done = 0; done < f->length && !f->failed;) {
		const ssize_t written = write(f->fd, f->text + done, f->length - done);

		if (written > 0) {
			done += (size_t)written;
		} else {
			f->failed = true;
			f->error = errno;
		}
	}
	f->length = 0;
}

static void
put(struct filter *f, const char *bytes, size_t count)
{
	if (f->length + count > sizeof(f->text))
		flush(f);
	memcpy(f->text + f->length, bytes, count);
	f->length += count;
}

static void
put_escape(struct filter *f, const char *prefix, unsigned char byte)
{
	static const char digits[] = "0123456789abcdef";

	put(f, prefix, strlen(prefix));
	put(f, (const char[]){digits[byte >> 4], digits[byte & 0xf]}, 2);
}

/* C0, DEL and C1. */
static bool
is_control(int32_t c)
{
	return (c < ' ' && c != '\n' && c != '\t') || (c >= 0x7f && c <= 0x9f);
}

/* Puts the first character of `begun`, and returns its length. Returns 0 if further bytes may complete it. */
static size_t
put_character(struct filter *f)
{
	const char *next = f->begun;
	const int32_t c = utf8_next(&next, f->begun + f->begun_length);
	const size_t length = (size_t)(next - f->begun);

	if (is_control(c)) {
		put_escape(f, "\\u00", (unsigned char)c);
	} else if (c != UTF8_REPLACEMENT ||
		   (length == strlen(REPLACEMENT) && memcmp(f->begun, REPLACEMENT, length) == 0)) {
		put(f, f->begun, length);
	} else if (length == f->begun_length && length < CHARACTER_MAX &&
		   (unsigned char)f->begun[0] >= FIRST_LEAD_BYTE) {
		return 0;
	} else {
		for (size_t i = 0; i < length; i++)
			put_escape(f, "\\x", (unsigned char)f->begun[i]);
	}
	return length;
}

static void
put_byte(struct filter *f, char byte)
{
	size_t taken;

	if (f->begun_length == 0 && byte >= ' ' && byte <= '~') {
		put(f, &byte, 1);
		return;
	}
	f->begun[f->begun_length++] = byte;
	while (f->begun_length > 0 && (taken = put_character(f)) > 0) {
		f->begun_length -= taken;
		memmove(f->begun, f->begun + taken, f->begun_length);
	}
}

/* Returns false, with errno set, if the descriptor has not taken everything. */
static bool
pass_through(struct filter *f, const char *text, size_t length)
{
	f->failed = false;
	for (size_t i = 0; i < length; i++)
		put_byte(f, text[i]);
	flush(f);
	return !f->failed;
}

void
safe_output_write(int fd, const char *text, size_t length)
{
	pass_through(&(struct filter){.fd = fd}, text, length);
}

/* ---- the streams ----------------------------------------------------------- */

static struct filter out;

#if defined(__NetBSD__) || defined(__EMSCRIPTEN__)

/* Their stdout and stderr are no variables. */
void
safe_output_open(void)
{
}

#else

#ifdef OS_PORTABLE

/* An error is 0, since glibc would take -1 for a number of bytes. */
static int
on_write(void *arg, const char *text, int length)
{
	return pass_through(arg, text, (size_t)length) ? length : 0;
}

static FILE *
new_stream(struct filter *f)
{
	return funopen(f, NULL, on_write, NULL, NULL);
}

#else

static ssize_t
on_write(void *arg, const char *text, size_t length)
{
	return pass_through(arg, text, length) ? (ssize_t)length : 0;
}

/* libbsd has funopen(), too. But LeakSanitizer takes what that allocates for a leak. */
static FILE *
new_stream(struct filter *f)
{
	return fopencookie(f, "w", (cookie_io_functions_t){.write = on_write});
}

#endif

static FILE *
open_stream(struct filter *f, int fd, int buffering)
{
	FILE *stream = new_stream(f);

	if (stream == NULL)
		memory_exhausted();
	f->fd = fd;
	setvbuf(stream, NULL, buffering, 0);
	return stream;
}

void
safe_output_open(void)
{
	static struct filter errors;

	stdout = open_stream(&out, STDOUT_FILENO, isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF);
	stderr = open_stream(&errors, STDERR_FILENO, _IONBF);
}

#endif

int
safe_output_error(void)
{
	if (fflush(stdout) != EOF && !ferror(stdout))
		return 0;
	return out.error != 0 ? out.error : errno;
}

int
safe_output_descriptor(FILE *stream)
{
	return stream == stdout ? STDOUT_FILENO : stream == stderr ? STDERR_FILENO : fileno(stream);
}

void
safe_output_control(FILE *stream, const char *sequence)
{
	fflush(stream);
	dprintf(safe_output_descriptor(stream), "%s", sequence);
}
