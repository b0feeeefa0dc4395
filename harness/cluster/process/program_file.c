/* Recognises a file by its first bytes, as the kernel and file(1) do. */
#include "program_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "common/runtime/storing.h"
#include "harness/cluster/compile/unbuilt.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/shell/pasted.h"

#define HEAD 512 /* how many bytes of a file are examined */

/* ---- where it is ------------------------------------------------------------------ */

static bool
is_file(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && !S_ISDIR(status.st_mode);
}

bool
program_is_in_path(const char *bin)
{
	char *found = os_is_program(bin) ? NULL : os_find_in_path(bin);

	free(found);
	return found != NULL;
}

/* Recognises the name of a file with typographic characters in it, and a whole command in one word. */
static void
explain_missing(const char *bin, struct buffer *error)
{
	const size_t length = strcspn(bin, " ");
	struct buffer plain = {0}, first = {0};

	buffer_append(&first, bin, length);
	pasted_plain(bin, &plain);
	if (pasted_character(bin) != NULL && is_file(buffer_string(&plain)))
		buffer_printf(error, "; it has %s in it: %s is there", pasted_character(bin), buffer_string(&plain));
	else if (os_is_program(buffer_string(&first)) || program_is_in_path(buffer_string(&first)))
		buffer_printf(error, "; leave out the quotes, and end the command with: %s --%s", buffer_string(&first),
		    bin + length);
	else if (strchr(bin, '/') == NULL)
		buffer_append_string(error, ", neither here nor in PATH");
	buffer_free(&plain);
	buffer_free(&first);
}

char *
program_find(const char *bin, struct buffer *error)
{
	char *path = os_is_program(bin) ? NULL : os_find_in_path(bin);
	struct buffer advice = {0};

	if (path != NULL || (path = realpath(bin, NULL)) == NULL) {
		if (path == NULL) {
			int reason = errno;

			buffer_printf(error, "cannot start %s: %s", bin, strerror(reason));
			if (reason == ENOENT)
				explain_missing(bin, error);
		}
		return path;
	}
	if (!unbuilt_advise(bin, &advice) && is_file(path))
		return path;
	buffer_printf(error, "cannot start %s: %s", bin, advice.length > 0 ? buffer_string(&advice) : strerror(EISDIR));
	buffer_free(&advice);
	free(path);
	return NULL;
}

int
program_script(char *const args[])
{
	struct stat status;

	for (int i = 0; args != NULL && args[i] != NULL; i++)
		if (args[i][0] != '-' && stat(args[i], &status) == 0 && S_ISREG(status.st_mode))
			return args[i][0] == '/' ? -1 : i;
	return -1;
}

bool
program_is_module_flag(const char *before, const char *word)
{
	const char *slash = strrchr(before, '/'), *name = slash != NULL ? slash + 1 : before;

	return strcmp(word, "-m") == 0 && (strncmp(name, "python", 6) == 0 || strncmp(name, "pypy", 4) == 0);
}

/* The module "a.b" is here if the folder a is, and "a" also if a.py is. */
static bool
is_local_module(const char *module)
{
	struct buffer path = {0};
	bool is_here;

	buffer_append(&path, module, strcspn(module, "."));
	is_here = access(buffer_string(&path), F_OK) == 0;
	buffer_append_string(&path, ".py");
	is_here = is_here || is_file(buffer_string(&path));
	buffer_free(&path);
	return is_here;
}

bool
program_runs_local_module(const char *bin, char *const args[])
{
	/* The words after a script are its own. */
	for (; args != NULL && *args != NULL && !is_file(*args); args++)
		if (program_is_module_flag(bin, *args))
			return args[1] != NULL && is_local_module(args[1]);
	return false;
}

/* ---- what it is --------------------------------------------------------------------- */

static size_t
read_head(const char *path, unsigned char head[HEAD])
{
	int saved = errno, fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t length = fd != -1 ? read(fd, head, HEAD) : 0;

	if (fd != -1)
		close(fd);
	errno = saved;
	return length > 0 ? (size_t)length : 0;
}

static bool
begins(const unsigned char *head, size_t length, const char *magic, size_t size)
{
	return length >= size && memcmp(head, magic, size) == 0;
}

static uint32_t
little(const unsigned char *bytes, int count)
{
	uint32_t number = 0;

	while (count-- > 0)
		number = number << 8 | bytes[count];
	return number;
}

struct number_name {
	uint32_t number;
	const char *name;
};

static const char *
name_of(const struct number_name *names, uint32_t number)
{
	while (names->name != NULL && names->number != number)
		names++;
	return names->name != NULL ? names->name : "another processor";
}

/* From elf(5); macOS has no <elf.h>. */
enum { ELF_BYTE_ORDER = 5, ELF_BIG_ENDIAN = 2, ELF_OBJECT = 1 };

static const struct number_name elf_machines[] = {
    {3, "x86 (32 bits)"},
    {62, "x86_64"},
    {40, "ARM (32 bits)"},
    {183, "aarch64"},
    {243, "RISC-V"},
    {21, "ppc64"},
    {22, "s390x"},
    {8, "MIPS"},
    {0, NULL},
};

static const struct number_name mach_machines[] = {
    {0x01000007, "x86_64"},
    {0x0100000c, "arm64"},
    {0, NULL},
};

/* Files that people mistake for programs, by their first bytes. */
static const struct {
	const char *magic;
	size_t size;
	const char *what, *advice;
} formats[] = {
    {"MZ", 2, "it is a program for Windows", NULL},
    {"\xca\xfe\xba\xbe\0\0\0", 7, "it is compiled Java, or a program for macOS", "a class is run with --bin java"},
    {"PK\3\4", 4, "it is an archive", "a jar is run with --bin java -- -jar FILE"},
    {"\0asm", 4, "it is WebAssembly", "run it with its runtime: --bin RUNTIME -- FILE"},
    {"\x1f\x8b", 2, "it is a compressed file", "unpack it"},
    {"!<arch>", 7, "it is a library", "give the program that is linked with it"},
    {"\xff\xfe", 2, "it is text in UTF-16", "write it as UTF-8"},
};

/* Appends the reason, then what to do. For ELF and Mach-O files it also names their processor. */
static void
explain_format(const unsigned char *head, size_t length, struct buffer *text)
{
	struct utsname here;
	const char *advice = NULL;

	buffer_append_string(text, ": ");
	if (length == 0) {
		buffer_append_string(text, "it is empty");
		return;
	}
	if (begins(head, length, "\177ELF", 4) && length >= 20) {
		bool big = head[ELF_BYTE_ORDER] == ELF_BIG_ENDIAN;
		uint32_t type = head[16 + big], machine = little(head + 18, 2);

		if (type == ELF_OBJECT) {
			buffer_append_string(text, "it is an object file; give the program that it is linked into");
			return;
		}
		if (big)
			machine = (machine & 0xff) << 8 | machine >> 8;
		buffer_printf(text, "it is a program for %s", name_of(elf_machines, machine));
	} else if (length >= 8 && (little(head, 4) | 1) == 0xfeedfacf) {
		buffer_printf(text, "it is a program for macOS on %s", name_of(mach_machines, little(head + 4, 4)));
	} else {
		size_t i = 0, count = sizeof(formats) / sizeof(formats[0]);

		while (i < count && !begins(head, length, formats[i].magic, formats[i].size))
			i++;
		buffer_append_string(text, i < count ? formats[i].what : "it is neither a program nor a script");
		advice = i < count ? formats[i].advice : "";
	}
	if (advice == NULL && uname(&here) == 0)
		buffer_printf(text, ", and this is %s on %s; build it for this system", here.sysname, here.machine);
	else if (advice != NULL && advice[0] != '\0')
		buffer_printf(text, "; %s", advice);
}

bool
program_is_text(const char *path)
{
	unsigned char head[HEAD];
	size_t length = read_head(path, head);
	const unsigned char *newline = memchr(head, '\n', length);

	return length > 0 && !begins(head, length, "\x1f\x8b", 2) &&
	       memchr(head, '\0', newline != NULL ? (size_t)(newline - head) : length) == NULL;
}

void
program_doubt(const char *path, struct buffer *text)
{
	unsigned char head[HEAD];
	size_t length = read_head(path, head);
	const unsigned char *newline = memchr(head, '\n', length);

	if (!program_is_text(path))
		return;
	if (begins(head, length, "\xef\xbb\xbf", 3))
		buffer_printf(text,
		    "%s begins with a byte order mark, which hides its #! line; save it as UTF-8 without\n", path);
	else if (newline != NULL && newline > head && newline[-1] == '\r')
		buffer_printf(text,
		    "the lines of %s end with carriage returns, as on Windows; remove them: "
		    "perl -pi -e 's/\\r$//' %s\n",
		    path, path);
	else if (!begins(head, length, "#!", 2))
		buffer_printf(text,
		    "%s has no #! line, so the shell ran it; for Python, say, begin it with "
		    "#!/usr/bin/env python3\n",
		    path);
}

/* ---- why it does not start --------------------------------------------------------- */

/* The file exists, so ENOENT means that its interpreter or dynamic linker is missing. */
static void
explain_interpreter(const char *path, const unsigned char *head, size_t length, struct buffer *text)
{
	const char *line = (const char *)head + 2;
	size_t name;

	if (!begins(head, length, "#!", 2)) {
		buffer_append_string(text, ": it needs a dynamic linker that is not here; build it for this system, or "
					   "link it statically");
		return;
	}
	line += strspn(line, " \t");
	name = strcspn(line, " \t\r\n");
	if (line[name] == '\r')
		buffer_printf(text,
		    ": its first line ends with a carriage return, as on Windows; remove them all: "
		    "perl -pi -e 's/\\r$//' %s",
		    path);
	else
		buffer_printf(text, ": its first line wants %.*s, which is not there", (int)name, line);
}

void
program_explain(const char *path, int error, struct buffer *text)
{
	unsigned char head[HEAD + 1];
	size_t length = read_head(path, head);

	head[length] = '\0';
	if (error == ENOEXEC)
		explain_format(head, length, text);
	else if (error == ENOENT)
		explain_interpreter(path, head, length, text);
	else
		buffer_printf(text, ": %s", strerror(error));
	if (error != EACCES || access(path, X_OK) == 0)
		return;
	if (program_is_text(path) && strstr((const char *)head, "#!") == NULL)
		buffer_append_string(text,
		    "; it is a text without \"#!\": build it and name the program, or name its interpreter before it");
	else
		buffer_printf(text, "; make it executable: chmod +x %s", path);
}

/* ---- what a program is made of ---------------------------------------------------------- */

#define SEARCHED_BYTES_MAX ((size_t)64 << 20)

bool
program_has_text(const char *bin, const char *text)
{
	struct buffer program = {0}, error = {0};
	char *path = program_find(bin, &error);
	bool has = path != NULL && file_read(&program, path, SEARCHED_BYTES_MAX) && program.length > 0 &&
		   memmem(program.bytes, program.length, text, strlen(text) + 1) != NULL;

	free(path);
	buffer_free(&program);
	buffer_free(&error);
	return has;
}

bool
program_has_runtime(const char *bin)
{
	return program_has_text(bin, STORING_IDENTITY_KEY);
}
