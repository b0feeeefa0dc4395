/* Collects what native.c and probe.c have seen, and finds the message that each printed line has become. */
#include "execution.h"

#include <sys/param.h>
#include <sys/stat.h>

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>

#include "array.h"
#include "fnv.h"
#include "harness/os/file_read.h"
#include "harness/value/digest.h"

#define BRACKETS    " \t(){}[];,"
#define TAB_COLUMNS 4
#define STRAYS_MAX  16 /* that are kept of a node */

void
execution_begin(struct execution *x, const struct trace *trace)
{
	*x = (struct execution){.trace = trace, .strand_word = "thread"};
	x->nodes = arena_zero(&x->arena, trace->endpoint_count * sizeof(*x->nodes));
	x->sendings = arena_zero(&x->arena, trace->message_count * sizeof(struct code_sending *));
	x->is_watched = arena_zero(&x->arena, trace->message_count * sizeof(*x->is_watched));
}

void *
execution_object(struct execution *x, uint64_t key, size_t size)
{
	const size_t count = x->numbers.count;
	const size_t number = (size_t)*number_map_add(&x->numbers, digest_number(key, size), (int64_t)count);

	if (number == count) {
		ARRAY_GROW(x->objects, count, x->object_capacity);
		x->objects[number] = arena_zero(&x->arena, size);
	}
	return x->objects[number];
}

/* ---- the source ------------------------------------------------------------------- */

static void
read_lines(struct arena *arena, struct code_file *file)
{
	struct buffer text = {0};
	struct stat status;
	size_t capacity = 0;
	char *rest, *line;

	if (stat(file->path, &status) == -1 || !S_ISREG(status.st_mode) || status.st_size > EXECUTION_FILE_BYTES)
		return;
	file->changed = status.st_mtime;
	file_read(&text, file->path, (size_t)status.st_size);
	rest = arena_printf(arena, "%s", buffer_string(&text));
	while ((line = strsep(&rest, "\n")) != NULL) {
		ARRAY_GROW(file->lines, (size_t)file->count + 1, capacity);
		line[strcspn(line, "\r")] = '\0';
		file->lines[++file->count] = line;
	}
	buffer_free(&text);
}

/* Adds the folder above it to a file's name. */
static void
lengthen_name(struct code_file *file)
{
	file->name -= file->name > file->path;
	while (file->name > file->path && file->name[-1] != '/')
		file->name--;
}

/* A lab copies its helper into the student's folder (workloads/lab-kit/). The first line of its main file names eddy.
 */
static bool
is_lab_helper(struct arena *arena, const char *path)
{
	static const struct {
		const char *pattern, *main;
	} helpers[] = {{"helper.h", "helper.h"}, {"helper*.py", "helper.py"}, {"helper*.js", "helper.js"},
	    {"helper/*.go", "node.go"}};
	const char *slash = strrchr(path, '/');

	for (size_t i = 0; slash != NULL && i < sizeof(helpers) / sizeof(helpers[0]); i++) {
		struct code_file main = {
		    .path = arena_printf(arena, "%.*s/%s", (int)(slash - path), path, helpers[i].main)};

		if (fnmatch(arena_printf(arena, "*/%s", helpers[i].pattern), path, 0) != 0)
			continue;
		read_lines(arena, &main);
		return main.count > 0 && strstr(main.lines[1], "eddy") != NULL;
	}
	return false;
}

struct code_file *
execution_file(struct execution *x, const char *path)
{
	struct code_file *file = execution_object(x, fnv_text(FNV_BASIS, path), sizeof(*file));

	if (file->path != NULL)
		return file;
	file->path = arena_printf(&x->arena, "%s", path);
	file->name = file->path + strlen(path);
	lengthen_name(file);
	if (!is_lab_helper(&x->arena, path))
		read_lines(&x->arena, file);
	for (struct code_file *other = x->files; other != NULL; other = other->next) {
		while (other->count > 0 && file->count > 0 && strcmp(other->name, file->name) == 0) {
			lengthen_name(other);
			lengthen_name(file);
		}
		file->number++;
	}
	file->next = x->files;
	return x->files = file;
}

static bool
begins(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Such a function has its head inside the attribute, which may have several lines. There is no code to read. */
static bool
is_derived(const struct code_file *file, int head)
{
	for (int number = MIN(head, file->count); number > 0; number--) {
		const char *text = code_unindented(file->lines[number]);

		if (begins(text, "#[derive"))
			return number == head || strchr(text, ']') == NULL;
		if (strpbrk(text, "({};") != NULL)
			break;
	}
	return false;
}

struct code_line *
execution_line(struct execution *x, const char *path, int64_t number, const char *name, int first)
{
	struct code_file *file = execution_file(x, path);
	const uint64_t key = fnv_text(digest_number(fnv_text(FNV_BASIS, path), (uint64_t)first), name);
	struct code_function *function = execution_object(x, key, sizeof(*function));
	struct code_line *line;

	if (number < 1 || number > file->count || (function->file == NULL && is_derived(file, first)))
		return NULL;
	if (function->file == NULL)
		*function =
		    (struct code_function){.file = file, .name = arena_printf(&x->arena, "%s", name), .first = first};
	line = execution_object(x, digest_number(key, (uint64_t)number), sizeof(*line));
	if (line->function == NULL)
		*line = (struct code_line){.function = function, .number = (int)number};
	return line;
}

const char *
execution_text(const struct code_line *line)
{
	return line->function->file->lines[line->number];
}

const char *
code_unindented(const char *text)
{
	return text + strspn(text, " \t");
}

int
code_indentation(const char *text)
{
	int columns = 0;

	for (; *text == ' ' || *text == '\t'; text++)
		columns += *text == '\t' ? TAB_COLUMNS : 1;
	return columns;
}

static bool
is_in_name(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

size_t
code_name_length(const char *text)
{
	size_t length = 0;

	while (is_in_name(text[length]))
		length++;
	return length;
}

const char *
code_find_name(const char *text, const char *name)
{
	for (const char *at = text; *name != '\0' && (at = strstr(at, name)) != NULL; at++)
		if ((at == text || !is_in_name(at[-1])) && !is_in_name(at[strlen(name)]))
			return code_unindented(at + strlen(name));
	return NULL;
}

/* Returns whether an unindented line is empty, a comment or a directive. */
static bool
is_remark(const char *text)
{
	return *text == '\0' || *text == '#' || begins(text, "//") || begins(text, "/*") || begins(text, "* ") ||
	       begins(text, "*/") || strcmp(text, "*") == 0;
}

/* Such lines, and labels, may stand at any margin. */
static bool
is_aside(const char *text)
{
	return is_remark(text) || strcmp(text + strcspn(text, " :"), ":") == 0;
}

int
execution_head(const struct code_line *line)
{
	const struct code_function *f = line->function;
	int number = line->number;

	if (f->first > 0)
		return MIN(f->first, number);
	while (number > 1 && (strchr(" \t)]}", *f->file->lines[number]) != NULL || is_aside(f->file->lines[number])))
		number--;
	return number;
}

/* Returns whether a line at the margin of a function's head is still a part of it. `before` is the last one that is. */
static bool
continues(const char *before, const char *text)
{
	return strchr("{})]", *text) != NULL || strcmp(text, "where") == 0 || *before == '@';
}

int
execution_end(const struct code_line *line)
{
	const struct code_file *file = line->function->file;
	const int margin = code_indentation(file->lines[execution_head(line)]);
	int end = line->number;

	for (int number = end + 1; number <= file->count; number++) {
		const char *text = code_unindented(file->lines[number]);
		const int indentation = code_indentation(file->lines[number]);

		if (*text == '\0' || (indentation <= margin && is_aside(text)))
			continue;
		if (indentation < margin ||
		    (indentation == margin && !continues(code_unindented(file->lines[end]), text)))
			break;
		end = number;
	}
	return end;
}

/* The number 0 stands for the file, and a negative one for the shared code of a line. */
static uint64_t
key_of_code(const char *path, int64_t number)
{
	return digest_number(fnv_text(FNV_BASIS, path), (uint64_t)number);
}

void
execution_note_code(struct execution *x, const char *path, int64_t number)
{
	number_map_add(&x->coded, key_of_code(path, 0), 0);
	number_map_add(&x->coded, key_of_code(path, number), 0);
}

void
execution_note_shared(struct execution *x, const char *path, int64_t number)
{
	number_map_add(&x->coded, key_of_code(path, -number), 0);
}

/* It only knows comments that begin their line. No line with code is a part of one. */
static bool
is_commented_out(const struct execution *x, const struct code_file *file, int number)
{
	while (--number > 0 && strstr(file->lines[number], "*/") == NULL &&
	       !number_map_has(&x->coded, key_of_code(file->path, number)))
		if (begins(code_unindented(file->lines[number]), "/*"))
			return true;
	return false;
}

bool
execution_is_codeless(const struct execution *x, const struct code_file *file, int number)
{
	const char *text = file->lines[number] + strspn(file->lines[number], BRACKETS);

	if (begins(text, "else"))
		text += strlen("else") + strspn(text + strlen("else"), BRACKETS ":");
	return !is_remark(text) && number_map_has(&x->coded, key_of_code(file->path, 0)) &&
	       (!number_map_has(&x->coded, key_of_code(file->path, number)) ||
		   number_map_has(&x->coded, key_of_code(file->path, -number))) &&
	       !is_commented_out(x, file, number);
}

bool
execution_is_plumbing(const struct code_line *line)
{
	return line->is_routine || line->function->is_helper;
}

bool
execution_is_bare(const struct code_line *line)
{
	const char *text = execution_text(line);

	return text[strspn(text, BRACKETS)] == '\0' ||
	       (line->number == line->function->first && text[strlen(text) - 1] == '{');
}

const struct code_line *
execution_wait(const struct strand *strand)
{
	for (size_t i = 0; i < strand->wait.count; i++)
		if (!execution_is_plumbing(strand->wait.frames[i]))
			return strand->wait.frames[i];
	return strand->wait.count > 0 && !strand->is_lasting ? strand->wait.frames[0] : NULL;
}

/* The strand that reads a message is the first to run in its turn. */
size_t
execution_ended_reader(const struct execution *x)
{
	const struct code_step *reading = NULL;

	for (size_t i = 1; x->awaited != NULL && !x->awaits_input && i <= x->step_count; i++) {
		const struct code_step *step = &x->steps[i];

		if (step->strand->node == x->awaited->dest && step->turn.is_arrival &&
		    (reading == NULL || reading->turn.number != step->turn.number))
			reading = step;
	}
	if (reading == NULL || reading->turn.after->ended >= x->awaited->ended || !reading->strand->is_lasting ||
	    reading->strand->wait.count > 0)
		return 0;
	return reading->strand->last_step;
}

bool
execution_waits_for_lock(const struct strand *strand)
{
	static const char *const calls[] = {"lock(", "lock_guard", "_lock<", "acquire(", "with ", NULL};
	const struct code_line *line =
	    strand->last_step != 0 && execution_wait(strand) != NULL ? strand->wait.frames[0] : NULL;

	for (const char *const *call = calls; line != NULL && *call != NULL; call++)
		if (line->number <= line->function->file->count &&
		    strcasestr(line->function->file->lines[line->number], *call) != NULL)
			return true;
	return false;
}

const char *
execution_place(struct execution *x, const struct code_line *line)
{
	return arena_printf(&x->arena, "%s:%d", line->function->file->name, line->number);
}

/* ---- steps ------------------------------------------------------------------------ */

struct strand *
execution_strand(struct execution *x, int node, uint64_t key)
{
	const size_t known = x->numbers.count;
	struct strand *strand = execution_object(x, digest_number(fnv_mix(key), (uint64_t)node), sizeof(*strand));

	if (x->numbers.count > known) {
		*strand = (struct strand){.node = node, .is_lasting = x->nodes[node].turn.is_start, .next = x->strands};
		x->strands = strand;
	}
	return strand;
}

void
execution_push(struct code_stack *stack, struct code_line *line)
{
	if (line == NULL && stack->in_callback == 0)
		stack->in_callback = stack->count;
	if (line != NULL && stack->count < EXECUTION_FRAMES)
		stack->frames[stack->count++] = line;
}

static void
note_watched(struct execution *x, const struct code_turn *turn)
{
	if (turn->is_arrival && turn->after != NULL)
		x->is_watched[turn->after - x->trace->messages] = turn->is_watched;
}

void
execution_turn(struct execution *x, int node, struct code_turn turn)
{
	if (!x->nodes[node].turn.is_watched)
		x->nodes[node].printing.length = 0;
	note_watched(x, &turn);
	turn.number = ++x->epoch;
	turn.gaps = x->nodes[node].gaps;
	x->nodes[node].gaps += !turn.is_watched;
	x->nodes[node].turn = turn;
	x->nodes[node].is_dispatching = false;
}

static struct code_step *
current_step(struct execution *x, struct strand *strand)
{
	const struct code_turn *turn = &x->nodes[strand->node].turn;

	if (x->step_count == 0 || x->steps[x->step_count].strand != strand ||
	    x->steps[x->step_count].turn.number != turn->number) {
		ARRAY_GROW(x->steps, x->step_count + 1, x->step_capacity);
		x->steps[++x->step_count] =
		    (struct code_step){.strand = strand, .turn = *turn, .first = x->visit_count, .end = x->visit_count};
		if (strand->first_step == 0)
			strand->first_step = x->step_count;
		strand->last_step = x->step_count;
	}
	return &x->steps[x->step_count];
}

/* A node that restarts may do much more before it answers init. */
static void
note_routine(const struct code_turn *turn, struct code_line *line)
{
	if (turn->is_start && turn->time_ns <= 0)
		line->is_routine = line->function->is_routine = true;
}

void
execution_visit(struct execution *x, struct strand *strand, struct code_line *line, const char *values)
{
	struct code_turn *turn = &x->nodes[strand->node].turn;
	struct code_step *step = current_step(x, strand);

	ARRAY_GROW(x->visits, x->visit_count, x->visit_capacity);
	x->visits[x->visit_count++] =
	    (struct code_visit){line, values != NULL ? arena_printf(&x->arena, "%s", values) : NULL};
	step->end++;
	if (line->first_visit == 0)
		line->first_visit = x->visit_count;
	if (x->nodes[strand->node].is_dispatching && step->handler == NULL)
		step->handler = line->function;
	if (turn->is_watched)
		note_routine(turn, line);
	if (++turn->visits == EXECUTION_TURN_VISITS && (x->detail != WATCH_SENDS || turn->has_lines)) {
		step->turn.is_watched = turn->is_watched = false;
		x->nodes[strand->node].gaps++;
		note_watched(x, turn);
	}
}

void
execution_change(struct execution *x, int node, const struct code_stack *stack)
{
	struct code_step *step = x->step_count > 0 ? &x->steps[x->step_count] : NULL;
	struct code_change *change;

	if (stack->count == 0 || step == NULL || step->strand->node != node)
		return;
	change = arena_alloc(&x->arena, sizeof(*change));
	*change = (struct code_change){*stack, step->change};
	step->change = change;
}

void
execution_defer(struct execution *x, struct strand *strand, const struct code_stack *stack)
{
	if (stack->count > 0 && current_step(x, strand)->deferral == NULL)
		current_step(x, strand)->deferral = stack->frames[0];
}

void
execution_crash(struct execution *x, struct strand *strand, const struct code_stack *stack)
{
	struct code_crash *crash = &x->nodes[strand->node].crash;

	current_step(x, strand);
	if (crash->stack.count == 0 || crash->step != x->step_count || crash->visits != x->visit_count)
		*crash = (struct code_crash){*stack, .step = x->step_count, .visits = x->visit_count};
}

void
execution_exit(struct execution *x, struct strand *strand, const struct code_stack *stack)
{
	struct code_crash *crash = &x->nodes[strand->node].crash;

	if (stack->count == 0)
		return;
	current_step(x, strand);
	if (crash->step != x->step_count)
		*crash = (struct code_crash){*stack, .step = x->step_count, .visits = x->visit_count, .is_exit = true};
}

/* ---- messages --------------------------------------------------------------------- */

uint64_t
execution_content(const char *dest, const struct value *body)
{
	return fnv_text(value_hash(body), dest);
}

/* Returns 0 if the text is no message. */
static uint64_t
parse_content(const char *at, const char *end)
{
	const char *error;
	struct arena arena = {0};
	const struct value *message = json_read(&arena, &at, end, &error);
	const struct value *dest = value_get(message, "dest"), *body = value_get(message, "body");
	uint64_t content = 0;

	if (dest != NULL && dest->type == VALUE_STRING && body != NULL)
		content = execution_content(dest->text, body);
	arena_free(&arena);
	return content;
}

static void
add_unsent(struct execution *x, struct code_node *node, struct code_sending sending)
{
	struct code_sending **last = &node->unsent;

	for (size_t i = 0; i < sending.stack.count; i++)
		note_routine(&node->turn, sending.stack.frames[i]);
	while (*last != NULL)
		last = &(*last)->next;
	*last = arena_alloc(&x->arena, sizeof(sending));
	**last = sending;
}

void
execution_print(
    struct execution *x, struct strand *strand, const struct code_stack *stack, const char *bytes, size_t length)
{
	struct code_node *node = &x->nodes[strand->node];
	struct buffer *text = &node->printing;
	struct code_sending ended = {.visits = x->visit_count, .state_step = node->state_step, .stack = *stack};

	current_step(x, strand);
	ended.step = x->step_count;
	if (text->length == 0)
		node->begun = ended;
	buffer_append(text, bytes, length);
	if (length == 0 || bytes[length - 1] != '\n')
		return;
	if ((ended.is_batched = memchr(text->bytes, '\n', text->length - 1) != NULL))
		ended.stack = (struct code_stack){0};
	for (const char *line = text->bytes, *end = line + text->length, *newline; line < end; line = newline + 1) {
		struct code_sending sending = ended;

		newline = memchr(line, '\n', (size_t)(end - line));
		if ((sending.content = parse_content(line, newline)) == 0 && line == text->bytes)
			sending = node->begun;
		memcpy(sending.text, line, MIN((size_t)(newline - line), sizeof(sending.text) - 1));
		if (sending.content != 0 || node->strays++ < STRAYS_MAX)
			add_unsent(x, node, sending);
	}
	text->length = 0;
	x->epoch++;
}

void
execution_claim(struct execution *x, struct strand *strand, const struct code_stack *stack, const char *text)
{
	struct code_claim *claim = arena_alloc(&x->arena, sizeof(*claim));

	current_step(x, strand);
	*claim = (struct code_claim){
	    x->step_count, *stack, arena_printf(&x->arena, "%s", text), x->nodes[strand->node].claim};
	x->nodes[strand->node].claim = claim;
}

void
execution_queue(struct execution *x, int node)
{
	for (struct code_sending *s = x->nodes[node].unsent; s != NULL; s = s->next)
		s->is_queued |= s->next == NULL;
}

void
execution_sent(struct execution *x, const struct trace_message *m, uint64_t content)
{
	struct code_sending **at = &x->nodes[m->src].unsent;

	while (*at != NULL && ((*at)->content != content || (*at)->is_void))
		at = &(*at)->next;
	if (*at == NULL || m->untrue)
		return;
	x->sendings[m - x->trace->messages] = *at;
	for (size_t i = 0; i < (*at)->stack.count && strcmp(m->type, "init_ok") == 0; i++)
		(*at)->stack.frames[i]->function->is_common = true;
	if (value_get(m->body, "in_reply_to") != NULL) {
		x->steps[(*at)->step].strand->reply = m;
		x->steps[(*at)->step].strand->replies++;
	}
	*at = (*at)->next;
}

void
execution_kill(struct execution *x, int node)
{
	for (struct code_sending *s = x->nodes[node].unsent; s != NULL; s = s->next)
		s->is_void = true;
	x->nodes[node].printing.length = 0;
	for (struct strand *strand = x->strands; strand != NULL; strand = strand->next)
		if (strand->node == node)
			strand->stack.count = 0;
}

const struct code_sending *
execution_sending(const struct execution *x, const struct trace_message *m)
{
	return m != NULL ? x->sendings[m - x->trace->messages] : NULL;
}
