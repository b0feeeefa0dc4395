/* Rust. The user's crates are those that neither rustup nor Cargo has fetched. */
#include "harness/source/source_language.h"

#if TRACER

#define DW_LANG_RUST 0x1c

static bool
owns_file(const struct image *, const char *path)
{
	static const char *const fetched[] = {
	    "/rustc", "/rust/deps/", "/rustlib/", "/registry/", "/git/checkouts/", "/vendor/"};

	for (size_t i = 0; i < sizeof(fetched) / sizeof(fetched[0]); i++)
		if (strstr(path, fetched[i]) != NULL)
			return false;
	return true;
}

static bool
owns_unit(struct image *image, const struct image_unit *unit)
{
	return unit->language == DW_LANG_RUST && owns_file(image, unit->path);
}

const struct source_language rust_language = {.owns_unit = owns_unit, .owns_file = owns_file, .debugger = DEBUGGER_GDB};
#endif
