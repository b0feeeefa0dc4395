/* Small pieces of English. */
#include "words.h"

#include "harness/network/loop.h"
#include "harness/value/excerpt.h"

#define VALUE_MAX 60
#define NAMES_MAX 6

const char *
words_time(struct arena *arena, int64_t ns)
{
	return arena_printf(arena, "%.3f s", (double)ns / S_NS);
}

const char *
words_duration(struct arena *arena, int64_t ns)
{
	if (ns >= S_NS)
		return arena_printf(arena, "%.1f s", (double)ns / S_NS);
	return arena_printf(arena, "%.*f ms", ns < 10 * MS_NS ? 1 : 0, (double)ns / MS_NS);
}

const char *
words_value(struct arena *arena, const struct value *value)
{
	struct buffer json = {0}, text = {0};

	json_write(&json, value);
	excerpt_items(&text, json.bytes, json.length, VALUE_MAX);
	buffer_free(&json);
	return words_take(arena, &text);
}

const char *
words_article(struct arena *arena, const char *word)
{
	return arena_printf(arena, "%s %s", word[0] != '\0' && strchr("aeiou", word[0]) != NULL ? "an" : "a", word);
}

const char *
words_count(struct arena *arena, size_t count, const char *noun)
{
	return arena_printf(arena, "%zu %s%s", count, noun, count == 1 ? "" : "s");
}

const char *
words_list(struct arena *arena, const char *const *names, size_t count)
{
	size_t shown = count > NAMES_MAX ? NAMES_MAX - 1 : count;
	const char *text = count > 0 ? names[0] : "";

	for (size_t i = 1; i < shown; i++)
		text = arena_printf(arena, "%s%s %s", text, i + 1 == count ? " and" : ",", names[i]);
	return shown == count ? text : arena_printf(arena, "%s and %zu others", text, count - shown);
}

const char *
words_names(struct arena *arena, const struct value *names)
{
	const size_t count = names != NULL && (value_is_sequence(names) || names->type == VALUE_SET) ? names->count : 0;
	const char **texts = arena_alloc(arena, count * sizeof(*texts));

	for (size_t i = 0; i < count; i++)
		texts[i] = value_at(names, i)->type == VALUE_STRING ? value_at(names, i)->text : "?";
	return words_list(arena, texts, count);
}

const char *
words_join(struct arena *arena, const char *first, const char *separator, const char *second)
{
	if (second == NULL || *second == '\0')
		return first;
	return first == NULL || *first == '\0' ? second : arena_printf(arena, "%s%s%s", first, separator, second);
}

const char *
words_take(struct arena *arena, struct buffer *buffer)
{
	const char *text = arena_printf(arena, "%s", buffer_string(buffer));

	buffer_free(buffer);
	return text;
}
