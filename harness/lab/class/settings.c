/* Reads and writes grading.json. */
#include "settings.h"

#include <err.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>

#include "deadline.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/confinement.h"
#include "harness/value/digest.h"

#define DIGEST_BYTES (1 << 20)

/*
 * One pass of digest_bytes() can be undone, which would reveal a short secret. So the secret is repeated up to
 * DIGEST_BYTES. Stored gradings depend on this function, so it must never change.
 */
static const char *
digest_of(const struct submission *s)
{
	uint64_t digest = 0;

	if (s->secret == NULL)
		return NULL;
	for (size_t done = 0; done < DIGEST_BYTES; done += strlen(s->secret) + 1)
		digest = digest_bytes(digest, s->secret, strlen(s->secret));
	return arena_printf(s->arena, "%016" PRIx64, digest);
}

static bool
is_text_or_null(const json_t *value)
{
	return json_is_string(value) || json_is_null(value);
}

struct settings
settings_read(const struct submission *s)
{
	const char *path = folder_path(s->arena, s->out, SETTINGS_FILE);
	json_auto_t *stored = json_load_file(path, 0, NULL);
	const json_t *deadline = json_object_get(stored, "deadline"),
		     *digest = json_object_get(stored, "secret_digest");
	struct settings settings = {.is_known = folder_type(path) != 0};

	if (json_is_string(deadline))
		settings.deadline = deadline_parse(s->arena, json_string_value(deadline));
	if (json_is_string(digest))
		settings.digest = arena_printf(s->arena, "%s", json_string_value(digest));
	if (settings.is_known && (!is_text_or_null(digest) || (settings.deadline == NULL && !json_is_null(deadline))))
		errx(EXIT_ARGUMENTS, "%s is damaged: restore it, or grade the class into another folder with --out",
		    path);
	return settings;
}

/* The file is replaced in one step, so an interruption cannot damage it. */
void
settings_write(const struct submission *s, const char *deadline)
{
	const char *path = folder_path(s->arena, s->out, SETTINGS_FILE),
		   *draft = arena_printf(s->arena, "%s.new", path);
	json_auto_t *stored = json_pack("{s:s?, s:s?}", "deadline",
	    deadline != NULL ? deadline_in_words(s->arena, deadline) : NULL, "secret_digest", digest_of(s));

	if (json_dump_file(stored, draft, JSON_INDENT(1)) == -1 || rename(draft, path) == -1)
		err(EXIT_CRASH, "%s", path);
}

void
settings_check_secret(const struct settings *settings, const struct submission *s)
{
	const char *digest = digest_of(s);

	if (!settings->is_known)
		warnx(
		    "warning: %s is from an earlier release, so eddy cannot check that the secret is the same", s->out);
	else if (settings->digest == NULL && digest != NULL)
		errx(EXIT_ARGUMENTS,
		    "%s was graded without a secret: leave out --secret, and unset $" CONFINEMENT_SECRET, s->out);
	else if (settings->digest != NULL && (digest == NULL || strcmp(digest, settings->digest) != 0))
		errx(EXIT_ARGUMENTS,
		    "%s was graded with %s secret: put the same one into $" CONFINEMENT_SECRET
		    ", or name another folder with --out",
		    s->out, digest == NULL ? "a" : "another");
}
