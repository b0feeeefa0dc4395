/* Takes any bytes as a request of the page that plays with a cluster. The answer is lines of JSON, each with a type. */
#include <assert.h>
#include <jansson.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "harness/play/play.h"

#define INPUT_MAX 1024

/* This node has no timers, so a run is short whatever times the request names. */
static const char head[] = "format 2\nrun -w broadcast --node broken:broadcast-once --node-count 3 --topology total "
			   "--latency 100 --rate 5 --time-limit 1 --message-limit 2000 --seed 1\n";

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

/* An error may quote bytes that are not UTF-8, or half a surrogate pair. A browser takes both, unlike jansson. */
static void
replace_bad_unicode(char *text)
{
	for (; *text != '\0'; text++)
		if ((unsigned char)*text >= 0x80)
			*text = '?';
		else if (strncasecmp(text, "\\ud", 3) == 0)
			text[2] = '1';
}

static void
check_lines(const char *answer, size_t length)
{
	assert(length > 0 && strlen(answer) == length && answer[length - 1] == '\n');
	for (const char *at = answer; *at != '\0'; at += strcspn(at, "\n") + 1) {
		json_auto_t *line = json_loadb(at, strcspn(at, "\n"), JSON_ALLOW_NUL, NULL);

		assert(json_is_string(json_object_get(line, "type")));
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char request[INPUT_MAX + 1] = "", *answer;
	size_t length;
	FILE *out;

	if (size > INPUT_MAX)
		return 0;
	memcpy(request, data, size);
	out = open_memstream(&answer, &length);
	assert(out != NULL);
	play_answer(head, request, out);
	fclose(out);
	replace_bad_unicode(answer);
	check_lines(answer, length);
	free(answer);
	return 0;
}
