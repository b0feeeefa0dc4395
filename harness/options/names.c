/* Lists of names on the command line, and the names of the nodes, which come from four flags. */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "flag_types.h"
#include "harness/os/file_read.h"
#include "harness/value/decimal.h"
#include "utf8.h"

#define NAMES_FILE_MAX 65535 /* bytes */

void
names_add(struct parsing *p, struct names *names, const char *name)
{
	const char **items = arena_alloc(&p->options->arena, sizeof(*items) * (size_t)(names->count + 2));

	if (names->count > 0)
		memcpy(items, names->items, sizeof(*items) * (size_t)names->count);
	items[names->count++] = name;
	items[names->count] = NULL;
	names->items = items;
}

bool
names_split(struct parsing *p, const struct flag *flag, struct names *names, const char *text, char separator)
{
	for (const char *end; text != NULL; text = *end == '\0' ? NULL : end + 1) {
		size_t length;

		end = strchrnul(text, separator);
		text += strspn(text, " \t\r");
		for (length = text < end ? (size_t)(end - text) : 0; length > 0; length--)
			if (!isspace((unsigned char)text[length - 1]))
				break;
		if (length == 0 && (separator == '\n' || (names->count > 0 && text[strspn(text, ", \t\r")] == '\0')))
			continue;
		if (length == 0)
			return flag_bad(p, "--%s: an empty name in the list", flag->name);
		if (names->count >= NODES_MAX)
			return flag_bad(p, "--%s: more than %d names", flag->name, NODES_MAX);
		names_add(p, names, arena_copy(&p->options->arena, text, length));
	}
	return true;
}

/* ---- the flags ------------------------------------------------------------ */

static bool
parse_host(struct parsing *p, const struct flag *flag, const char *value)
{
	if (p->hosts.count >= NODES_MAX)
		return flag_bad(p, "--%s: more than %d nodes", flag->name, NODES_MAX);
	names_add(p, &p->hosts, value);
	return true;
}

const struct flag_type flag_host = {.parse = parse_host};

/* Returns whether the nodes have the names that --node-count gives them. */
static bool
are_counted(const struct options *o)
{
	char name[16];

	for (int i = 0; i < o->test.cluster.node_count; i++) {
		snprintf(name, sizeof(name), "n%d", i);
		if (strcmp(o->test.cluster.nodes[i], name) != 0)
			return false;
	}
	return true;
}

static bool
parse_list(struct parsing *p, const struct flag *flag, const char *value)
{
	p->list = (struct names){0};
	return names_split(p, flag, &p->list, value, ',');
}

static void
write_list(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (!are_counted(o))
		flag_put_list(o, flag, o->test.cluster.nodes, line);
}

const struct flag_type flag_nodes = {.parse = parse_list, .write = write_list};

static bool
parse_spare(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names spared = {};

	if (!names_split(p, flag, &spared, value, ','))
		return false;
	p->options->test.nemesis.limits.spared = spared.items;
	return true;
}

static void
write_spare(const struct options *o, const struct flag *flag, struct buffer *line)
{
	flag_put_list(o, flag, o->test.nemesis.limits.spared, line);
}

const struct flag_type flag_spare = {.parse = parse_spare, .write = write_spare};

/* Takes the names in a file, which it reads into `text`. */
static bool
read_names(struct parsing *p, const struct flag *flag, const char *path, struct buffer *text)
{
	if (!file_read(text, path, NAMES_FILE_MAX + 1))
		return flag_bad(p, "--%s: %s: %s", flag->name, path, strerror(errno));
	if (text->length > NAMES_FILE_MAX)
		return flag_bad(p, "--%s: %s is longer than %d bytes", flag->name, path, NAMES_FILE_MAX);
	p->file = (struct names){0};
	if (!names_split(p, flag, &p->file, buffer_string(text), '\n'))
		return false;
	return p->file.count > 0 || flag_bad(p, "--%s: no name is in %s", flag->name, path);
}

static bool
parse_file(struct parsing *p, const struct flag *flag, const char *value)
{
	struct buffer text = {0};
	bool good = read_names(p, flag, value, &text);

	buffer_free(&text);
	return good;
}

const struct flag_type flag_nodes_file = {.parse = parse_file};

static bool
parse_range(struct parsing *p, const struct flag *flag, const char *value, const char *dots)
{
	struct options *o = p->options;
	const char *least = arena_copy(&o->arena, value, (size_t)(dots - value));

	if (!decimal_integer(least, 1, NODES_MAX, &o->least_nodes) ||
	    !decimal_integer(dots + strlen(".."), o->least_nodes, NODES_MAX, &o->most_nodes))
		return flag_bad(p,
		    "--%s: expected a range such as 3..5, from 1 to %d with the smaller size first, not '%s'",
		    flag->name, NODES_MAX, value);
	p->node_count = o->least_nodes;
	return true;
}

static bool
parse_count(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *dots = strstr(value, "..");

	if (dots != NULL)
		return parse_range(p, flag, value, dots);
	p->options->least_nodes = p->options->most_nodes = 0;
	if (decimal_integer(value, 1, NODES_MAX, &p->node_count))
		return true;
	return flag_bad(p, "--%s: expected an integer from 1 to %d, not '%s'", flag->name, NODES_MAX, value);
}

static void
write_count(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (are_counted(o))
		buffer_printf(line, " --%s %d", flag->name, o->test.cluster.node_count);
}

const struct flag_type flag_node_count = {.parse = parse_count, .write = write_count};

/* ---- all of them together -------------------------------------------------- */

/* Returns whether a name is valid UTF-8, without blanks and control characters of ASCII. */
static bool
is_printable(const char *name)
{
	const char *end = name + strlen(name);

	while (name < end) {
		bool ascii = (unsigned char)*name < 0x80;

		if (ascii ? !isgraph((unsigned char)*name++) : utf8_next(&name, end) == UTF8_REPLACEMENT)
			return false;
	}
	return true;
}

static bool
check_name(struct parsing *p, const char *name)
{
	if (!is_printable(name) || strpbrk(name, "/\"\\',") != NULL)
		return flag_bad(
		    p, "a node cannot be called '%s': only printable characters other than / \" \\ ' ,", name);
	if (net_service(name) != NULL)
		return flag_bad(p, "a node cannot be called '%s': that is a service", name);
	if (name[0] == '\0' || strlen(name) > 64)
		return flag_bad(p, "a node's name must have 1 to 64 characters: '%s'", name);
	if (name[0] == 'c' && isdigit((unsigned char)name[1]) && name[1 + strspn(name + 1, "0123456789")] == '\0')
		return flag_bad(p, "a node cannot be called '%s': that is a client", name);
	return true;
}

static void
name_nodes(struct parsing *p, struct names *all)
{
	const struct names *parts[] = {&p->file, &p->list, &p->hosts};

	if (p->node_count > 0) {
		for (int i = 0; i < (int)p->node_count; i++)
			names_add(p, all, arena_printf(&p->options->arena, "n%d", i));
		return;
	}
	for (int i = 0; i < 3; i++)
		for (int k = 0; k < parts[i]->count; k++)
			names_add(p, all, parts[i]->items[k]);
	for (int i = 1; all->count < i && i <= 5; i++) /* Maelstrom's default */
		names_add(p, all, arena_printf(&p->options->arena, "n%d", i));
}

bool
names_finish(struct parsing *p)
{
	struct options *o = p->options;
	struct names all = {0};

	if (o->most_nodes != 0 && !o->swarm)
		return flag_bad(
		    p, "--node-count: only a swarm draws from a range: give one size, or use `eddy sim --swarm`");
	name_nodes(p, &all);
	if (all.count > NODES_MAX)
		return flag_bad(p, "more than %d nodes", NODES_MAX);
	for (int i = 0; i < all.count; i++) {
		if (!check_name(p, all.items[i]))
			return false;
		for (int k = 0; k < i; k++)
			if (strcmp(all.items[i], all.items[k]) == 0)
				return flag_bad(p, "two nodes are called '%s'", all.items[i]);
	}
	o->test.cluster.nodes = all.items;
	o->test.cluster.node_count = all.count;
	return true;
}
