/* Compares ids, accounts and names. */
#include "platform_match.h"

#include <ctype.h>
#include <string.h>

#include "utf8.h"

/* Unicode's combining accents. */
#define ACCENTS_FROM 0x300
#define ACCENTS_TO   0x36f

typedef bool fits_fn(struct arena *, const struct book_student *, const struct author *);

/* Without Blackboard's receipt, which has the name, it is not known where the title ends and the username begins. */
static bool
has_id(struct arena *, const struct book_student *student, const struct author *author)
{
	if (author->platform != PLATFORM_BLACKBOARD || *author->name != '\0')
		return strcasecmp(student->id, author->id) == 0;
	for (const char *rest = author->label; (rest = strchr(rest, '_')) != NULL;)
		if (strcasecmp(student->id, ++rest) == 0)
			return true;
	return false;
}

/* The numbers in the names of Canvas' and Moodle's submissions are no accounts. */
static bool
has_account(struct arena *, const struct book_student *student, const struct author *author)
{
	const char *wanted = *author->id != '\0' ? author->id : author->label;

	if (*wanted == '\0' || author->platform == PLATFORM_CANVAS || author->platform == PLATFORM_MOODLE)
		return false;
	for (const char *const *account = student->accounts; *account != NULL; account++)
		if (strcasecmp(*account, wanted) == 0 ||
		    (strcspn(*account, "@") == strlen(wanted) && strncasecmp(*account, wanted, strlen(wanted)) == 0))
			return true;
	return false;
}

/* Returns the letters and digits of a name. Names of files lose punctuation, and may have their accents apart or none.
 */
static const char *
letters_of(struct arena *arena, const char *first, const char *second)
{
	static const char unaccented[] = "aaaaaaaceeeeiiiidnoooooxouuuuyts"
					 "aaaaaaaceeeeiiiidnoooooxouuuuyty"; /* from U+00C0 on */
	const char *name = arena_printf(arena, "%s%s", first, second), *end = strchr(name, '\0');
	char *letters = arena_zero(arena, strlen(name) + 4), *next = letters;

	while (name < end) {
		const unsigned char byte = (unsigned char)*name;
		int32_t c = utf8_next_strictly(&name, end);

		if (c == -1) /* a spreadsheet has saved it as Latin-1 */
			c = byte;
		if (c >= 0xc0 && c <= 0xff)
			*next++ = unaccented[c - 0xc0];
		else if (c < 0x80 && isalnum(c))
			*next++ = (char)tolower(c);
		else if (c > 0xff && (c < ACCENTS_FROM || c > ACCENTS_TO))
			next += utf8_put(next, c);
	}
	return letters;
}

static bool
has_name(struct arena *arena, const struct book_student *student, const struct author *author)
{
	const char *wanted = letters_of(arena, *author->name != '\0' ? author->name : author->label, "");

	return *wanted != '\0' && (strcmp(wanted, letters_of(arena, student->first_name, student->last_name)) == 0 ||
				      strcmp(wanted, letters_of(arena, student->last_name, student->first_name)) == 0);
}

static size_t
count_fitting(const struct platform_book *book, const struct author *author, fits_fn *fits, struct book_student **found)
{
	struct arena scratch = {0};
	size_t count = 0;

	for (size_t i = 0; i < book->count; i++)
		if (fits(&scratch, &book->students[i], author)) {
			*found = &book->students[i];
			count++;
		}
	arena_free(&scratch);
	return count;
}

size_t
platform_match(const struct platform_book *book, const struct author *author, struct book_student **found)
{
	size_t count;

	if (book->has_ids && author->platform == book->platform)
		return count_fitting(book, author, has_id, found);
	count = count_fitting(book, author, has_account, found);
	return count > 0 ? count : count_fitting(book, author, has_name, found);
}
