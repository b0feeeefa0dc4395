/* Canonical text is in stores, so its bytes are fixed here. Sizes count as many bytes as the encoder writes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <math.h>
#include <stdlib.h>

#include "canonical.h"
#include "common/json/real.h"
#include "decode.h"
#include "encode.h"
#include "harness/value/random.h"

static void
expect_text(char *text, const char *wanted)
{
	assert_string_equal(text != NULL ? text : "none", wanted);
	free(text);
}

static void
spells_as_stores_do(void **state)
{
	static const struct {
		const char *ours, *other;
	} texts[] = {
	    {"0.10000000000000001", "0.1"},
	    {"4.9406564584124654e-324", "5e-324"},
	    {"10000000000000000.0", "1e16"},
	    {"5.6843418860808015e-14", "5.684341886080802e-14"},
	    {"[-0.0,100.0,0.0001,1.0000000000000001e-5,1e17]", "[-0.0,100.0,0.0001,1e-5,1e17]"},
	    {"{\"0.1\":[],\"a\":\"0.1\\u001F\\\\uabcd\\n\",\"ab\":[{},-10,false,null],\"\xc3\xa4\":2.2000000000000002}",
		"{\"0.1\":[],\"a\":\"0.1\\u001F\\\\uabcd\\n\",\"ab\":[{},-10,false,null],\"\xc3\xa4\":2.2}"},
	};
	json_auto_t *unsorted = json_pack("{s:i, s:i}", "b", 1, "a", 2);

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		json_auto_t *value = decode_json(texts[i].other, strlen(texts[i].other));

		expect_text(canonical_text(value), texts[i].ours);
		expect_text(canonical_other_text(value), texts[i].other);
		expect_text(canonical_respell(texts[i].other), texts[i].ours);
		expect_text(canonical_respell(texts[i].ours), "none");
		assert_int_equal(encode_length(value), strlen(texts[i].ours));
	}
	expect_text(canonical_text(unsorted), "{\"a\":2,\"b\":1}");
	expect_text(canonical_respell("no.json"), "none");
}

static void
reals_are_read_back(void **state)
{
	struct random random;

	(void)state;
	random_seed(&random, 1, "reals", 0);
	for (int i = 0; i < 3000; i++) {
		double real = ldexp((double)random_below(&random, 1ULL << 53), (int)random_below(&random, 2000) - 1100);
		char text[REAL_TEXT_MAX];

		real_text(text, real);
		assert_true(strtod(text, NULL) == real);
		real_text_shortest(text, -real);
		assert_true(strtod(text, NULL) == -real);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(spells_as_stores_do), cmocka_unit_test(reals_are_read_back)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
