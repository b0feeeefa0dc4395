/* Chooses among attempts. Their dates sort as texts, and have no time zone. */
#include "deadline.h"

#include <string.h>

#include "harness/lab/names.h"
#include "harness/options/start_date.h"

const char *
deadline_parse(struct arena *arena, const char *text)
{
	char **found =
	    name_match(arena, "^([0-9]{4}-[0-9]{2}-[0-9]{2})([ T-]([0-9]{2})[:-]([0-9]{2})([:-]([0-9]{2}))?)?$", text);
	const char *hour, *minute, *second;
	int64_t seconds;

	if (found == NULL)
		return NULL;
	hour = *found[3] != '\0' ? found[3] : "23";
	minute = *found[4] != '\0' ? found[4] : "59";
	second = *found[6] != '\0' ? found[6] : "59";
	if (*second > '5' || !start_date_parse(arena_printf(arena, "%sT%s:%s", found[1], hour, minute), &seconds))
		return NULL;
	return arena_printf(arena, "%s-%s-%s-%s", found[1], hour, minute, second);
}

const char *
deadline_in_words(struct arena *arena, const char *date)
{
	return arena_printf(arena, "%.10s %.2s:%.2s:%.2s", date, date + 11, date + 14, date + 17);
}

/* Counts the attempts up to a date, or with NULL all. *last gets the date of the last of these. */
static int
count_attempts(const struct student *student, const char *until, const char **last)
{
	int count = 0;

	*last = NULL;
	for (const struct roster_entry *entry = student->entries; entry != NULL; entry = entry->next) {
		const struct roster_entry *first = student->entries;

		if (entry->attempt == NULL || (until != NULL && strcmp(entry->attempt, until) > 0))
			continue;
		while (first->attempt == NULL || strcmp(first->attempt, entry->attempt) != 0)
			first = first->next;
		count += first == entry;
		if (*last == NULL || strcmp(entry->attempt, *last) > 0)
			*last = entry->attempt;
	}
	return count;
}

struct chosen_attempt
deadline_choose(struct arena *arena, struct student *student, const char *deadline)
{
	const char *last, *taken;
	const int all = count_attempts(student, NULL, &last), in_time = count_attempts(student, deadline, &taken);
	struct chosen_attempt chosen = {.is_dated = all > 0};

	if (all == 0)
		return chosen;
	if (taken == NULL) {
		student->late = true;
		chosen.refusal = arena_printf(
		    arena, "no attempt met the deadline; the last is dated %s", deadline_in_words(arena, last));
		return chosen;
	}
	for (struct roster_entry **entry = &student->entries; *entry != NULL;)
		if ((*entry)->attempt != NULL && strcmp((*entry)->attempt, taken) != 0)
			*entry = (*entry)->next;
		else
			entry = &(*entry)->next;
	if (all > 1)
		chosen.note = arena_printf(arena, "took attempt %d of %d, dated %s, the last one%s", in_time, all,
		    deadline_in_words(arena, taken), in_time < all ? " " DEADLINE_NOTE : "");
	return chosen;
}
