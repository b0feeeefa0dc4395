/* Builds each line as a value, so that all texts are escaped. */
#include "answer.h"

#include <stdlib.h>

#include "harness/explain/words.h"
#include "harness/os/trouble.h"
#include "harness/value/excerpt.h"

void
answer_begin(struct answer_writer *a, const char *type)
{
	a->line = value_collection(&a->arena, VALUE_MAP);
	answer_text(a, "type", type);
}

void
answer_value(struct answer_writer *a, const char *name, const struct value *value)
{
	value_put_string(&a->arena, a->line, name, value);
}

void
answer_text(struct answer_writer *a, const char *name, const char *text)
{
	if (text != NULL)
		answer_value(a, name, value_string(&a->arena, text));
}

void
answer_number(struct answer_writer *a, const char *name, int64_t number)
{
	answer_value(a, name, value_int(&a->arena, number));
}

void
answer_edn(struct answer_writer *a, const char *name, const struct value *value, size_t max)
{
	struct buffer text = {0};

	excerpt_edn(&text, value, max);
	answer_text(a, name, words_take(&a->arena, &text));
}

FILE *
answer_open_text(struct answer_writer *a)
{
	if ((a->text.stream = open_memstream(&a->text.bytes, &a->text.length)) == NULL)
		trouble_err("memory");
	return a->text.stream;
}

void
answer_close_text(struct answer_writer *a, const char *name)
{
	if (fclose(a->text.stream) == EOF)
		trouble_err("memory");
	answer_text(a, name, a->text.length > 0 ? arena_copy(&a->arena, a->text.bytes, a->text.length) : NULL);
	free(a->text.bytes);
}

void
answer_end(struct answer_writer *a)
{
	struct buffer text = {0};

	json_write(&text, a->line);
	buffer_append_char(&text, '\n');
	a->bytes += fwrite(text.bytes, 1, text.length, a->out);
	fflush(a->out);
	buffer_free(&text);
	arena_clear(&a->arena);
}

void
answer_say(struct answer_writer *a, const char *type, const char *text)
{
	answer_begin(a, type);
	answer_text(a, "text", text);
	answer_end(a);
}

void
answer_free(struct answer_writer *a)
{
	arena_free(&a->arena);
}
