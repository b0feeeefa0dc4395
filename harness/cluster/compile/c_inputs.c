/* The preprocessor has just named its version and each header, so a new header that hides another one counts, too. */
#include "c_inputs.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "harness/os/file_read.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/value/digest.h"
#include "harness/value/listing.h"
#include "harness/value/path_digest.h"
#include "watched.h"

/* Each list ends with NULL. These flags read or write files of which the preprocessor tells nothing. */
static const char *const open_flags[] = {"[!-]*", "-[BLMTXl]*", "-W[alp],*", "--*", "-specs*", "-static*",
    "-save-temps*", "-gsplit*", "-fplugin*", "-f*profile*", "-f*list=*", "-f*coverage*", NULL};
static const char *const system_libraries[] = {"-lm", "-pthread", "-lpthread", "-lrt", "-ldl", "-ljansson", NULL};

/* With these, a source can depend on the date or on other files, or include other headers in each kind of build. */
static const char *const open_words[] = {"__DATE__", "__TIME", "incbin", "#embed", "__has_include", "__has_feature",
    "__SANITIZE", "__OPTIMIZE", "__STDC_VERSION__", "__STRICT_ANSI__", "_REENTRANT", NULL};

static const char *const variables[] = {
    "PATH", "LD_RUN_PATH", "LANG", "LANGUAGE", "LC_ALL", "LC_CTYPE", "LC_MESSAGES", "GCC_COLORS", NULL};

/* Returns whether each word of the text matches one of the patterns, or else whether none does. */
static bool
all_words(struct arena *arena, const char *text, bool match, const char *const *patterns)
{
	char *rest = arena_printf(arena, "%s", text);

	for (const char *word; (word = strsep(&rest, " \t\n")) != NULL;) {
		const char *const *pattern = patterns;

		while (*pattern != NULL && fnmatch(*pattern, word, 0) != 0)
			pattern++;
		if (*word != '\0' && (*pattern != NULL) != match)
			return false;
	}
	return true;
}

static bool
has_closed_flags(const struct c_program *p)
{
	const char *cc = p->request.cc, *flags = cc + strlen(cc);

	if (strstr(cc, " -") != NULL)
		flags = strstr(cc, " -");
	return all_words(p->arena, flags, false, open_flags) &&
	       all_words(p->arena, p->request.cflags, false, open_flags) &&
	       all_words(p->arena, p->libraries, true, system_libraries);
}

/* Adds the contents of one of the program's own files. Returns false if it has an open word. */
static bool
add_own_file(uint64_t *digest, const char *path)
{
	struct buffer text = {0};
	bool is_closed = file_read(&text, path, FILE_READ_ALL);

	for (const char *const *word = open_words; *word != NULL; word++)
		is_closed &= strstr(buffer_string(&text), *word) == NULL;
	*digest = digest_bytes(*digest, text.bytes, text.length);
	buffer_free(&text);
	return is_closed;
}

/* A line that names a header has a dot for each level of inclusion, and a space. */
static uint64_t
add_headers(const struct c_program *p, uint64_t digest)
{
	char *rest = arena_printf(p->arena, "%s", p->preprocessing);

	for (const char *line; (line = strsep(&rest, "\n")) != NULL;) {
		const size_t level = strspn(line, ".");
		const char *path = level > 0 && line[level] == ' ' ? c_program_path(p, line + level + 1) : NULL;

		digest = digest_bytes(digest, line, strlen(line));
		if (path != NULL)
			digest = watched_is_of_system(path) ? digest_number(digest, path_stamp(path))
							    : path_digest(digest, path);
	}
	return digest;
}

/* $CC may be a script, or have several words. */
static uint64_t
add_compiler(const struct c_program *p, uint64_t digest)
{
	char *rest = arena_printf(p->arena, "%s", *p->request.cc != '\0' ? p->request.cc : "cc");

	for (const char *word; (word = strsep(&rest, " ")) != NULL;) {
		char *found = os_find_in_path(word);
		const char *path = found != NULL ? found : c_program_path(p, word);

		if (file_is_regular(path))
			digest = digest_number(digest, path_stamp(path));
		free(found);
	}
	for (const char *const *name = variables; *name != NULL; name++) {
		const char *value = getenv(*name);

		digest = digest_bytes(digest, value, value != NULL ? strlen(value) : 0);
	}
	return digest;
}

/* The linker looks there before it looks into the system's folders. */
static uint64_t
add_library_path(const struct c_program *p, uint64_t digest)
{
	const char *folders = getenv("LIBRARY_PATH");
	char *rest = folders != NULL ? arena_printf(p->arena, "%s", folders) : NULL;

	for (const char *folder; (folder = strsep(&rest, ":")) != NULL;)
		for (char **path = listing_paths(p->arena, c_program_path(p, folder), "/lib*"); *path != NULL; path++)
			digest = digest_number(digest, path_stamp(*path));
	return digest;
}

static uint64_t
stamp_of_libraries(void)
{
	return digest_number(path_stamp(home_path(HOME_NODE_LIBRARY)), path_stamp(home_path(HOME_HARNESS_LIBRARY)));
}

uint64_t
c_inputs_digest(const struct c_program *p)
{
	uint64_t digest = stamp_of_libraries();

	if (p->preprocessing == NULL || !has_closed_flags(p))
		return C_INPUTS_UNKNOWN;
	for (size_t i = 0; i < p->files.count; i++)
		if (!add_own_file(&digest, p->files.items[i]))
			return C_INPUTS_UNKNOWN;
	digest = path_digest(digest, arena_printf(p->arena, "%s/common/checked", home_path(HOME_HEADERS)));
	return add_library_path(p, add_compiler(p, add_headers(p, digest)));
}

uint64_t
c_inputs_edition(const struct c_program *p)
{
	uint64_t edition = stamp_of_libraries();

	for (size_t i = 0; i < p->files.count; i++)
		edition = path_digest(digest_number(edition, path_stamp(p->files.items[i])), p->files.items[i]);
	return edition;
}
