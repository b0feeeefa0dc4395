/*
 * cmocka as clang-tidy sees it. A failed assertion ends a test, but cmocka's header does not say so. The analyser would
 * go on after assert_non_null(p) with a null p, and report what follows.
 */
#ifndef LINT_CMOCKA_H
#define LINT_CMOCKA_H

#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include_next <cmocka.h>

_Noreturn void lint_end_test(void);

static inline void
lint_require(bool condition)
{
	if (!condition)
		lint_end_test();
}

static inline void
lint_require_equal(uintmax_t a, uintmax_t b)
{
	lint_require(a == b);
}

#undef assert_true
#undef assert_false
#undef assert_null
#undef assert_non_null
#undef assert_int_equal
#undef fail
#undef skip

#define assert_true(condition)   lint_require(condition)
#define assert_false(condition)  lint_require(!(condition))
#define assert_null(pointer)     lint_require(!(pointer))
#define assert_non_null(pointer) lint_require(pointer)
#define assert_int_equal(a, b)   lint_require_equal((uintmax_t)(a), (uintmax_t)(b))
#define fail()                   lint_end_test()
#define skip()                   lint_end_test()

#endif
