/*
 * The texts are in memory that children share, without a lock: at worst one line mixes two texts. Lines are built by
 * hand, since signal handlers print them.
 */
#include "status_line.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

#include "os.h"
#include "safe_output.h"
#include "stopwatch.h"

#define TEXT_MAX 160
#define FIRST_S  2.0
#define LIVE_S   0.2  /* between two live lines */
#define RAREST_S 60.0 /* between two lines in a log; until then each comes after twice the time of the last */
#define COLUMNS  80   /* if the terminal does not tell */
#define TICK_US  100000
#define ERASE    "\r\033[K"

static struct shared {
	char texts[STATUS_LEVELS][TEXT_MAX];
	double began, due;
	volatile sig_atomic_t drawn;
} * shared;

static int output = -1;      /* a copy of stderr */
static int memory_file = -1; /* behind `shared`, if there is one */
static pid_t opener;
static bool muted, live;
static const char *volatile remains;

struct line {
	char text[STATUS_LEVELS * (TEXT_MAX + 2) + 64];
	size_t length;
};

static void
put(struct line *line, const char *text)
{
	const size_t length = strlen(text); /* the last byte of a shared text is always a NUL */

	memcpy(line->text + line->length, text, length);
	line->length += length;
}

static void
put_number(struct line *line, unsigned number)
{
	if (number >= 10)
		put_number(line, number / 10);
	line->text[line->length++] = (char)('0' + number % 10);
}

/* Returns whether there are any. Only printable ASCII is shown, so that each byte takes one column. */
static bool
put_texts(struct line *line)
{
	const size_t before = line->length;

	for (int level = 0; level < STATUS_LEVELS; level++) {
		put(line, line->length > before && shared->texts[level][0] != '\0' ? "; " : "");
		put(line, shared->texts[level]);
	}
	for (size_t i = before; i < line->length; i++)
		if (line->text[i] < ' ' || line->text[i] > '~')
			line->text[i] = '?';
	return line->length > before;
}

static void
say(const char *text, size_t length)
{
	const int saved = errno;
	const ssize_t written = write(output, text, length);

	(void)written;
	errno = saved;
}

/* The cursor returns to the first column, so that even the last words of a crash begin there. */
static void
draw(struct line *line)
{
	struct winsize size;
	size_t columns = ioctl(output, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : COLUMNS;

	if (line->length > strlen(ERASE) + columns - 1)
		line->length = strlen(ERASE) + columns - 1;
	put(line, "\r");
	shared->drawn = 1;
	say(line->text, line->length);
}

void
status_tick(void)
{
	struct line line = {.length = 0};
	double now, taken;

	if (shared == NULL || muted || (now = stopwatch_seconds()) < shared->due)
		return;
	taken = now - shared->began;
	put(&line, live ? ERASE "[" : "eddy: [");
	put_number(&line, (unsigned)taken);
	put(&line, " s] ");
	if (!put_texts(&line))
		return;
	shared->due = now + (live ? LIVE_S : taken < RAREST_S ? taken : RAREST_S);
	if (live) {
		draw(&line);
	} else {
		put(&line, "\n");
		say(line.text, line.length);
	}
}

void
status_erase(void)
{
	if (shared == NULL || muted || !shared->drawn)
		return;
	shared->drawn = 0;
	say(ERASE, strlen(ERASE));
}

void
status_set(enum status_level level, const char *fmt, ...)
{
	char text[TEXT_MAX] = "";
	va_list ap;

	if (shared == NULL)
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	memcpy(shared->texts[level], text, sizeof(text));
	status_tick();
}

void
status_clear(enum status_level level)
{
	bool any = false;

	for (int i = 0; shared != NULL && i < STATUS_LEVELS; i++) {
		if (i >= (int)level)
			shared->texts[i][0] = '\0';
		any |= shared->texts[i][0] != '\0';
	}
	if (!any)
		status_erase();
}

static void
on_tick(int)
{
	const int saved = errno;

	status_tick();
	errno = saved;
}

/* This timer only runs while the process does, so it interrupts no wait. Children do not inherit it. */
void
status_tick_while_computing(bool on)
{
	const struct timeval tick = {.tv_usec = on ? TICK_US : 0};
	struct sigaction action = {.sa_handler = on_tick, .sa_flags = SA_RESTART};

	if (shared == NULL || muted)
		return;
	sigemptyset(&action.sa_mask);
	sigaction(SIGVTALRM, &action, NULL);
	setitimer(ITIMER_VIRTUAL, &(struct itimerval){tick, tick}, NULL);
}

void
status_set_remains(const char *text)
{
	remains = text;
}

void
status_interrupted(void)
{
	struct line line = {.length = 0};

	if (shared == NULL || getpid() != opener)
		return;
	status_erase();
	if (remains != NULL)
		safe_output_write(STDOUT_FILENO, remains, strlen(remains));
	put(&line, "Interrupted: ");
	if (!put_texts(&line))
		line.length -= strlen(": ");
	put(&line, ".\n");
	say(line.text, line.length);
}

void
status_mute(void)
{
	muted = true;
}

void
status_before_exec(bool shares)
{
	char value[16] = "off";

	if (shares && memory_file != -1 && fcntl(memory_file, F_SETFD, 0) != -1)
		snprintf(value, sizeof(value), "%d", memory_file);
	setenv(STATUS_VARIABLE, value, 1);
}

/* Returns the descriptor that status_before_exec() has named, or -1. */
static int
inherited_file(const char *value)
{
	const int fd = value != NULL ? (int)strtol(value, NULL, 10) : 0;
	struct stat file;

	if (fd <= STDERR_FILENO || fstat(fd, &file) == -1 || file.st_nlink != 0 || file.st_size != sizeof(*shared))
		return -1;
	fcntl(fd, F_SETFD, FD_CLOEXEC);
	return fd;
}

static int
new_file(void)
{
	const int fd = os_unnamed_file();

	if (fd == -1 || ftruncate(fd, sizeof(*shared)) == 0)
		return fd;
	close(fd);
	return -1;
}

void
status_open(void)
{
	const char *wanted = getenv(STATUS_VARIABLE), *terminal = getenv("TERM");
	const int inherited = inherited_file(wanted);
	void *memory;

	memory_file = inherited != -1 ? inherited : new_file();
	memory = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
	    MAP_SHARED | (memory_file == -1 ? MAP_ANONYMOUS : 0), memory_file, 0);
	if (memory == MAP_FAILED)
		return;
	shared = memory;
	if (inherited == -1) {
		shared->began = stopwatch_seconds();
		shared->due = shared->began + FIRST_S;
	}
	output = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	opener = getpid();
	live = isatty(output) == 1 && (terminal == NULL || strcmp(terminal, "dumb") != 0);
	muted = inherited != -1 || (wanted != NULL && strcmp(wanted, "off") == 0);
	atexit(status_erase);
}
