/* `eddy lab` puts this before your source. With it, a json_pack() that goes wrong says where and why. */
#include <err.h>
#include <jansson.h>
#include <stdarg.h>

static inline json_t *
helper_pack(const char *file, int line, const char *format, ...)
{
	json_error_t error;
	json_t *value;
	va_list args;

	va_start(args, format);
	value = json_vpack_ex(&error, 0, format, args);
	va_end(args);
	if (value == NULL && json_error_code(&error) == json_error_null_value)
		errx(1,
		    "%s:%d: json_pack(\"%s\"): a value is NULL\n"
		    "A missing member is NULL. So is m->body after its handler has returned: see node_defer in C.md",
		    file, line, format);
	if (value == NULL)
		errx(1, "%s:%d: json_pack(\"%s\"): %s; C.md explains formats", file, line, format, error.text);
	return value;
}

#define json_pack(...) helper_pack(__FILE__, __LINE__, __VA_ARGS__)
