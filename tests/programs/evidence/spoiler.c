/*
 * A proxy that spoils what a correct node tells its clients, for tests/scripts/more/evidence/spoiled.sh:
 *
 *	spoiler WAY NODE [ARGUMENT...]
 *	spoiler --list
 *
 * The first replies stay as they are, so that the node seems to work. It runs in real time, and cooperates if the node
 * does. The way "none" spoils nothing.
 */
#include <err.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

constexpr int GOOD_REPLIES = 12;

/* `number` counts the replies after the good ones, from 1. Returns false to drop the message. */
typedef bool spoil_fn(json_t *message, json_t *body, int number);

static bool
nothing(json_t *, json_t *, int)
{
	return true;
}

static bool
wrong_type(json_t *, json_t *body, int)
{
	return json_object_set_new(body, "type", json_string("okay")) == 0;
}

static bool
one_extra_key(json_t *, json_t *body, int)
{
	static bool is_done;

	if (!is_done && json_object_get(body, "code") == NULL)
		is_done = json_object_set_new(body, "extra", json_true()) == 0;
	return true;
}

static bool
missing_keys(json_t *, json_t *body, int)
{
	json_auto_t *kept = json_pack("{s:O}", "in_reply_to", json_object_get(body, "in_reply_to"));

	if (json_object_size(body) > 2 + (json_object_get(body, "msg_id") != NULL))
		json_object_set(kept, "type", json_object_get(body, "type"));
	json_object_clear(body);
	return json_object_update(body, kept) == 0;
}

static bool
quoted_msg_id(json_t *, json_t *body, int)
{
	return json_object_set_new(body, "msg_id", json_string("1")) == 0;
}

static bool
error_without_code(json_t *, json_t *body, int number)
{
	if (number == 1) {
		json_object_set_new(body, "type", json_string("error"));
		json_object_del(body, "code");
	}
	return true;
}

static bool
no_in_reply_to(json_t *, json_t *body, int number)
{
	return number > 1 || json_object_del(body, "in_reply_to") == 0;
}

static bool
wrong_in_reply_to(json_t *, json_t *body, int)
{
	return json_object_set_new(body, "in_reply_to", json_integer(1000000)) == 0;
}

static bool
wrong_dest(json_t *message, json_t *, int number)
{
	return number > 1 || json_object_set_new(message, "dest", json_string("nobody")) == 0;
}

static bool
silence(json_t *, json_t *, int)
{
	return false;
}

static bool
every_other(json_t *, json_t *, int number)
{
	return number % 2 == 0;
}

static const struct way {
	const char *name;
	spoil_fn *spoil;
	int code;         /* it refuses requests with this error, and the node never sees them */
	bool is_one_kind; /* only those of one type */
} ways[] = {
    {.name = "none", .spoil = nothing},
    {.name = "wrong-type", .spoil = wrong_type},
    {.name = "one-extra-key", .spoil = one_extra_key},
    {.name = "missing-keys", .spoil = missing_keys},
    {.name = "quoted-msg-id", .spoil = quoted_msg_id},
    {.name = "error-without-code", .spoil = error_without_code},
    {.name = "no-in-reply-to", .spoil = no_in_reply_to},
    {.name = "wrong-in-reply-to", .spoil = wrong_in_reply_to},
    {.name = "wrong-dest", .spoil = wrong_dest},
    {.name = "silence", .spoil = silence},
    {.name = "every-other", .spoil = every_other},
    {.name = "unavailable", .code = 11},
    {.name = "crashes", .code = 13},
    {.name = "conflicts-for-one-kind", .code = 30, .is_one_kind = true},
    {.name = "aborts-for-one-kind", .code = 14, .is_one_kind = true},
    {},
};

static const char *
text_of(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text != NULL ? text : "";
}

/* Returns whether a message is from or to a client, and no part of the set-up. */
static bool
is_work(const json_t *message, const char *end)
{
	const char *type = text_of(json_object_get(message, "body"), "type");

	return text_of(message, end)[0] == 'c' && strncmp(type, "init", 4) != 0 && strncmp(type, "topology", 8) != 0;
}

static void
put(FILE *to, const json_t *message)
{
	char *line = json_dumps(message, JSON_COMPACT);

	fprintf(to, "%s\n", line);
	fflush(to);
	free(line);
}

static void
spoil_replies(const struct way *way, FILE *node)
{
	char *line = NULL;
	size_t size = 0;
	int replies = 0;

	while (getline(&line, &size, node) > 0) {
		json_auto_t *message = line[0] == '{' ? json_loads(line, 0, NULL) : NULL;

		if (!is_work(message, "dest") || ++replies <= GOOD_REPLIES)
			fputs(line, stdout);
		else if (way->spoil(message, json_object_get(message, "body"), replies - GOOD_REPLIES))
			put(stdout, message);
		fflush(stdout);
	}
	free(line);
}

static bool
is_refused(const struct way *way, const char *type)
{
	static char first[64];
	static int requests;

	if (requests++ == 0)
		snprintf(first, sizeof(first), "%s", type);
	return requests > GOOD_REPLIES && (!way->is_one_kind || strcmp(type, first) == 0);
}

/* A cooperating node still gets its turn, without the message. */
static void
refuse_requests(const struct way *way, FILE *node)
{
	char *line = NULL;
	size_t size = 0;

	while (getline(&line, &size, stdin) > 0) {
		json_auto_t *turn = json_loads(line, 0, NULL), *refusal = NULL;
		const json_t *body = json_object_get(turn, "body");

		if (!is_work(turn, "src") || !is_refused(way, text_of(body, "type"))) {
			fputs(line, node);
			fflush(node);
			continue;
		}
		refusal = json_pack("{s:s, s:s, s:{s:s, s:i, s:O}}", "src", text_of(turn, "dest"), "dest",
		    text_of(turn, "src"), "body", "type", "error", "code", way->code, "in_reply_to",
		    json_object_get(body, "msg_id"));
		put(stdout, refusal);
		if (json_object_get(turn, "now") != NULL)
			fprintf(node, "{\"now\":%lld,\"wall\":%lld}\n",
			    json_integer_value(json_object_get(turn, "now")),
			    json_integer_value(json_object_get(turn, "wall")));
		fflush(node);
	}
	free(line);
}

/* Starts the node with a pipe in place of its stdin or its stdout, and returns the other end. */
static FILE *
start(char *const *argv, int fd)
{
	int ends[2];

	if (pipe(ends) == -1)
		err(1, "pipe");
	if (fork() == 0) {
		dup2(ends[fd], fd);
		close(ends[0]);
		close(ends[1]);
		execv(argv[0], argv);
		err(1, "%s", argv[0]);
	}
	close(ends[fd]);
	return fdopen(ends[1 - fd], fd == STDIN_FILENO ? "w" : "r");
}

int
main(int argc, char *argv[])
{
	const struct way *way = ways;

	if (argc < 3) {
		while ((++way)->name != NULL)
			puts(way->name);
		return 0;
	}
	while (way->name != NULL && strcmp(way->name, argv[1]) != 0)
		way++;
	if (way->name == NULL)
		errx(1, "there is no way %s", argv[1]);
	if (way->code != 0)
		refuse_requests(way, start(argv + 2, STDIN_FILENO));
	else
		spoil_replies(way, start(argv + 2, STDOUT_FILENO));
	return 0;
}
