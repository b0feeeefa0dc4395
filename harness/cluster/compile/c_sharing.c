/* A function is safe to share if it keeps no state, and asks the system nothing. So is all of eddy's own library. */
#include "c_sharing.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "harness/os/file_read.h"
#include "harness/os/home.h"

/* The first member of an archive is the index of its symbols, each of which ends with a NUL. */
#define INDEX_SIZE_AT 56
#define INDEX_AT      68

#define CXX_THREAD "_M_start_thread" /* a part of the name with which libstdc++ starts a std::thread */

/* Patterns with spaces between them. A function that is missing here only makes a node slower. */
static const char safe[] =
    /* jansson, without its files and settings */
    "json_array* json_object json_object_[!s]* json_object_set* json_object_size json_string* json_integer* json_real* "
    "json_number_value json_true json_false json_null json_delete json_equal json_copy json_deep_copy json_*pack "
    "json_*pack_ex json_*sprintf json_load[sb] json_dump[sb] json_dump_callback json_load_callback "
    /* memory and text */
    "malloc calloc realloc reallocarray recallocarray aligned_alloc posix_memalign free memchr memrchr memcmp memcpy "
    "mempcpy memmove memmem memset bcmp bzero explicit_bzero st[rp]cpy st[rp][nl]cpy strcat str[nl]cat strcmp strncmp "
    "strcasecmp strncasecmp strverscmp strchr strrchr strchrnul strstr strcasestr strspn strcspn strpbrk strsep "
    "strtok_r strdup strndup strlen strnlen strerror strto[dfl] strtol[dl] strtoul strtoull strto[iu]max strtonum "
    "ato[fil] atoll sprintf snprintf asprintf vsprintf vsnprintf vasprintf sscanf vsscanf qsort qsort_r heapsort "
    "mergesort bsearch rand_r isalnum isalpha isblank iscntrl isdigit isgraph islower isprint ispunct isspace isupper "
    "isxdigit tolower toupper __ctype_* __maskrune __tolower __toupper _DefaultRuneLocale hton[ls] ntoh[ls] crc32 "
    /* numbers */
    "abs labs llabs div ldiv lldiv fabs* floor* ceil* *round *round[fl] trunc trunc[fl] fmin* fmax* fmod* sqrt* cbrt* "
    "pow pow[fl] exp exp[2fl] expm1 log log[2fl] log10 log1p erf erfc sin cos tan sinh cosh tanh asin acos atan atan2 "
    "tgamma rint lrint llrint modf hypot ldexp frexp "
    /* the log, and the end; a program that writes to any other stream also imports that or its maker */
    "stderr __stderrp fprintf vfprintf fputs fputc putc fwrite fflush json_dumpf perror warn warnx err errx exit abort "
    "__assert* __errno* __error "
    /* what compilers call */
    "_GLOBAL_OFFSET_TABLE_ __stack_chk_* __*chkstk* __*[sdt][if][23] __aarch64_* __*san_* __gcov_* memset_pattern*";

static const char *const clocks[] = {"time", "gettimeofday", "clock_gettime", "clock", "timespec_get", NULL};

/* Returns the name in the source. The headers of libc make __snprintf_chk and __isoc99_sscanf of it. */
static const char *
plain_name(struct arena *arena, const char *name)
{
	if (fnmatch("__isoc??_*", name, 0) == 0)
		return name + strlen("__isoc99_");
	if (fnmatch("__*_chk", name, 0) == 0)
		return arena_copy(arena, name + strlen("__"), strlen(name) - strlen("___chk"));
	return name;
}

static bool
is_listed(const char *name)
{
	char copy[sizeof(safe)], *rest = memcpy(copy, safe, sizeof(safe));

	for (const char *pattern; (pattern = strsep(&rest, " ")) != NULL;)
		if (fnmatch(pattern, name, 0) == 0)
			return true;
	return false;
}

/* That is much quicker than nm(1). */
static void
read_index(struct buffer *index)
{
	struct buffer head = {0};

	if (file_read(&head, home_path(HOME_NODE_LIBRARY), INDEX_AT) && head.length == INDEX_AT)
		file_read(index, home_path(HOME_NODE_LIBRARY),
		    INDEX_AT + strtoul(buffer_string(&head) + INDEX_SIZE_AT, NULL, 10));
	buffer_free(&head);
}

/* On macOS each name begins with an underscore. */
static bool
is_in_index(struct buffer *index, const char *name)
{
	for (const char *at = buffer_string(index), *end = at + index->length; at < end; at += strlen(at) + 1)
		if (strcmp(at + (*at == '_'), name) == 0)
			return true;
	return false;
}

static struct c_list
unsafe_imports(const struct c_object *o)
{
	struct arena *arena = o->program->arena;
	struct buffer index = {0};
	struct c_list unsafe = {0};

	read_index(&index);
	for (size_t i = 0; i < o->imports.count; i++) {
		const char *name = plain_name(arena, o->imports.items[i]);

		if (!is_listed(name) && !is_in_index(&index, name))
			c_list_add(arena, &unsafe, name);
	}
	buffer_free(&index);
	return unsafe;
}

int
c_sharing_examine(struct c_sharing *s, const struct c_object *o)
{
	struct arena *arena = o->program->arena;
	struct c_list variables = {0}, unsafe;
	int status;

	*s = (struct c_sharing){.facts = C_IS_COMPILED};
	if (c_list_has(&o->imports, "pthread_create") ||
	    strstr(c_list_join(arena, &o->imports, " "), CXX_THREAD) != NULL)
		s->facts |= C_HAS_THREADS;
	if (o->has_main) {
		s->facts |= C_HAS_MAIN | C_NEEDS_PROCESS | C_NEEDS_TRACER;
		return 0;
	}
	if ((status = c_object_variables(o, &variables)) != 0)
		return status;
	if ((unsafe = unsafe_imports(o)).count > 0) {
		s->facts |= C_NEEDS_PROCESS | C_NEEDS_TRACER | (c_object_calls(o, clocks) != NULL ? C_READS_CLOCK : 0);
		s->reason = arena_printf(arena, "uses%s", c_list_join(arena, &unsafe, ", ") + 1);
	}
	if ((s->has_variables = variables.count > 0)) {
		s->facts |= C_NEEDS_PROCESS;
		s->reason = arena_printf(arena, "%s%shas global variables:%s", unsafe.count > 0 ? s->reason : "",
		    unsafe.count > 0 ? ", and " : "", c_list_join(arena, &variables, " "));
	}
	return 0;
}
