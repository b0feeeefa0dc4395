/*
 * Which strings are paths. Requests must keep the rules of Apache ZooKeeper. Transactions and snapshots need only the
 * form of a path, since a data directory may be older than those rules.
 */
#include <string.h>

#include "utf8.h"
#include "zookeeper_internal.h"

constexpr int SEQUENCE_DIGITS = 10;

/* The number of a sequential znode may come on top of the limit. */
bool
zk_is_path_prefix(json_t *json)
{
	const char *path = json_string_value(json);
	size_t length = json_string_length(json);

	return path != NULL && path[0] == '/' && strlen(path) == length &&
	       length <= ZOOKEEPER_PATH_MAX + SEQUENCE_DIGITS && strstr(path, "//") == NULL;
}

bool
zk_is_path(json_t *json)
{
	size_t length = json_string_length(json);

	return zk_is_path_prefix(json) && (length == 1 || json_string_value(json)[length - 1] != '/');
}

/* Apache forbids U+D800 to U+F8FF in UTF-16. That excludes all above U+FFFF, which Java stores as two surrogates. */
static bool
is_allowed(int32_t c)
{
	return (c >= 0x20 && c < 0x7f) || (c >= 0xa0 && c < 0xd800) || (c >= 0xf900 && c < 0xfff0);
}

bool
zk_is_valid_path(const char *path, bool is_sequential)
{
	const char *end = path + strlen(path), *name = strrchr(path, '/') + 1;

	for (const char *cursor = path; cursor < end;)
		if (!is_allowed(utf8_next(&cursor, end)))
			return false;
	if (strstr(path, "/./") != NULL || strstr(path, "/../") != NULL)
		return false;
	if (is_sequential || strcmp(path, "/") == 0)
		return true;
	return name[0] != '\0' && strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}
