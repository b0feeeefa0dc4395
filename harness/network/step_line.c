/* Takes the line of a step apart. */
#include "step_line.h"

#include <ctype.h>

#include "common/json/plain.h"

#define DIGITS_MAX 18 /* so many always fit into an int64_t */

/* Reads a number and a blank. Returns what follows them, or NULL. `at` may be NULL, too. */
static const char *
read_number(const char *at, const char *end, int64_t *number)
{
	int digits = 0;

	if (at == NULL)
		return NULL;
	for (*number = 0; at < end && isdigit((unsigned char)*at) && digits < DIGITS_MAX; digits++)
		*number = *number * 10 + (*at++ - '0');
	return digits > 0 ? plain_word(at, end, " ") : NULL;
}

bool
step_line_parse(struct step_line *step, const char *line, size_t length)
{
	const char *end = line + length, *at = plain_word(line, end, "step c");

	at = read_number(at, end, &step->client);
	at = read_number(at, end, &step->msg_id);
	if (at == NULL || at == end)
		return false;
	step->text = at;
	step->length = (size_t)(end - at);
	return true;
}
