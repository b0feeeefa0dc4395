/* Resumes a grading. The digests depend on the secret, so they stay out of the folders that students may be given. */
#include "unfinished.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/file.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/kit.h"
#include "harness/options/start_date.h"
#include "harness/os/trouble.h"
#include "harness/value/digest.h"
#include "harness/value/path_digest.h"

#define FOLDER "unfinished-grading"
#define DATE   "date"
#define MARKED "marked" /* a folder with a file for each student */

/* --stage-limit is not among them, since a submission that exceeds it gets no mark. */
static uint64_t
digest_settings(const struct submission *s)
{
	const char *flags = arena_printf(s->arena, "%s %s %s", s->date, s->confine, s->secret != NULL ? s->secret : "");
	uint64_t digest = digest_bytes(0, flags, strlen(flags));

	digest = path_digest(digest, s->eddy);
	digest = path_digest(digest, s->lab->folder);
	return path_digest(digest, kit_path(s->arena, "."));
}

void
unfinished_open(struct unfinished *u, struct submission *s, bool is_update)
{
	const char *date, *why;
	int64_t seconds;

	*u = (struct unfinished){
	    .arena = s->arena, .folder = folder_path(s->arena, s->out, FOLDER), .is_update = is_update};
	u->is_resumed = folder_type(u->folder) == S_IFDIR;
	if (!u->is_resumed && !is_update) {
		if (folder_has(s->arena, s->out, SUBMISSION_MARKS))
			errx(EXIT_ARGUMENTS,
			    "%s exists already: name another folder with --out, or update one row with --student NAME",
			    s->out);
		folder_create(s->out, 0700);
		folder_create(u->folder, 0700);
	}
	if ((u->lock = open(s->out, O_RDONLY | O_CLOEXEC)) == -1)
		trouble_err("%s", s->out);
	if (flock(u->lock, LOCK_EX | LOCK_NB) == -1 && errno == EWOULDBLOCK)
		errx(EXIT_ARGUMENTS, "another eddy is grading into %s: wait for it, or name another folder with --out",
		    s->out);
	date = folder_text(s->arena, u->folder, DATE, &why);
	if (!s->date_given && date != NULL && start_date_parse(date, &seconds))
		s->date = date;
	if (!is_update)
		folder_write(s->arena, u->folder, DATE, s->date);
	u->settings = digest_settings(s);
}

const char *
unfinished_digest(const struct unfinished *u, const char *arranged)
{
	return arena_printf(u->arena, "%016" PRIx64, path_digest(u->settings, arranged));
}

bool
unfinished_recall(const struct unfinished *u, const char *student, const char *digest)
{
	const char *name = folder_path(u->arena, MARKED, student), *why;
	const char *noted = folder_text(u->arena, u->folder, name, &why);

	if (!u->is_update && noted != NULL && strcmp(noted, digest) == 0)
		return true;
	folder_remove(folder_path(u->arena, u->folder, name));
	return false;
}

void
unfinished_note(const struct unfinished *u, const char *student, const char *digest)
{
	if (u->is_resumed || !u->is_update)
		folder_write(u->arena, u->folder, folder_path(u->arena, MARKED, student), digest);
}

void
unfinished_close(const struct unfinished *u, bool has_ended)
{
	if (has_ended && !u->is_update)
		folder_remove(u->folder);
	close(u->lock);
}
