/* Compares ids, accounts and names. */
#include "platform_match.h"

#include <ctype.h>
#include <string.h>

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

/* Names of files lose blanks and punctuation. */
static const char *
letters_of(struct arena *arena, const char *first, const char *second)
{
	char *letters = arena_printf(arena, "%s%s", first, second), *end = letters;

	for (const unsigned char *c = (unsigned char *)letters; *c != '\0'; c++)
		if (*c >= 0x80 || isalnum(*c))
			*end++ = (char)tolower(*c);
	*end = '\0';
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
