/* Stands between the host and the node. It gives the state and each message memory of their own, and ends the node. */
#include <inttypes.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include "array.h"
#include "checked_internal.h"
#include "common/toolkit/xoshiro.h"

/* A run in real time has no last turn. So a node looks for warnings after so many messages, and ever more rarely. */
constexpr int FIRST_REVIEW = 16;
constexpr int REVIEW_FACTOR = 4;
/* describe() is tried after each of the first messages, even if nobody asks for states. */
constexpr int DESCRIPTIONS = 20;

/* The frame of main() may begin this far above that of checked_begin(). The arguments lie still further up. */
constexpr int CALLERS_BYTES = 256;

struct checked_process checked_process;

static const struct program *original;
static struct program program; /* its copy, with the routes and the stop() of this file */
static uint64_t linked_random[4];
static bool finds_leaks, takes_turns;

void
checked_begin(const char *files, const struct checked_sanitizer *sanitizer, bool sees_all, bool has_hooks)
{
	if (getenv(CHECKED_TRIAL_VARIABLE) != NULL)
		_exit(0);
	checked_forking_begin();
	checked_process = (struct checked_process){
	    .files = files, .sanitizer = sanitizer, .stack_top = (char *)__builtin_frame_address(0) + CALLERS_BYTES};
	finds_leaks = sanitizer != NULL && sees_all;
	takes_turns = getenv("EDDY_SEED") != NULL;
	if (has_hooks || sanitizer != NULL)
		checked_journal_begin(sanitizer != NULL ? sanitizer->watch_heap : NULL);
	if (has_hooks)
		checked_blocks_begin();
	else if (finds_leaks)
		checked_blocks_begin_alone();
	if (!has_hooks && sanitizer != NULL)
		checked_guards_begin();
	checked_crashes_begin();
}

/* ---- the program ---------------------------------------------------------------- */

static void
handle(struct node *node, const struct message *m)
{
	const struct route *route = original->routes;
	struct message *copy = memory_alloc(sizeof(*copy));
	struct message seen = *m; /* the handler may replace the type in the body */

	while (strcmp(route->type, m->type) != 0)
		route++;
	seen.type = route->type;
	*copy = *m;
	checked_process.message = copy;
	route->handler(node, copy);
	checked_process.message = NULL;
	checked_requests_handled(&seen, node->answered);
	checked_blocks_retire(copy, sizeof(*copy));
}

/* A program may change its table, so this is done for each message. */
static void
copy_routes(void)
{
	static struct route *routes;
	static size_t capacity;

	for (size_t i = 0; original->routes != NULL && (i == 0 || routes[i - 1].type != NULL); i++) {
		if (checked_is_poisoned(&original->routes[i])) {
			checked_error("the table of routes has no end", "Its last row must be {}.");
			checked_error_end();
		}
		ARRAY_GROW(routes, i, capacity);
		routes[i] = (struct route){original->routes[i].type, handle};
	}
	program.routes = routes;
}

/* The state ends where the guard begins, but for its alignment. */
static void *
guarded_state(size_t size)
{
	const size_t aligned = roundup(size, _Alignof(max_align_t)),
		     usable = roundup(size, (size_t)sysconf(_SC_PAGESIZE));
	char *pages = mmap(NULL, usable + STATE_GUARD, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), *state;

	if (pages == MAP_FAILED || (usable > 0 && mprotect(pages, usable, PROT_READ | PROT_WRITE) == -1))
		memory_exhausted();
	state = pages + usable - aligned;
	if (checked_process.sanitizer != NULL) {
		checked_process.sanitizer->poison(pages, usable - aligned);
		checked_process.sanitizer->poison(state + size, aligned - size);
	}
	return state;
}

static void
stop(struct node *node)
{
	if (original->stop != NULL)
		original->stop(node);
	alarms_cancel_all(node);
	node->state = NULL; /* it is not for free(3) */
}

static uint64_t
draw_as_linked(void *)
{
	return xoshiro_next(linked_random);
}

struct node *
checked_node_new(const struct program *given, const struct host *given_host, void *arg)
{
	static struct host host;
	char *words = getenv(CHECKED_RANDOM_VARIABLE);
	struct node *node;

	host = *given_host;
	if (words != NULL) {
		for (int i = 0; i < 4; i++)
			linked_random[i] = strtoull(words, &words, 16);
		host.random = draw_as_linked;
	}
	checked_process.node = node = node_new(&program, &host, arg); /* as yet without a state and options */
	original = given;
	program = *given;
	program.stop = stop;
	free(node->state);
	node->state = guarded_state(program.state_size);
	node_options_defaults(node);
	return node;
}

void
checked_node_free(struct node *node)
{
	if (!node->started)
		node->state = NULL;
	node_free(node);
	checked_process.node = NULL;
}

/* ---- turns -------------------------------------------------------------------- */

/* Returns the length of the output so far, for leave_program(). */
static size_t
enter_program(const struct node *node)
{
	checked_process.last_call = checked_failed_pack.site = NULL;
	checked_output_begin();
	return node->output.length;
}

static void
leave_program(struct node *node, size_t before)
{
	const struct block *sent = NULL;

	if (node->output.length > before)
		sent = checked_blocks_find_freed(buffer_string(&node->output) + before, node->output.length - before);
	if (sent != NULL)
		checked_freed_error(sent, EVENT_USED);
	checked_output_end();
}

/* The decoder would use its buffers and integers again, and so hide that the program still points to them. */
static void
retire_message(struct decoded *decoded)
{
	checked_blocks_retire(decoded->src_text.bytes, decoded->src_text.capacity);
	checked_blocks_retire(decoded->dest_text.bytes, decoded->dest_text.capacity);
	decoded->src_text = decoded->dest_text = (struct buffer){};
	decoded_free(decoded);
}

static void
review(const struct node *node)
{
	checked_requests_review();
	if (finds_leaks && node->task_count == 0)
		checked_leaks_find();
}

/* The host cannot go on without its node. So this ends the turn itself, and waits until eddy ends the process. */
static _Noreturn void
end_run(struct node *node)
{
	node->phase = PHASE_ENDING;
	checked_process.last_call = NULL;
	tasks_cancel(node);
	review(node);
	checked_output_to(stderr); /* nobody reads messages any more */
	checked_node_free(node);
	if (takes_turns)
		dprintf(STDOUT_FILENO, "done\n");
	while (getchar() != EOF)
		continue;
	_exit(0);
}

static bool
is_end(const char *line, size_t length)
{
	return length > strlen(CHECKED_END) &&
	       memcmp(line + length - strlen(CHECKED_END), CHECKED_END, strlen(CHECKED_END)) == 0;
}

void
checked_node_turn(struct node *node, int64_t now_ms)
{
	const size_t before = enter_program(node);

	node_turn(node, now_ms);
	leave_program(node, before);
}

json_t *
checked_node_describe(struct node *node)
{
	const size_t before = enter_program(node);
	json_t *state = node_describe(node);

	checked_value_use_all(state);
	leave_program(node, before);
	return state;
}

void
checked_node_receive(struct node *node, const char *line, size_t length)
{
	static uint64_t count, next_review = FIRST_REVIEW;
	size_t before;

	if (is_end(line, length))
		end_run(node);
	before = enter_program(node);
	copy_routes();
	node_receive(node, line, length);
	leave_program(node, before);
	retire_message(&node->decoded);
	if (++count <= DESCRIPTIONS)
		json_decref(checked_node_describe(node));
	if (count == next_review && !takes_turns) {
		review(node);
		next_review *= REVIEW_FACTOR;
	}
}
