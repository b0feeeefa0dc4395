/* Tells the types of a call's arguments at compile time, so that formats.c can compare them with a format. */
#ifndef CHECKED_TYPES_H
#define CHECKED_TYPES_H

#include <jansson.h>

enum checked_type {
	CHECKED_NO_MORE,  /* the arguments end here */
	CHECKED_AND_MORE, /* further ones follow, but the list ends here */
	CHECKED_UNKNOWN,  /* fits everything */
	CHECKED_INT,      /* or what is promoted to one */
	CHECKED_LONG,
	CHECKED_DOUBLE,
	CHECKED_POINTER, /* void *; all that follow are pointers, too */
	CHECKED_TEXT,
	CHECKED_JSON,
	CHECKED_TO_CHARS,
	CHECKED_TO_BOOL,
	CHECKED_TO_SHORT,
	CHECKED_TO_INT,
	CHECKED_TO_LONG,
	CHECKED_TO_FLOAT,
	CHECKED_TO_DOUBLE,
	CHECKED_TO_TEXT,
	CHECKED_TO_JSON,
};

/* The types of long and size_t. */
enum {
	CHECKED_WORD = sizeof(long) > sizeof(int) ? CHECKED_LONG : CHECKED_INT,
	CHECKED_TO_WORD = sizeof(long) > sizeof(int) ? CHECKED_TO_LONG : CHECKED_TO_INT,
};

/* clang-format off */
#define CHECKED_TYPE(x) _Generic((x), \
	_Bool: CHECKED_INT, char: CHECKED_INT, unsigned char: CHECKED_INT, \
	short: CHECKED_INT, unsigned short: CHECKED_INT, \
	int: CHECKED_INT, unsigned: CHECKED_INT, \
	long: CHECKED_WORD, unsigned long: CHECKED_WORD, \
	long long: CHECKED_LONG, unsigned long long: CHECKED_LONG, \
	float: CHECKED_DOUBLE, double: CHECKED_DOUBLE, \
	void *: CHECKED_POINTER, \
	char *: CHECKED_TEXT, const char *: CHECKED_TEXT, \
	json_t *: CHECKED_JSON, const json_t *: CHECKED_JSON, \
	char (*)[]: CHECKED_TO_CHARS, \
	_Bool *: CHECKED_TO_BOOL, \
	short *: CHECKED_TO_SHORT, unsigned short *: CHECKED_TO_SHORT, \
	int *: CHECKED_TO_INT, unsigned *: CHECKED_TO_INT, \
	long *: CHECKED_TO_WORD, unsigned long *: CHECKED_TO_WORD, \
	long long *: CHECKED_TO_LONG, unsigned long long *: CHECKED_TO_LONG, \
	float *: CHECKED_TO_FLOAT, double *: CHECKED_TO_DOUBLE, \
	char **: CHECKED_TO_TEXT, const char **: CHECKED_TO_TEXT, \
	json_t **: CHECKED_TO_JSON, const json_t **: CHECKED_TO_JSON, \
	default: CHECKED_UNKNOWN)
/* clang-format on */

/* An array that says whether the format is a constant, and then has the types of the arguments behind it. */
#define CHECKED_TYPES(format, ...) \
	((const unsigned char[]){__builtin_constant_p(format), __VA_OPT__(CHECKED_1(__VA_ARGS__)) CHECKED_NO_MORE})

#define CHECKED_1(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_2(__VA_ARGS__))
#define CHECKED_2(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_3(__VA_ARGS__))
#define CHECKED_3(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_4(__VA_ARGS__))
#define CHECKED_4(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_5(__VA_ARGS__))
#define CHECKED_5(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_6(__VA_ARGS__))
#define CHECKED_6(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_7(__VA_ARGS__))
#define CHECKED_7(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_8(__VA_ARGS__))
#define CHECKED_8(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_9(__VA_ARGS__))
#define CHECKED_9(x, ...)  CHECKED_TYPE(x), __VA_OPT__(CHECKED_10(__VA_ARGS__))
#define CHECKED_10(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_11(__VA_ARGS__))
#define CHECKED_11(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_12(__VA_ARGS__))
#define CHECKED_12(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_13(__VA_ARGS__))
#define CHECKED_13(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_14(__VA_ARGS__))
#define CHECKED_14(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_15(__VA_ARGS__))
#define CHECKED_15(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_16(__VA_ARGS__))
#define CHECKED_16(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_17(__VA_ARGS__))
#define CHECKED_17(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_18(__VA_ARGS__))
#define CHECKED_18(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_19(__VA_ARGS__))
#define CHECKED_19(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_20(__VA_ARGS__))
#define CHECKED_20(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_21(__VA_ARGS__))
#define CHECKED_21(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_22(__VA_ARGS__))
#define CHECKED_22(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_23(__VA_ARGS__))
#define CHECKED_23(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_24(__VA_ARGS__))
#define CHECKED_24(x, ...) CHECKED_TYPE(x), __VA_OPT__(CHECKED_AND_MORE, )

#endif
