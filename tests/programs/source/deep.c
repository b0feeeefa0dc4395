/* An echo node with its own main(), whose calls go deep. Its argument chooses a mistake. */
#include <jansson.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *mistake;
static int count;

static int
two_away(int number)
{
	return number + 1; /* FAR */
}

static int
one_away(int number)
{
	return two_away(number); /* NEAR */
}

static void
act(const char *type, const char *nothing)
{
	if (strstr(mistake, type) != NULL && strstr(mistake, "crashes") != NULL)
		count += (int)strlen(nothing); /* CRASHES */
	if (strstr(mistake, type) != NULL && strstr(mistake, "waits") != NULL)
		pause(); /* WAITS */
	/*
	count = 0; COMMENTED
	*/
	if (strstr(mistake, type) != NULL && strstr(mistake, "exits") != NULL)
		exit(3); /* EXITS */
}

static void
reply(json_t *request, json_t *body)
{
	json_object_set(body, "in_reply_to", json_object_get(json_object_get(request, "body"), "msg_id"));
	json_dumpf(json_pack("{s:O, s:O, s:o}", "src", json_object_get(request, "dest"), "dest",
		       json_object_get(request, "src"), "body", body),
	    stdout, 0);
	putchar('\n');
	fflush(stdout); /* HELPER */
}

static void
handle_echo(json_t *request)
{
	json_t *echo = json_object_get(json_object_get(request, "body"), "echo");

	if ((count = one_away(count)) == 3 && strcmp(mistake, "wrong") == 0)
		echo = json_null();
	reply(request, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", echo)); /* SENDS */
}

int
main(int argc, char *argv[])
{
	struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
	char line[1000];

	mistake = argv[argc - 1];
	while (poll(&input, 1, -1) == 1 && fgets(line, sizeof(line), stdin) != NULL) { /* POLLS */
		json_t *request = json_loads(line, 0, NULL);
		const char *type = json_string_value(json_object_get(json_object_get(request, "body"), "type"));

		act(type, argv[argc]);
		if (strcmp(type, "init") == 0)
			reply(request, json_pack("{s:s}", "type", "init_ok"));
		else
			handle_echo(request);
	}
	return 0;
}
