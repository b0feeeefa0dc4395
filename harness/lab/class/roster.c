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

/* ada_node.py, as students name their files when they are told to */
#define PREFIXED "^(.+)[-_ ]((node|repair|break-[0-9]+|judge-[0-9]+)\\.[a-z]+)$"

/* What the name of an entry says. */
struct claim {
	struct student student;
	const char *place, *attempt;
};

static bool
is_from_platform(struct arena *arena, const char *name, mode_t type)
{
	return export_name_read(arena, name, type == S_IFDIR, NULL).platform != PLATFORM_NONE;
}

static struct claim
claim_exported(const struct export_name *entry, const char *name, mode_t type)
{
	struct claim claim = {
	    .student = {.key = entry->key, .name = entry->name, .id = entry->id, .late = entry->is_late},
	    .place = entry->rest,
	    .attempt = *entry->attempt != '\0' ? entry->attempt : NULL};

	if (entry->platform == PLATFORM_CANVAS && entry->is_ambiguous)
		claim.student.id = "";
	if (*entry->rest != '\0')
		return claim;
	claim.place = entry->platform == PLATFORM_BLACKBOARD ? "receipt.txt" : type == S_IFDIR ? "." : name;
	if (type == S_IFDIR && entry->has_files)
		claim.student.label = name;
	return claim;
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
roster_add(struct roster *roster, const char *name, mode_t type, const char *const neighbours[2])
{
	struct arena *arena = roster->arena;
	const struct export_name entry = export_name_read(arena, name, type == S_IFDIR, neighbours);
	struct roster_entry **last;
	struct student *student;
	struct claim claim;

	if (is_left_out(name)) {
		if (strncmp(name, "._", 2) != 0 || strstr(roster->left_out, "._*") == NULL)
			roster->left_out = arena_printf(arena, "%s%s%s", roster->left_out,
			    *roster->left_out != '\0' ? ", " : "", strncmp(name, "._", 2) == 0 ? "._*" : name);
		return;
	}
	claim = entry.platform != PLATFORM_NONE ? claim_exported(&entry, name, type) : claim_plain(roster, name, type);
	if ((student = student_of(roster, claim.student.key)) == NULL) {
		student = &roster->students[roster->count++];
		*student = claim.student;
		student->label = student->key;
	}
	if (claim.student.label != NULL)
		student->label = claim.student.label;
	if (student->name == NULL || *student->name == '\0')
		student->name = entry.name;
	if (student->id == NULL || *student->id == '\0')
		student->id = claim.student.id != NULL ? claim.student.id : "";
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

/* Blackboard's receipt begins with "Name: Ada King (aking)". A group has no username, and its entries have its name. */
static void
read_receipt(const struct roster *roster, struct student *student)
{
	struct arena *arena = roster->arena;

	for (const struct roster_entry *entry = student->entries; entry != NULL; entry = entry->next) {
		char **line, **person, *text;
		const char *why, *in_key;

		if (entry->attempt == NULL ||
		    strcmp(strstr(entry->name, entry->attempt) + strlen(entry->attempt), ".txt") != 0 ||
		    (text = folder_text(arena, roster->folder, entry->name, &why)) == NULL)
			continue;
		text[strcspn(text, "\r\n")] = '\0';
		if ((line = name_match(arena, "^[^:]+: (.+)$", text)) == NULL)
			continue;
		person = name_match(arena, "^(.+) \\(([^()]+)\\) *$", line[1]);
		if ((in_key = strstr(student->key, line[1])) != NULL && strcmp(in_key, line[1]) == 0)
			person = NULL;
		student->name = person != NULL ? person[1] : line[1];
		student->id = person != NULL ? person[2] : "";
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

	if (is_from_platform(arena, folder_base(folder), S_IFDIR) || is_submission(arena, folder))
		return false;
	if (folder_has(arena, folder, SUBMITTERS) || name_match(arena, "-submissions$", folder) != NULL)
		return true; /* Gradescope's export, or the clones of GitHub Classroom */
	for (char **name = listing_names(arena, folder); name != NULL && *name != NULL; name++) {
		if (is_left_out(*name))
			continue;
		entries++;
		claimed += is_from_platform(arena, *name, folder_type(folder_path(arena, folder, *name)));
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
			roster_add(roster, names[i], folder_type(folder_path(arena, folder, names[i])),
			    (const char *const[]){i > 0 ? names[i - 1] : NULL, names[i + 1]});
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
