/* Finds the flag in any text, and skips its value by the rules of shell_words_quote(). */
#include "variables.h"

#include <string.h>

#include "buffer.h"

#define FLAG   "--env"
#define BLANKS " \t\n"

static const char *
end_of_word(const char *at, bool is_quoted)
{
	for (; *at != '\0' && (is_quoted || strchr(BLANKS, *at) == NULL); at++) {
		if (*at == '\'')
			is_quoted = !is_quoted;
		else if (*at == '\\' && !is_quoted && at[1] != '\0')
			at++;
	}
	return at;
}

const char *
variables_hide(struct arena *arena, const char *text)
{
	struct buffer hidden = {0};

	for (const char *flag = text; (flag = strstr(flag, FLAG)) != NULL;) {
		const char *behind = flag + strlen(FLAG);
		const bool is_one_word = *behind == '=';
		const char *word =
		    is_one_word ? flag - (flag > text && flag[-1] == '\'') : behind + strspn(behind, BLANKS);
		const char *name = is_one_word ? behind + 1 : word + (*word == '\'');
		const int length = (int)strcspn(name, "=" BLANKS);

		if (word == behind || name[length] != '=') {
			flag = behind;
			continue;
		}
		buffer_printf(
		    &hidden, "%.*s" FLAG " %.*s", (int)((is_one_word ? word : flag) - text), text, length, name);
		flag = text = end_of_word(name + length, *word == '\'');
	}
	text = arena_printf(arena, "%s%s", buffer_string(&hidden), text);
	buffer_free(&hidden);
	return text;
}
