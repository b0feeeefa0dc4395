/* An echo node with a data race between its main thread and a timer. */
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static int served;

static void *
watch(void *unused)
{
	for (;;) {
		int seen;

		usleep(700000);
		seen = served; /* READS */
		fprintf(stderr, "%d\n", seen);
	}
	return unused;
}

static void
answer(const json_t *request)
{
	json_t *body = json_object_get(request, "body"), *text = json_object_get(body, "echo");
	json_auto_t *reply = json_pack("{s:O, s:O, s:{s:s, s:O, s:O*}}", "src", json_object_get(request, "dest"),
	    "dest", json_object_get(request, "src"), "body", "type", text != NULL ? "echo_ok" : "init_ok",
	    "in_reply_to", json_object_get(body, "msg_id"), "echo", text);

	json_dumpf(reply, stdout, 0);
	putchar('\n');
	fflush(stdout);
	served++; /* WRITES */
}

int
main(void)
{
	char line[4096];
	pthread_t thread;

	pthread_create(&thread, NULL, watch, NULL);
	while (fgets(line, sizeof(line), stdin) != NULL) {
		json_auto_t *request = json_loads(line, 0, NULL);

		answer(request);
	}
	return 0;
}
