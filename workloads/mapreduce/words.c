/* Counts words one after another. That is the result which every job must have. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "word_count.h"

const struct value *
job_splits(const struct op *invocation)
{
	const struct value *job = invocation->value;

	if (!value_is_pair(job) || job->items[0]->type != VALUE_INT || !value_is_sequence(job->items[1]))
		return NULL;
	for (size_t i = 0; i < job->items[1]->count; i++)
		if (job->items[1]->items[i]->type != VALUE_STRING)
			return NULL;
	return job->items[1];
}

int64_t
job_ms(const struct op *invocation)
{
	return invocation->value->items[0]->integer;
}

bool
job_has_counts(const struct op *completion)
{
	const struct value *counts = completion->value;

	for (size_t i = 0; counts->type == VALUE_MAP && i < counts->count; i += 2)
		if (counts->items[i]->type != VALUE_STRING)
			return false;
	return counts->type == VALUE_MAP;
}

/* Moves `at` to the next word of a string, and returns its length; 0 at the end. */
static size_t
next_word(const struct value *string, size_t *at)
{
	size_t end;

	while (*at < string->length && string->text[*at] == ' ')
		++*at;
	for (end = *at; end < string->length && string->text[end] != ' ';)
		end++;
	return end - *at;
}

static void
tally_add(struct tally *tally, struct arena *arena, const struct value *split)
{
	for (size_t at = 0, length; (length = next_word(split, &at)) > 0; at += length) {
		size_t known = tally->words.count;
		size_t number = value_table_add(&tally->words, value_string_n(arena, split->text + at, length));

		ARRAY_GROW(tally->counts, known, tally->capacity);
		if (number == known)
			tally->counts[number] = 0;
		tally->counts[number]++;
	}
}

void
tally_add_all(struct tally *tally, struct arena *arena, const struct value *splits)
{
	for (size_t i = 0; i < splits->count; i++)
		tally_add(tally, arena, splits->items[i]);
}

int64_t
tally_of(const struct tally *tally, const struct value *word)
{
	size_t number = value_table_find(&tally->words, word);

	return number < tally->words.count ? tally->counts[number] : 0;
}

const struct value *
tally_difference(const struct tally *tally, const struct value *counts)
{
	struct value_table reported = {0};
	const struct value *word = NULL;

	for (size_t i = 0; i < counts->count && word == NULL; i += 2) {
		const struct value *count = counts->items[i + 1];

		value_table_add(&reported, counts->items[i]);
		if (count->type != VALUE_INT || count->integer != tally_of(tally, counts->items[i]))
			word = counts->items[i];
	}
	for (size_t i = 0; i < tally->words.count && word == NULL; i++)
		if (tally->counts[i] != 0 && value_table_find(&reported, tally->words.values[i]) >= reported.count)
			word = tally->words.values[i];
	value_table_free(&reported);
	return word;
}

void
tally_free(struct tally *tally)
{
	value_table_free(&tally->words);
	free(tally->counts);
	*tally = (struct tally){0};
}

static bool
string_has_word(const struct value *string, const struct value *word)
{
	for (size_t at = 0, end = word->length; word->length > 0 && end <= string->length; at++, end++)
		if (memcmp(string->text + at, word->text, word->length) == 0 &&
		    (at == 0 || !isalnum((unsigned char)string->text[at - 1])) &&
		    (end == string->length || !isalnum((unsigned char)string->text[end])))
			return true;
	return false;
}

int64_t
word_mentions(const struct value *value, const struct value *word)
{
	int64_t count = 0;

	if (value->type == VALUE_STRING)
		return string_has_word(value, word);
	for (size_t i = 0; (value->type == VALUE_MAP || value_is_sequence(value)) && i < value->count; i++)
		count += word_mentions(value_at(value, i), word);
	return count;
}
