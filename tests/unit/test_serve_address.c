/* Under which names `eddy serve` answers. No socket is opened here. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include <cmocka.h>

#include "harness/cli/serve_address.h"

static bool
answers(const char *host, const char *header)
{
	struct serve_address address;

	assert_true(serve_address_parse(&address, host, 8080));
	return serve_address_answers(&address, header);
}

static void
test_loopback(void **state)
{
	static const char *const good[] = {" localhost:8080\r\n", "LOCALHOST\r\n", " 127.0.0.1\r\n", " [::1]:80\r\n"};
	static const char *const bad[] = {"\r\n", " localhost.example.org\r\n", " 127.0.0.1.example.org:80\r\n",
	    " 192.0.2.1\r\n", " [\r\n", " example.org\r\nOrigin: localhost\r\n"};

	(void)state;
	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++)
		assert_true(answers("127.0.0.1", good[i]) && answers("::1", good[i]) && answers("localhost", good[i]));
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_false(answers("127.0.0.1", bad[i]) || answers("::1", bad[i]));
}

static void
test_beyond_loopback(void **state)
{
	char own[256] = "";

	(void)state;
	assert_int_equal(gethostname(own, sizeof(own) - 1), 0);
	assert_true(answers("0.0.0.0", own));
	assert_true(answers("0.0.0.0", " localhost:8080\r\n"));
	assert_true(answers("0.0.0.0", " 192.0.2.1:8080\r\n"));
	assert_true(answers("::", " [2001:db8::1]:8080\r\n"));
	assert_false(answers("0.0.0.0", " example.org\r\n"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_loopback), cmocka_unit_test(test_beyond_loopback)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
