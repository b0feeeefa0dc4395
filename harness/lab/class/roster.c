/* Groups the entries of a class by student. */
#include "roster.h"

#include <err.h>
#include <stdlib.h>
#include <string.h>

#include "archive.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/names.h"

#define SUBMITTERS "submission_metadata.yml"

/* Each pattern is below an example. */

/* Ada King_123_assignsubmission_file_ is a folder, or else the prefix of each file. */
#define MOODLE "^((.+)_([0-9]+))_assignsubmission_([a-z]+)_?(.*)$"
/* Lab 1_aking_attempt_2030-01-31-23-59-00_node.py, and a receipt that ends with .txt. "attempt" may be translated. */
#define BLACKBOARD "^(.+_([^_]+))_[^_]+_([0-9]{4}(-[0-9]{2}){5})(_(.+)|\\.txt)$"
/* kingada_LATE_123_4567_node.py, with the numbers of the student and of the file; or kingada_123_text.html */
#define CANVAS "^([^_]+(_[^_0-9]+)*)_([0-9]+)_([0-9]+_(.+)|text\\.html|link\\.html)$"
/* ada_node.py, as students name their files when they are told to */
#define PREFIXED "^(.+)[-_ ]((node|repair|break-[0-9]+|judge-[0-9]+)\\.[a-z]+)$"

/* What the name of an entry says. */
struct claim {
	struct student student;
	const char *place, *attempt;
};

static bool
claim_moodle(struct arena *arena, const char *name, mode_t type, struct claim *claim)
{
	char **found = name_match(arena, MOODLE, name);
	bool whole;

	if (found == NULL)
		return false;
	whole = *found[5] == '\0' || *found[5] == '.';
	claim->student = (struct student){.key = found[1], .name = found[2], .id = found[3]};
	claim->place = !whole ? found[5] : type == S_IFDIR ? "." : name;
	if (whole && type == S_IFDIR && strcmp(found[4], "file") == 0)
		claim->student.label = name;
	return true;
}

static bool
claim_blackboard(struct arena *arena, const char *name, struct claim *claim)
{
	char **found = name_match(arena, BLACKBOARD, name);

	if (found == NULL)
		return false;
	claim->student = (struct student){.key = found[1], .id = found[2]};
	claim->place = *found[6] != '\0' ? found[6] : "receipt.txt";
	claim->attempt = found[3];
	return true;
}

static bool
claim_canvas(struct arena *arena, const char *name, struct claim *claim)
{
	char **found = name_match(arena, CANVAS, name), **late;

	if (found == NULL)
		return false;
	late = name_match(arena, "^(.+)_late$", found[1]);
	claim->student =
	    (struct student){.name = late != NULL ? late[1] : found[1], .id = found[3], .late = late != NULL};
	claim->student.key = arena_printf(arena, "%s_%s", claim->student.name, found[3]);
	claim->place = *found[5] != '\0' ? found[5] : found[4];
	return true;
}

/* Folders are never taken for Canvas' or Blackboard's: team_1_2_a and team_1_3_b are two submissions. */
static bool
claim_platform(struct arena *arena, const char *name, mode_t type, struct claim *claim)
{
	return claim_moodle(arena, name, type, claim) ||
	       (type != S_IFDIR && (claim_blackboard(arena, name, claim) || claim_canvas(arena, name, claim)));
}

enum platform
roster_platform(struct arena *arena, const char *name)
{
	struct claim claim;

	if (claim_moodle(arena, name, S_IFREG, &claim))
		return PLATFORM_MOODLE;
	if (claim_blackboard(arena, name, &claim))
		return PLATFORM_BLACKBOARD;
	return claim_canvas(arena, name, &claim) ? PLATFORM_CANVAS : PLATFORM_NONE;
}

/* A folder, an archive or a source that is named after its student. */
static struct claim
claim_plain(const struct roster *roster, const char *name, mode_t type)
{
	struct arena *arena = roster->arena;
	struct claim claim = {.student.key = name, .place = type == S_IFDIR ? "." : name};
	char **found;

	if (type == S_IFDIR)
		return claim;
	if (type != S_IFREG) {
		claim.student.unclaimed = "it is neither a folder nor a plain file (links are not followed)";
	} else if (archive_stem(name) > 0) {
		claim.student.key = arena_copy(arena, name, archive_stem(name));
	} else if ((found = name_match(arena, PREFIXED, name)) != NULL) {
		claim.student.key = found[1];
		claim.place = found[2];
	} else if (kit_language_of(roster->languages, name) != NULL &&
		   name_match(arena, "^(node|repair|helper|naive|main)[^a-z]", name) == NULL) {
		claim.student.key = arena_copy(arena, name, (size_t)(strrchr(name, '.') - name));
	} else {
		claim.student.unclaimed =
		    "the name of this file does not say whose it is: move it to a student's folder";
	}
	return claim;
}

static struct student *
student_of(struct roster *roster, const char *key)
{
	for (size_t i = 0; i < roster->count; i++)
		if (strcmp(roster->students[i].key, key) == 0 || strcmp(roster->students[i].label, key) == 0)
			return &roster->students[i];
	return NULL;
}

static bool
is_left_out(const char *name)
{
	return *name == '.' || folder_is_litter(name) || strcmp(name, SUBMITTERS) == 0;
}

void
roster_add(struct roster *roster, const char *name, mode_t type)
{
	struct arena *arena = roster->arena;
	struct roster_entry **last;
	struct student *student;
	struct claim claim = {0};

	if (is_left_out(name)) {
		if (strncmp(name, "._", 2) != 0 || strstr(roster->left_out, "._*") == NULL)
			roster->left_out = arena_printf(arena, "%s%s%s", roster->left_out,
			    *roster->left_out != '\0' ? ", " : "", strncmp(name, "._", 2) == 0 ? "._*" : name);
		return;
	}
	if (!claim_platform(arena, name, type, &claim))
		claim = claim_plain(roster, name, type);
	if ((student = student_of(roster, claim.student.key)) == NULL) {
		student = &roster->students[roster->count++];
		*student = claim.student;
		student->label = student->key;
	}
	if (claim.student.label != NULL)
		student->label = claim.student.label;
	if (student->name == NULL)
		student->name = "";
	if (student->id == NULL)
		student->id = "";
	student->late |= claim.student.late;
	for (last = &student->entries; *last != NULL;)
		last = &(*last)->next;
	*last = arena_alloc(arena, sizeof(**last));
	**last = (struct roster_entry){.name = name,
	    .attempt = claim.attempt,
	    .place = *folder_base(claim.place) != '.' || type == S_IFDIR ? claim.place : name};
}

/* ---- names that are not in the names of files ------------------------------------------- */

/* A group has several submitters. */
static const char *
add_scalar(struct arena *arena, const char *list, char *scalar)
{
	char *to = scalar;

	if (*scalar == '\'' || *scalar == '"') {
		char quote = *scalar;

		for (const char *from = scalar + 1; *from != '\0'; from++)
			if (*from != quote || *++from == quote)
				*to++ = *from;
			else
				break;
		*to = '\0';
	}
	return arena_printf(arena, "%s%s%s", list, *list != '\0' && *scalar != '\0' ? "; " : "", scalar);
}

/* The file is YAML as Ruby writes it. All but the submitters is skipped: it is indented otherwise, or under other keys.
 */
void
roster_read_submitters(struct roster *roster, FILE *file)
{
	struct student *student = NULL;
	bool submitters = false;
	char *line = NULL;
	size_t room = 0;

	while (getline(&line, &room, file) != -1) {
		char **found;

		line[strcspn(line, "\r\n")] = '\0';
		if (*line != ' ' && *line != '\0') {
			line[strcspn(line, ":")] = '\0';
			student = student_of(roster, line);
			submitters = false;
		} else if (strncmp(line, "  :", 3) == 0) {
			submitters = student != NULL && strcmp(line, "  :submitters:") == 0;
		} else if (submitters &&
			   (found = name_match(roster->arena, "^  [- ] :(name|sid): (.*)$", line)) != NULL) {
			const char **list = strcmp(found[1], "name") == 0 ? &student->name : &student->id;

			*list = add_scalar(roster->arena, *list, found[2]);
		}
	}
	free(line);
}

/* Blackboard's receipt begins with "Name: Ada King (aking)". */
static void
read_receipt(const struct roster *roster, struct student *student)
{
	for (const struct roster_entry *entry = student->entries; entry != NULL; entry = entry->next) {
		char **found = name_match(roster->arena, BLACKBOARD, entry->name), *text;
		const char *why;

		if (found == NULL || *found[6] != '\0' ||
		    (text = folder_text(roster->arena, roster->folder, entry->name, &why)) == NULL)
			continue;
		text[strcspn(text, "\r\n")] = '\0';
		if ((found = name_match(roster->arena, "^[^:]+: (.+) \\(([^()]+)\\)$", text)) != NULL) {
			student->name = found[1];
			student->id = found[2];
		}
	}
}

/* ---- the class ---------------------------------------------------------------------- */

static bool
is_submission(struct arena *arena, const char *folder)
{
	return folder_has(arena, folder, SUBMISSION_NOTES) ||
	       kit_language_in(arena, kit_languages(arena), folder, "node") != NULL;
}

/* Returns whether the only subfolder of a class is the class, and not its only student. */
static bool
is_class(struct arena *arena, const char *folder, bool packed)
{
	size_t entries = 0, claimed = 0;
	struct claim claim;

	if (claim_platform(arena, folder_base(folder), S_IFDIR, &claim) || is_submission(arena, folder))
		return false;
	if (folder_has(arena, folder, SUBMITTERS) || name_match(arena, "-submissions$", folder) != NULL)
		return true; /* Gradescope's export, or the clones of GitHub Classroom */
	for (char **name = listing_names(arena, folder); name != NULL && *name != NULL; name++) {
		if (is_left_out(*name))
			continue;
		entries++;
		claimed += claim_platform(arena, *name, folder_type(folder_path(arena, folder, *name)), &claim);
	}
	return claimed > 0 || (packed && entries > 1);
}

void
roster_read(struct roster *roster, struct arena *arena, const char *folder, const char *out, bool packed)
{
	const char *submitters = folder_path(arena, folder, SUBMITTERS);
	char **names = listing_names(arena, folder);
	size_t count = 0;
	FILE *file;

	if (names == NULL)
		err(EXIT_ARGUMENTS, "%s", folder);
	while (names[count] != NULL)
		count++;
	*roster = (struct roster){.arena = arena, .languages = kit_languages(arena), .folder = folder, .left_out = ""};
	if (count > ROSTER_ENTRIES_MAX) {
		roster->refusal =
		    arena_printf(arena, "has more than %d entries: grade it in parts", ROSTER_ENTRIES_MAX);
		return;
	}
	roster->students = arena_alloc(arena, (count + 1) * sizeof(*roster->students));
	for (size_t i = 0; i < count; i++)
		if (strcmp(folder_path(arena, folder, names[i]), out) != 0)
			roster_add(roster, names[i], folder_type(folder_path(arena, folder, names[i])));
	if (roster->count == 1 && roster->students->entries->next == NULL) {
		const char *only = folder_path(arena, folder, roster->students->entries->name);

		if (folder_type(only) == S_IFDIR && is_class(arena, only, packed)) {
			roster_read(roster, arena, only, out, false);
			return;
		}
	}
	if (roster->count == 0)
		roster->refusal = "has no submissions: it needs a folder or an archive for each student";
	else if (folder_has(arena, folder, SUBMISSION_NOTES))
		roster->refusal =
		    "is one submission, since it has " SUBMISSION_NOTES ": name a folder that has one for each student";
	for (size_t i = 0; i < roster->count; i++)
		read_receipt(roster, &roster->students[i]);
	if (folder_type(submitters) == S_IFREG && (file = fopen(submitters, "r")) != NULL) {
		roster_read_submitters(roster, file);
		fclose(file);
	}
}
