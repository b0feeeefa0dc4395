/* Values may come from clients and from lying peers, so nothing here relies on their form. */
#include "shapes.h"

#include <assert.h>
#include <string.h>

#include "clocks.h"
#include "encode.h"
#include "txn.h"
#include "utf8.h"

constexpr int TEXT_BYTES = 40; /* of a text, before its "…" */
constexpr int LIST_ITEMS = 3;  /* of a list that is shown as a text */

/* ---- nodes ----------------------------------------------------------------- */

json_t *
shape_node(const struct node *n, int index)
{
	return index >= 0 && index < node_count(n) ? json_string(node_peer(n, index)) : json_null();
}

json_t *
shape_nodes(const struct node *n, const bool *has)
{
	json_t *ids = json_array();

	for (int i = 0; i < node_count(n); i++)
		if (has[i])
			json_array_append_new(ids, shape_node(n, i));
	return ids;
}

json_t *
shape_vector(const struct node *n, const int64_t *numbers)
{
	json_t *vector = json_object();

	for (int i = 0; i < node_count(n); i++)
		json_object_set_new(vector, node_peer(n, i), json_integer(numbers[i]));
	return vector;
}

/* ---- links ----------------------------------------------------------------- */

json_t *
shape_add_neighbours(json_t *description, struct node *n, shape_peer_fn *is_neighbour)
{
	json_t *ids = json_array();

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && is_neighbour(n, i))
			json_array_append_new(ids, shape_node(n, i));
	json_object_set_new(description, "neighbours", ids);
	return description;
}

/* Only the spokes name the hub, so its description does not grow with the cluster. */
json_t *
shape_add_star(json_t *description, const struct node *n, int hub)
{
	if (hub != node_index(n))
		json_object_set_new(description, "neighbours", json_pack("[o]", shape_node(n, hub)));
	return description;
}

json_t *
shape_add_link(json_t *description, const struct node *n, int peer)
{
	json_t *ids = json_array();

	if (peer >= 0 && peer < node_count(n) && peer != node_index(n))
		json_array_append_new(ids, shape_node(n, peer));
	json_object_set_new(description, "links", ids);
	return description;
}

/* ---- texts ----------------------------------------------------------------- */

/* Cuts a text between two characters of UTF-8. */
static json_t *
shorten(const char *text)
{
	if (strlen(text) <= TEXT_BYTES)
		return json_string(text);
	return json_sprintf("%.*s…", (int)utf8_start(text, TEXT_BYTES), text);
}

/* Frees the buffer, and returns its text. */
static json_t *
finish(struct buffer *text)
{
	json_t *string = shorten(buffer_string(text));

	buffer_free(text);
	return string;
}

/* Appends some words, and a value unless that is NULL. A string gets no quotes. */
static void
say(struct buffer *text, const char *words, json_t *value)
{
	buffer_append_string(text, words);
	if (json_is_string(value))
		buffer_append(text, json_string_value(value), json_string_length(value));
	else if (value != NULL)
		encode_value(text, value);
}

static void
say_list(struct buffer *text, json_t *list)
{
	size_t count = json_array_size(list), first = count > LIST_ITEMS ? count - LIST_ITEMS : 0;

	say(text, first > 0 ? "[…" : "[", NULL);
	for (size_t i = first; i < count; i++)
		say(text, i > 0 ? " " : "", json_array_get(list, i));
	say(text, "]", NULL);
}

json_t *
shape_brief(json_t *value)
{
	struct buffer text = {};

	if (value == NULL)
		return json_null();
	if (json_is_string(value))
		return shorten(json_string_value(value));
	if (json_is_array(value))
		say_list(&text, value);
	else if (json_is_object(value))
		encode_value(&text, value);
	else
		return json_incref(value);
	return finish(&text);
}

json_t *
shape_hybrid(int64_t time)
{
	const int ms = (int)(time / HYBRID_MS % 86400000); /* since midnight */

	return json_sprintf("%02d:%02d:%02d.%03d", ms / 3600000, ms / 60000 % 60, ms / 1000 % 60, ms % 1000);
}

json_t *
shape_digest(uint64_t digest)
{
	return json_sprintf("%04x", (unsigned)(digest & 0xffff));
}

static void
say_register_command(struct buffer *text, json_t *key, json_t *command)
{
	if (json_object_get(command, "to") != NULL) {
		say(text, "cas ", key);
		say(text, " ", json_object_get(command, "from"));
		say(text, "→", json_object_get(command, "to"));
	} else if (json_object_get(command, "value") != NULL) {
		say(text, "write ", key);
		say(text, " ", json_object_get(command, "value"));
	} else {
		say(text, "read ", key);
	}
}

static void
say_txn(struct buffer *text, json_t *txn)
{
	static const char *const verbs[] = {[TXN_READ] = "r ", [TXN_APPEND] = "append ", [TXN_WRITE] = "w "};

	for (size_t i = 0; i < json_array_size(txn) && text->length <= TEXT_BYTES; i++) {
		struct txn_op op = txn_op(txn, i);

		if (i > 0)
			say(text, ", ", NULL);
		say(text, verbs[op.f], op.key);
		if (op.f != TXN_READ)
			say(text, " ", op.value);
	}
}

json_t *
shape_command(json_t *command)
{
	json_t *txn = json_is_object(command) ? json_object_get(command, "txn") : command;
	void *first = json_object_iter(command);
	struct buffer text = {};

	if (command == NULL)
		return json_string("no-op");
	if (txn_is_valid(txn, TXN_APPEND) || txn_is_valid(txn, TXN_WRITE)) {
		say_txn(&text, txn);
	} else if (json_object_get(command, "key") != NULL) {
		say_register_command(&text, json_object_get(command, "key"), command);
	} else if (first != NULL) {
		say(&text, json_object_iter_key(first), NULL);
		say(&text, " ", json_object_iter_value(first));
	} else {
		encode_value(&text, command);
	}
	return finish(&text);
}

json_t *
shape_command_at(const char *key, json_t *command)
{
	json_auto_t *name = json_string(key);
	struct buffer text = {};

	say_register_command(&text, name, command);
	return finish(&text);
}

json_t *
shape_batch(json_t *first, size_t count)
{
	json_auto_t *text = count > 0 ? shape_command(first) : json_string("empty");

	return count > 1 ? json_sprintf("%s +%zu", json_string_value(text), count - 1) : json_incref(text);
}

json_t *
shape_requests(json_t *requests)
{
	return shape_batch(json_object_get(json_array_get(requests, 0), "command"), json_array_size(requests));
}

/* ---- what grows ------------------------------------------------------------ */

int64_t
shape_log_first(int64_t first, int64_t last)
{
	return last - first >= SHAPE_ENTRIES ? last - SHAPE_ENTRIES + 1 : first;
}

json_t *
shape_log(json_t *entries, int64_t first, int64_t committed)
{
	return json_pack(
	    "{s:o, s:I, s:I}", "entries", entries, "first", (json_int_t)first, "committed", (json_int_t)committed);
}

json_t *
shape_add_some(json_t *description, const char *name, json_t *some, size_t total)
{
	size_t shown = json_is_array(some) ? json_array_size(some) : json_object_size(some);

	json_object_set_new(description, name, some);
	if (shown < total) {
		struct buffer omitted = {};

		buffer_append_string(&omitted, name);
		buffer_append_string(&omitted, "_omitted");
		json_object_set_new(description, buffer_string(&omitted), json_integer((json_int_t)(total - shown)));
		buffer_free(&omitted);
	}
	return description;
}

json_t *
shape_add_set(json_t *description, const char *name, json_t *array)
{
	size_t count = json_array_size(array);
	json_t *set = json_array();

	for (size_t i = count > SHAPE_ITEMS ? count - SHAPE_ITEMS : 0; i < count; i++)
		json_array_append_new(set, shape_brief(json_array_get(array, i)));
	return shape_add_some(description, name, set, count);
}

static bool
is_higher(const struct shape_key *a, const struct shape_key *b)
{
	return a->length != b->length ? a->length > b->length : strcmp(a->text, b->text) > 0;
}

void
shape_keys_offer(struct shape_keys *keys, const char *text, void *item)
{
	struct shape_key key = {.text = text, .length = strlen(text), .item = item};
	size_t place;

	assert(keys->most >= 1 && keys->most <= SHAPE_CELLS);
	keys->offered++;
	if (keys->count == keys->most) {
		if (!is_higher(&key, &keys->chosen[0]))
			return;
		keys->count--;
		memmove(keys->chosen, keys->chosen + 1, keys->count * sizeof(key));
	}
	for (place = keys->count++; place > 0 && is_higher(&keys->chosen[place - 1], &key); place--)
		keys->chosen[place] = keys->chosen[place - 1];
	keys->chosen[place] = key;
}

json_t *
shape_add_keys(json_t *description, const char *name, json_t *object, size_t most, shape_member_fn *show, void *arg)
{
	struct shape_keys keys = {.most = most};
	json_t *some = json_object(), *value;
	const char *text;

	json_object_foreach (object, text, value)
		shape_keys_offer(&keys, text, value);
	for (const struct shape_key *key = keys.chosen; key < keys.chosen + keys.count; key++)
		json_object_set_new(some, key->text, show(arg, key->text, key->item));
	return shape_add_some(description, name, some, keys.offered);
}

static json_t *
brief_member(void *, const char *, json_t *value)
{
	return shape_brief(value);
}

json_t *
shape_add_values(json_t *description, const char *name, json_t *values)
{
	if (json_is_object(values))
		return shape_add_keys(description, name, values, SHAPE_CELLS, brief_member, NULL);
	json_object_set_new(description, name, shape_brief(values));
	return description;
}
