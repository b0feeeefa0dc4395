/* Reads the word, the environment or a binary's origin, and learns from the compiler which files it includes. */
#include "c_program.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <toolchain.h> /* generated: the flags that eddy's libraries were built for */
#include <unistd.h>

#include "c_compiler.h"
#include "c_origin.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/home.h"
#include "harness/os/trouble.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"
#include "harness/value/digest.h"
#include "harness/value/listing.h"
#include "tool.h"
#include "watched.h"

#define READ_MAX (1 << 20) /* the bytes of a file in which a text is looked for */

/* ---- lists ----------------------------------------------------------------- */

bool
c_list_has(const struct c_list *list, const char *word)
{
	for (size_t i = 0; i < list->count; i++)
		if (strcmp(list->items[i], word) == 0)
			return true;
	return false;
}

void
c_list_add(struct arena *arena, struct c_list *list, const char *word)
{
	if (c_list_has(list, word))
		return;
	if (list->count == list->capacity) {
		const char **old = list->items;

		list->capacity = 2 * list->count + 8;
		list->items = arena_alloc(arena, list->capacity * sizeof(*old));
		for (size_t i = 0; i < list->count; i++)
			list->items[i] = old[i];
	}
	list->items[list->count++] = word;
}

const char *
c_list_join(struct arena *arena, const struct c_list *list, const char *separator)
{
	struct buffer text = {0};
	const char *copy;

	for (size_t i = 0; i < list->count; i++)
		buffer_printf(&text, "%s%s", separator, list->items[i]);
	copy = arena_copy(arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return copy;
}

/* ---- the word -------------------------------------------------------------- */

bool
c_program_is_cxx(const char *file)
{
	return fnmatch("?*.cpp", file, 0) == 0 || fnmatch("?*.cc", file, 0) == 0 || fnmatch("?*.cxx", file, 0) == 0;
}

bool
c_program_is_source(const char *word)
{
	return fnmatch("?*.c", word, 0) == 0 || c_program_is_cxx(word);
}

bool
c_program_is_script(const char *file)
{
	struct buffer head = {0};
	const bool is_script =
	    file_is_regular(file) && file_read(&head, file, 2) && strcmp(buffer_string(&head), "#!") == 0;

	buffer_free(&head);
	return is_script;
}

/* Only a comma behind a suffix ends a path. */
struct c_list
c_program_split(struct arena *arena, const char *word)
{
	const bool may_be_several = c_program_is_source(word) && access(word, F_OK) == -1;
	struct c_list files = {0};

	for (const char *end = word; may_be_several && (end = strchr(end, ',')) != NULL; end++) {
		const char *file = arena_copy(arena, word, (size_t)(end - word));

		if (c_program_is_source(file)) {
			c_list_add(arena, &files, file);
			word = end + 1;
		}
	}
	c_list_add(arena, &files, word);
	return files;
}

const char *
c_program_join(struct arena *arena, char *const *words, int *count)
{
	const char *word = words[0];
	int taken = 1;

	for (; taken < *count && c_program_is_source(word) && c_program_is_source(words[taken]); taken++)
		word = arena_printf(arena, "%s,%s", word, words[taken]);
	*count = taken;
	return word;
}

static const char *
real_path(struct arena *arena, const char *path)
{
	char real[PATH_MAX];

	return realpath(path, real) != NULL ? arena_printf(arena, "%s", real) : NULL;
}

const char *
c_program_real_name(struct arena *arena, const char *word)
{
	const struct c_list files = c_program_split(arena, word);

	for (size_t i = 0; i < files.count; i++)
		if ((files.items[i] = real_path(arena, files.items[i])) == NULL)
			return NULL;
	return c_list_join(arena, &files, ",") + 1;
}

bool
c_program_mentions(const char *word, const char *text)
{
	struct arena arena = {0};
	const struct c_list files = c_program_split(&arena, word);
	struct buffer all = {0};
	bool is_found;

	for (size_t i = 0; i < files.count; i++)
		if (file_is_regular(files.items[i]))
			file_read(&all, files.items[i], READ_MAX);
	is_found = strstr(buffer_string(&all), text) != NULL;
	buffer_free(&all);
	arena_free(&arena);
	return is_found;
}

bool
c_program_has_record(const char *word)
{
	return c_program_mentions(word, "struct node_about") || c_program_mentions(word, "NODE_CATALOGUE(");
}

bool
c_program_has_entry(const char *word)
{
	return c_program_mentions(word, "main(") || c_program_mentions(word, "main (") ||
	       c_program_mentions(word, "struct program ");
}

/* ---- sources and flags ------------------------------------------------------- */

const char *
c_program_path(const struct c_program *p, const char *path)
{
	return path[0] == '/' ? path : arena_printf(p->arena, "%s/%s", p->request.directory, path);
}

/* Unlike tool_quote(), it leaves a flag a flag. */
static const char *
quote_word(struct arena *arena, const char *word)
{
	struct buffer quoted = {0};

	shell_words_quote(&quoted, word);
	word = arena_copy(arena, buffer_string(&quoted), quoted.length);
	buffer_free(&quoted);
	return word;
}

const char *
c_program_command(const struct c_program *p, const char *format, ...)
{
	const struct c_request *r = &p->request;
	const struct c_jansson jansson = c_compiler_jansson(p->name);
	const char *rest;
	va_list arguments;

	va_start(arguments, format);
	rest = arena_vprintf(p->arena, format, arguments);
	va_end(arguments);
	return arena_printf(p->arena,
	    "cd %s || exit; CC=%s CFLAGS=%s home=%s jansson_headers=%s jansson_folders=%s; %s",
	    quote_word(p->arena, r->directory),
	    quote_word(p->arena, *r->cc != '\0' ? r->cc : c_compiler_default(p->name)), quote_word(p->arena, r->cflags),
	    quote_word(p->arena, home_path(HOME_HEADERS)), quote_word(p->arena, jansson.headers),
	    quote_word(p->arena, jansson.folders), rest);
}

static const char *
setting(const char *name)
{
	const char *value = getenv(name);

	return value != NULL ? value : "";
}

static bool
has_cxx(struct arena *arena, const char *word)
{
	const struct c_list files = c_program_split(arena, word);

	for (size_t i = 0; i < files.count; i++)
		if (c_program_is_cxx(files.items[i]))
			return true;
	return false;
}

/* Returns the flag for the usual layout, with headers in include/ beside src/; or "". The shell splits flags at spaces.
 */
static const char *
include_flag(struct arena *arena, const char *word)
{
	const struct c_list files = c_program_split(arena, word);
	const char *folder = dirname(arena_printf(arena, "%s", files.items != NULL ? files.items[0] : word));
	const char *real = real_path(arena, folder), *flag = arena_printf(arena, " -I%s/../include", folder);

	return real != NULL && fnmatch("*/src", real, 0) == 0 && strpbrk(folder, " \t\n") == NULL &&
		       file_is_folder(flag + strlen(" -I"))
		   ? flag
		   : "";
}

/* A source among the flags of the compiler joins those in LDFLAGS. */
static struct c_request
request_of_user(struct arena *arena, const char *word)
{
	struct c_request r = {real_path(arena, "."), word, setting("CC"), "", setting("LDFLAGS")};
	char *rest = arena_printf(arena, "%s", setting("CFLAGS"));

	for (const char *flag, *before = ""; (flag = strsep(&rest, " \t\n")) != NULL; before = flag) {
		const char **to = flag[0] != '-' && c_program_is_source(flag) && strcmp(before, "-include") != 0
				      ? &r.ldflags
				      : &r.cflags;

		*to = arena_printf(arena, "%s %s", *to, flag);
	}
	own_command_needs(has_cxx(arena, word) ? (const char *const[]){"CXX", "CFLAGS", "CXXFLAGS", "LDFLAGS", NULL}
					       : (const char *const[]){"CC", "CFLAGS", "LDFLAGS", NULL});
	if (has_cxx(arena, word)) {
		r.cc = *setting("CXX") != '\0' ? setting("CXX") : "c++";
		r.cflags = arena_printf(arena, "-std=gnu++20 %s %s", r.cflags, setting("CXXFLAGS"));
	}
	r.cflags = arena_printf(arena, "%s%s", r.cflags, include_flag(arena, word));
	return r;
}

const char *
c_program_input(const struct c_program *p, const char *source)
{
	return arena_printf(p->arena, "%s%s", p->is_cxx && !c_program_is_cxx(source) ? "-w -std=gnu2x -x c " : "",
	    tool_quote(p->arena, source));
}

const char *
c_program_own_file(const struct c_program *p, const char *name)
{
	const char *path = real_path(p->arena, c_program_path(p, name));
	const char *ours = arena_printf(p->arena, "%s/common/", home_path(HOME_HEADERS));

	return file_is_regular(path) && strncmp(path, ours, strlen(ours)) != 0 ? path : NULL;
}

static void
add_file(struct c_program *p, const char *name)
{
	const char *path = c_program_own_file(p, name);

	watched_file(c_program_path(p, name));
	if (path != NULL)
		c_list_add(p->arena, &p->files, path);
}

static void
add_linked(struct c_program *p, const char *word)
{
	if (word[0] != '-' && c_program_is_source(word)) {
		c_list_add(p->arena, &p->sources, word);
	} else if (fnmatch("[!-]*.o", word, 0) == 0) {
		p->objects = arena_printf(p->arena, "%s %s", p->objects, quote_word(p->arena, word));
		add_file(p, word);
	} else {
		p->libraries = arena_printf(p->arena, "%s %s", p->libraries, quote_word(p->arena, word));
	}
}

/* The words are split and expanded as by the shell. */
static void
take_ldflags(struct c_program *p)
{
	char *rest = arena_printf(p->arena, "%s", p->request.ldflags);

	for (const char *word; (word = strsep(&rest, " \t\n")) != NULL;) {
		const char *folder = word[0] == '/' ? "" : c_program_path(p, "");
		char **path = listing_paths(p->arena, folder, word);

		if (*word != '\0' && *path == NULL)
			add_linked(p, word);
		for (; *word != '\0' && *path != NULL; path++)
			add_linked(p, *path + strlen(folder));
	}
}

/* Reads a word of a rule for make(1), and returns what follows it. */
static const char *
read_word(const char *at, struct buffer *word)
{
	for (; *at != '\0' && *at != ' ' && *at != '\n'; at++) {
		if ((at[0] == '\\' && (at[1] == ' ' || at[1] == '#')) || (at[0] == '$' && at[1] == '$'))
			at++;
		buffer_append_char(word, *at);
	}
	return at + strspn(at, " \n");
}

/* Visits each word of such rules. Their targets and backslashes pass for missing headers. */
static void
visit_rules(struct c_program *p, const char *rules, void (*visit)(struct c_program *, const char *name))
{
	while (*rules != '\0') {
		struct buffer word = {0};

		rules = read_word(rules, &word);
		visit(p, buffer_string(&word));
		buffer_free(&word);
	}
}

static void
add_header(struct c_program *p, const char *name)
{
	if (file_is_regular(c_program_path(p, name)))
		add_file(p, name);
}

void
c_program_add_headers(struct c_program *p, const char *rules)
{
	struct buffer text = {0};

	file_read(&text, rules, FILE_READ_ALL);
	visit_rules(p, buffer_string(&text), add_header);
	buffer_free(&text);
}

/* A missing header is watched where the compiler would look for it first. */
static void
foresee_header(struct c_program *p, const char *name)
{
	const char *path = real_path(p->arena, c_program_path(p, name));
	const bool is_node_h = path != NULL && fnmatch("*/node.h", path, 0) == 0;
	const char *algorithms = arena_printf(p->arena, "%s/nodes/", home_path(HOME_HEADERS));

	watched_file(c_program_path(p, name));
	for (size_t i = 0; path == NULL && watched_is_used() && i < p->sources.count; i++)
		watched_file(arena_printf(p->arena, "%s/%s",
		    dirname(arena_printf(p->arena, "%s", c_program_path(p, p->sources.items[i]))), name));
	p->uses_runtime |= is_node_h && c_program_mentions(path, "struct program {");
	p->uses_algorithms |= strncmp(name, algorithms, strlen(algorithms)) == 0;
	p->has_own_node_h |= is_node_h && c_program_own_file(p, name) != NULL;
}

/* Only a node on the runtime is compiled with eddy's headers. So this asks beforehand whether a source wants them. */
static void
foresee_headers(struct c_program *p, const char *source)
{
	char *rules;

	tool_ask(&(struct tool){.source = p->name, .quiet = true},
	    c_program_command(p, "$CC -MM -MG -w $CFLAGS $jansson_headers %s %s",
		TOOLCHAIN_CFLAGS " " TOOLCHAIN_ALGORITHMS, c_program_input(p, source)),
	    NULL, p->arena, &rules);
	visit_rules(p, rules, foresee_header);
}

static int
add_source(struct c_program *p, const char *source)
{
	add_file(p, source);
	if (access(c_program_path(p, source), R_OK) == -1)
		return tool_fail(EXIT_ARGUMENTS, "%s: %s", source, strerror(errno));
	if (!file_is_regular(c_program_path(p, source)))
		return tool_fail(EXIT_ARGUMENTS, "%s: not a file", source);
	foresee_headers(p, source);
	return 0;
}

int
c_program_open(struct c_program *p, struct arena *arena, const char *word)
{
	struct c_origin origin;
	int status = 0;

	*p = (struct c_program){.arena = arena, .name = word, .objects = "", .libraries = ""};
	if (c_program_is_source(word))
		p->request = request_of_user(arena, word);
	else if (c_origin_read(&origin, arena, word))
		p->request = origin.request;
	else
		return tool_fail(EXIT_ARGUMENTS, "%s: expected a C file, such as my-node.c", word);
	if (p->request.directory == NULL)
		trouble_err("the working directory");
	p->is_cxx = has_cxx(arena, p->request.sources);
	p->sources = c_program_split(arena, p->request.sources);
	/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): each word has at least one source */
	add_file(p, p->sources.items[0]); /* it comes first */
	take_ldflags(p);
	for (size_t i = 0; status == 0 && i < p->sources.count; i++)
		status = add_source(p, p->sources.items[i]);
	return status;
}

/* ---- facts ------------------------------------------------------------------- */

static const char *
variable_for(struct arena *arena, const char *word)
{
	const char *real = c_program_real_name(arena, word), *name = real != NULL ? real : word;

	return arena_printf(arena, "EDDY_FACTS_%016" PRIX64, digest_bytes(0, name, strlen(name)));
}

void
c_program_set_facts(const char *word, unsigned facts)
{
	struct arena arena = {0};

	if (setenv(variable_for(&arena, word), arena_printf(&arena, "%u", facts), 1) == -1)
		trouble_err("setenv");
	arena_free(&arena);
}

unsigned
c_program_facts(const char *word)
{
	struct arena arena = {0};
	const char *facts = setting(variable_for(&arena, word));

	arena_free(&arena);
	return (unsigned)strtoul(facts, NULL, 10);
}
