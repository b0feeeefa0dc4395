/*
 * A text under each key, with get, put and append, as in Porcupine's model of a key-value store. A key begins as "",
 * and nil counts as "". A key to which nothing is appended may hold other values than texts, too.
 *
 * A state is a node in a trie of texts. Appends that overlap make a different text in each order, but most of these
 * begin no text that any get returned. No operation can tell such texts apart, so the depth-first search takes them all
 * for one.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "object.h"

#define NODES_MAX ((size_t)1 << 31)

/* The first nodes. FIRST_TEXT stands for the node of the first text, so no edge leads to it, and 0 can mean none. */
enum { FIRST_TEXT = REGISTER_INITIAL, EMPTY_TEXT, UNREAD_TEXT };

/* What an operation does is ACTIONS times the number of its value, plus one of these. */
enum action { GET, PUT, APPEND, GET_ANY, ACTIONS };

struct node {
	uint32_t parent, child, sibling; /* children are listed from the newest to the oldest; 0: none */
	char last;                       /* of its text */
};

struct strings {
	struct register_model model; /* the first member, so that a model is its strings */
	struct node *nodes;
	size_t count, capacity;
	size_t known;      /* the nodes below this one begin the first text, or one that was read */
	uint32_t first;    /* the node of the first text */
	uint32_t *node_of; /* by value: its node, if it was read or is no text; otherwise 0 */
	size_t value_capacity;
	bool has_appends, has_others; /* other values than texts */
	struct object object;
};

static uint32_t
add_node(struct strings *s, struct node node)
{
	ARRAY_GROW(s->nodes, s->count, s->capacity);
	s->nodes[s->count] = node;
	return (uint32_t)s->count++;
}

/* The node of one text followed by another. */
static uint32_t
extend(struct strings *s, uint32_t node, const struct value *text)
{
	for (size_t i = 0; i < text->length; i++) {
		uint32_t child = s->nodes[node].child;

		while (child != 0 && s->nodes[child].last != text->text[i])
			child = s->nodes[child].sibling;
		if (child == 0) {
			child = add_node(
			    s, (struct node){.parent = node, .sibling = s->nodes[node].child, .last = text->text[i]});
			s->nodes[node].child = child;
		}
		node = child;
	}
	return node;
}

/* The number of a value. One that `is_known` gets a node for good. Anything but a text is a root of its own. */
static uint32_t
number_of(struct strings *s, const struct value *value, bool is_known)
{
	static const struct value empty = {.type = VALUE_STRING, .text = ""};
	size_t count = s->object.values.count, number;

	value = value->type == VALUE_NIL ? &empty : value;
	number = value_table_add(&s->object.values, value);
	ARRAY_GROW(s->node_of, number, s->value_capacity);
	if (number == count)
		s->node_of[number] = value->type == VALUE_STRING ? 0 : add_node(s, (struct node){0});
	if (is_known && s->node_of[number] == 0)
		s->node_of[number] = extend(s, EMPTY_TEXT, value);
	s->has_others = s->has_others || value->type != VALUE_STRING;
	s->known = s->count;
	return (uint32_t)number;
}

static bool
translate(struct object *object, const struct op *source, const struct value *value, struct register_op *op)
{
	struct strings *s = (struct strings *)object->model;
	enum action action;

	if (strcmp(source->f, "get") == 0)
		action = source->type == OP_OK ? GET : GET_ANY;
	else if (strcmp(source->f, "put") == 0)
		action = PUT;
	else if (strcmp(source->f, "append") == 0)
		action = APPEND;
	else
		return false;
	op->to = ACTIONS * number_of(s, action == GET_ANY ? &value_nil : value, action == GET) + action;
	s->has_appends = s->has_appends || action == APPEND;
	return !s->has_appends || !s->has_others;
}

static uint32_t
step(struct register_model *model, uint32_t what, uint32_t state)
{
	struct strings *s = (struct strings *)model;
	uint32_t node = state == FIRST_TEXT ? s->first : state, action = what % ACTIONS;

	if (action == GET)
		return node == s->node_of[what / ACTIONS] ? state : REGISTER_ANY;
	if (action == GET_ANY || (action == APPEND && state == UNREAD_TEXT))
		return state;
	if (action == PUT && s->node_of[what / ACTIONS] != 0)
		node = s->node_of[what / ACTIONS];
	else
		node = extend(s, action == PUT ? EMPTY_TEXT : node, s->object.values.values[what / ACTIONS]);
	if (s->count > NODES_MAX || (s->count - s->known) * sizeof(*s->nodes) > model->bytes_max)
		model->full = true;
	return node == s->first ? FIRST_TEXT : node;
}

static bool
is_pure(struct register_model *, uint32_t what)
{
	return what % ACTIONS == GET || what % ACTIONS == GET_ANY;
}

static uint32_t
blur(struct register_model *model, uint32_t state)
{
	return state < ((struct strings *)model)->known ? state : UNREAD_TEXT;
}

static void
forget(struct register_model *model)
{
	struct strings *s = (struct strings *)model;

	for (size_t i = 0; i < s->known; i++)
		while (s->nodes[i].child >= s->known)
			s->nodes[i].child = s->nodes[s->nodes[i].child].sibling;
	s->count = s->known;
	s->capacity = s->known;
	s->nodes = memory_resize(s->nodes, s->capacity, sizeof(*s->nodes));
	model->full = false;
}

static const struct value *
show(struct object *object, struct arena *arena, uint32_t state)
{
	const struct strings *s = (const struct strings *)object->model;
	uint32_t end = state == FIRST_TEXT ? s->first : state;
	const struct value *shown;
	size_t length = 0;
	char *text;

	for (size_t i = 0; i < object->values.count; i++)
		if (s->node_of[i] == end)
			return object->values.values[i];
	for (uint32_t node = end; node != EMPTY_TEXT; node = s->nodes[node].parent)
		length++;
	text = memory_alloc(length + 1);
	for (size_t i = length; i-- > 0; end = s->nodes[end].parent)
		text[i] = s->nodes[end].last;
	shown = value_string_n(arena, text, length);
	free(text);
	return shown;
}

static void
release(struct object *object)
{
	struct strings *s = (struct strings *)object->model;

	free(s->nodes);
	free(s->node_of);
}

struct object *
object_string(struct arena *arena, const struct check_options *options)
{
	struct strings *s = arena_zero(arena, sizeof(*s));
	uint32_t first;

	s->model = (struct register_model){.step = step, .is_pure = is_pure, .forget = forget, .blur = blur};
	s->object = (struct object){.tag = "eddy.model.String",
	    .held = "key held",
	    .operations = "a get, a put, or an append where all values are strings",
	    .translate = translate,
	    .show = show,
	    .release = release,
	    .model = &s->model};
	while (s->count <= UNREAD_TEXT)
		add_node(s, (struct node){0});
	first = number_of(s, options->initial != NULL ? options->initial : &value_nil, true);
	s->first = s->node_of[first];
	return &s->object;
}

const struct value *
check_strings(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return object_check_keys(arena, history, options, object_string);
}
