/* Lines of stderr: any bytes are taken without a crash, and what is kept for people is safe to print. */
#include <assert.h>
#include <ctype.h>
#include <stdint.h>
#include <string.h>

#include "harness/cluster/claims.h"
#include "harness/run/adversary/message_shape.h"
#include "harness/run/store/remarks.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
assert_printable(const char *text)
{
	for (; *text != '\0'; text++)
		assert(!iscntrl((unsigned char)*text));
}

/* The adversary's scanner and the keeper of states get the same lines: they must stay within any text. */
int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct claims claims = {0};
	struct remarks remarks = {0};

	for (size_t at = 0, length; at < size; at += length + 1) {
		const char *line = (const char *)data + at, *end = memchr(line, '\n', size - at), *text;

		length = end != NULL ? (size_t)(end - line) : size - at;
		text = claims_find(line, length);
		if (text != NULL && claims_state(text, length - (size_t)(text - line)) == NULL)
			claims_take(&claims, (struct claimant){.node = "n0"}, text, length - (size_t)(text - line));
		remarks_add(&remarks, REMARK_STATE, (struct remark_origin){.node = "n0"}, line, length);
		message_shape(line, length, true);
	}
	for (size_t i = 0; i < claims.places.count; i++)
		assert_printable(claims.places.items[i].name);
	for (int i = 0; claims.broken != NULL && i < 2; i++)
		assert_printable(claims.sides[i].value);
	claims_free(&claims);
	remarks_free(&remarks);
	return 0;
}
