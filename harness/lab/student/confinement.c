/*
 * Tries the confinement and the languages before a class is marked. Otherwise a sandbox or an interpreter that does not
 * start would fail every student, and a sandbox that shows the class would go unnoticed.
 */
#include "confinement.h"

#include <err.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "harness/cluster/compile/checked_build.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/names.h"
#include "harness/os/os.h"
#include "harness/source/source.h"

#define REACHABLE        0711
#define SKELETON_LIMIT_S 600 /* to build a skeleton, and to run it, however short --stage-limit is */

static const char script[] =
    "for path; do [ ! -x \"$path\" ] && [ ! -r \"$path\" ] || "
    "{ echo \"submissions could read $path: move it, or close it to other users\"; exit 1; }; done";

/* How shells, compilers, linkers and interpreters name a cause. */
static const char error_symptoms[] = "error[: ]|out of memory|not found|cannot find|undefined|No such file|denied";

/* What bubblewrap says in a namespace in which AppArmor leaves it no rights. */
static const char apparmor_symptoms[] = "uid map: Permission denied|RTM_NEWADDR: Operation not permitted";
static const char apparmor_remedy[] =
    "Ubuntu's AppArmor does this from 24.04 on: it restricts user namespaces. To allow them for bubblewrap alone:\n"
    "  echo 'abi <abi/4.0>, profile bwrap /usr/bin/bwrap flags=(unconfined) { userns, }' |\n"
    "      sudo tee /etc/apparmor.d/bwrap && sudo apparmor_parser -r /etc/apparmor.d/bwrap\n"
    "Or for all programs, until the next boot:\n"
    "  sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0";

static const char sandbox_remedy[] =
    "It needs Linux, the package bubblewrap, and permission to create namespaces. In a container, root can use\n"
    "--confine user. If you trust the submissions, --confine limits grades them without a sandbox; they can then read\n"
    "and write everything that you can.";

bool
confinement_is(const struct submission *s, const char *how)
{
	return s->confine != NULL && strcmp(s->confine, how) == 0;
}

void
confinement_begin(struct submission *s)
{
	const char *secret = getenv(CONFINEMENT_SECRET);

	if (s->confine != NULL && !confinement_is(s, "sandbox") && !confinement_is(s, "user") &&
	    !confinement_is(s, "limits"))
		errx(EXIT_ARGUMENTS, "--confine takes sandbox, user or limits, not '%s'", s->confine);
	if (confinement_is(s, "user") && s->secret != NULL)
		errx(EXIT_ARGUMENTS,
		    "with --confine user, nodes could read --secret: put the secret into $" CONFINEMENT_SECRET);
	if (confinement_is(s, "user") && geteuid() != 0)
		errx(EXIT_ARGUMENTS, "--confine user needs root, since it runs each node as another user");
	if (confinement_is(s, "user") && !os_forbid_sockets())
		err(EXIT_CRASH, "--confine user needs Linux with seccomp");
	/* The tracer cannot follow into a sandbox, and a program may name any file as its source. */
	if (s->confine != NULL)
		setenv(SOURCE_VARIABLE, "off", 1);
	if (s->secret == NULL && secret != NULL && *secret == '\0')
		errx(EXIT_ARGUMENTS, "$" CONFINEMENT_SECRET " is empty: give it a value, or unset it");
	if (s->secret == NULL && secret != NULL)
		s->secret = arena_printf(s->arena, "%s", secret);
	unsetenv(CONFINEMENT_SECRET);
}

const char *
confinement_try(const struct submission *s)
{
	const char *out = folder_absolute(s->arena, s->out), *log = folder_path(s->arena, out, "log"), *why, *said;
	const char *const words[] = {kit_path(s->arena, KIT_CONFINE), s->confine, kit_path(s->arena, "."), "sh", "-c",
	    script, "sh", s->folder, out, NULL};
	bool works = confinement_is(s, "limits") || kit_run(s, NULL, log, words);

	said = folder_text(s->arena, ".", log, &why);
	folder_remove(log);
	if (works)
		return NULL;
	if (said == NULL)
		said = arena_printf(s->arena, "%s\n", why);
	if (confinement_is(s, "user"))
		return arena_printf(
		    s->arena, "--confine user does not work: %sdocs/reference/labs.md says what it needs.", said);
	return arena_printf(s->arena, "the sandbox does not work: %s%s", said,
	    name_match(s->arena, apparmor_symptoms, said) != NULL ? apparmor_remedy : sandbox_remedy);
}

/* Simulates the program in the folder, with init as its only request. *said gets what eddy printed. */
static bool
starts(const struct submission *s, const char *folder, const char **said)
{
	const char *log = arena_printf(s->arena, "%s.log", folder), *why;
	struct shell_words command = {.arena = s->arena};
	bool started;

	shell_words_add(&command, kit_path(s->arena, KIT_TRY));
	kit_add_program(s, folder, &command);
	started = kit_run(s, NULL, log, (const char *const *)command.items);
	if ((*said = folder_text(s->arena, ".", log, &why)) == NULL)
		*said = why;
	return started;
}

/* Returns the first line that names an error, or else the first that has any text. */
static const char *
cause_in(struct arena *arena, const char *said)
{
	for (const char *rest = said; *rest != '\0'; rest += strspn(rest, "\n ")) {
		const char *line = arena_copy(arena, rest, strcspn(rest, "\n"));

		if (name_match(arena, error_symptoms, line) != NULL)
			return line;
		rest += strlen(line);
	}
	said += strspn(said, "\n ");
	return *said != '\0' ? arena_copy(arena, said, strcspn(said, "\n")) : "it says nothing";
}

/* Builds the kit's empty node with one of its scripts, and starts it. Returns NULL, or the step that fails. */
static const char *
try_build(
    const struct submission *s, const struct language *language, const char *how, const char *folder, const char **said)
{
	const char *source = arena_printf(s->arena, "node%s", language->suffix);

	folder_create(folder, 0777);
	kit_copy_helper(s->arena, language, folder);
	folder_copy(s->arena, language->folder, folder, source);
	if (!kit_build(s, language, how, folder, source, folder, said))
		return "builds";
	if (strcmp(how, KIT_CHECK) == 0 && !checked_build_has_sanitizer(folder_path(s->arena, folder, "program")))
		return "builds";
	return starts(s, folder, said) ? NULL : "runs";
}

const char *
confinement_try_language(const struct submission *given, const struct language *language, const char **said)
{
	struct submission s = *given;
	const char *builds = folder_path(s.arena, s.out, "trial"), *folder, *fails, *which = "";
	mode_t mask = umask(022); /* as for a submission: the sandbox may have a user of its own */

	s.limit_s = MAX(s.limit_s, SKELETON_LIMIT_S);
	folder_remove(builds); /* of a grading that was interrupted */
	confinement_create_builds(&s, builds);
	folder = folder_path(s.arena, folder_absolute(s.arena, builds), "node");
	fails = try_build(&s, language, KIT_BUILD, folder, said);
	if (fails == NULL && folder_has(s.arena, language->folder, KIT_CHECK) && node_source_is_checked()) {
		fails = try_build(&s, language, KIT_CHECK, arena_printf(s.arena, "%s" KIT_CHECKED, folder), said);
		which = " with AddressSanitizer";
	}
	confinement_remove_builds(&s, builds);
	umask(mask);
	if (fails == NULL)
		return NULL;
	return arena_printf(s.arena,
	    "not even an empty node%s %s here%s (%s); install its tools under /usr, in the versions that "
	    "docs/reference/labs.md names",
	    language->suffix, fails, which, cause_in(s.arena, *said));
}

void
confinement_create_builds(const struct submission *s, const char *path)
{
	char place[] = "/tmp/eddy-build.XXXXXX";

	if (!confinement_is(s, "user"))
		folder_create(path, 0700);
	else if (mkdtemp(place) == NULL || chmod(place, REACHABLE) == -1 || symlink(place, path) == -1)
		err(EXIT_CRASH, "%s", place);
}

void
confinement_remove_builds(const struct submission *s, const char *path)
{
	folder_remove(folder_absolute(s->arena, path));
	folder_remove(path);
}
