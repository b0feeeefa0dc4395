/* All nodes run one program, so a text is kept only for the first node that prints it. */
#include "node_warnings.h"

#include <string.h>

#include "harness/value/digest.h"
#include "harness/value/excerpt.h"

#define MARK        "@warning "
#define SHOWN_BYTES 300

void
node_warnings_take(struct node_warnings *w, struct arena *arena, const char *node, const char *line, size_t length)
{
	struct buffer text = {0};
	uint64_t digest;

	if (w->count == NODE_WARNINGS_MAX || length <= strlen(MARK) || memcmp(line, MARK, strlen(MARK)) != 0)
		return;
	digest = digest_bytes(0, line, length);
	for (size_t i = 0; i < w->count; i++)
		if (w->digests[i] == digest)
			return;
	w->digests[w->count++] = digest;

	if (w->lines != NULL)
		buffer_printf(&text, "%s\n", w->lines);
	buffer_printf(&text, "Warning from %s: ", node);
	excerpt_text(&text, line + strlen(MARK), length - strlen(MARK), SHOWN_BYTES);
	w->lines = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
}
