/* An echo node with a thread that ticks every 100 ms. Its third reply is wrong. */
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <time.h>

#define PERIOD_NS 100000000

static int ticks, echoes;

static void *
tick(void *arg)
{
	while (nanosleep(&(struct timespec){.tv_nsec = PERIOD_NS}, NULL) == 0)
		ticks++;
	return arg;
}

int
main(void)
{
	pthread_t thread;

	for (char line[4096]; fgets(line, sizeof(line), stdin) != NULL; fflush(stdout)) {
		json_t *m = json_loads(line, 0, NULL), *body = json_object_get(m, "body");
		json_t *echo = json_object_get(body, "echo"), *reply;

		if (echo == NULL)
			pthread_create(&thread, NULL, tick, NULL);
		else if (++echoes == 3)
			echo = json_null();
		reply = json_pack("{s:O, s:O, s:{s:s, s:O, s:O*}}", "src", json_object_get(m, "dest"), "dest",
		    json_object_get(m, "src"), "body", "type", echo != NULL ? "echo_ok" : "init_ok", "in_reply_to",
		    json_object_get(body, "msg_id"), "echo", echo);
		json_dumpf(reply, stdout, JSON_COMPACT);
		putchar('\n');
		json_decref(reply);
		json_decref(m);
	}
	return 0;
}
