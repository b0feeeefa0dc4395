/* Declared messages: what the encoder writes, what the decoder refuses, and that each undoes the other. */
#include <stdlib.h>

#include "fake_host.h"
#include "wire.h"

enum colour { RED, GREEN };

static const char *const colours[] = {[RED] = "red", [GREEN] = "green", NULL};

struct point {
	int x;
	int64_t y;
};

struct sealed {
	json_t *json;
	int64_t height;
};

struct sample {
	int64_t term, offset, hint;
	int leader;
	bool granted, urgent;
	const char *key;
	enum colour colour;
	json_t *value, *items;
	struct point nested, pair, flat;
	struct sealed block;
	int64_t doubled;
};

static json_t *
encode_half(const struct node *n UNUSED, const void *member)
{
	return json_integer(*(const int64_t *)member / 2);
}

static bool
decode_half(const struct node *n UNUSED, json_t *json, void *member)
{
	*(int64_t *)member = 2 * (json_integer_value(json) % 1000);
	return json_is_integer(json);
}

static bool
is_short(json_t *array)
{
	return json_array_size(array) <= 2;
}

static const struct wire_codec half = {encode_half, decode_half};

static const struct wire_member point[] = {
    {WIRE_NUMBER(struct point, x)}, {WIRE_NUMBER(struct point, y), .max = 9}, {0}};
static const struct wire_member sealed[] = {
    {WIRE_WHOLE(struct sealed, json)}, {WIRE_NUMBER(struct sealed, height)}, {WIRE_EXACTLY(2)}, {0}};

static const struct wire_member members[] = {
    {WIRE_NUMBER(struct sample, term), .min = 1},
    {WIRE_INTEGER(struct sample, offset), .as = "at"},
    {WIRE_NUMBER(struct sample, hint), .lenient = true},
    {WIRE_NODE(struct sample, leader)},
    {WIRE_FLAG(struct sample, granted)},
    {WIRE_FLAG(struct sample, urgent), .optional = true},
    {WIRE_TEXT(struct sample, key)},
    {WIRE_NAME(struct sample, colour, colours)},
    {WIRE_JSON(struct sample, value), .optional = true},
    {WIRE_ARRAY(struct sample, items), .check = is_short},
    {WIRE_STRUCT(struct sample, nested, point), .optional = true},
    {WIRE_TUPLE(struct sample, pair, point)},
    {WIRE_INLINE(struct sample, flat, point)},
    {WIRE_STRUCT(struct sample, block, sealed)},
    {WIRE_CUSTOM(struct sample, doubled, &half)},
    {0},
};

#define FULL                                                                                                      \
	"{'term':3,'at':-7,'hint':4,'leader':'n1','granted':false,'urgent':true,'key':'k','colour':'green',"      \
	"'value':null,'items':[1],'nested':{'x':1,'y':2},'pair':[3,4],'x':5,'y':6,'block':{'seal':8,'height':7}," \
	"'doubled':21}"

static void
handle_sample(struct node *n, const struct message *m)
{
	struct sample sample;

	if (wire_unpack(n, m, members, &sample))
		node_reply_type(n, m, "sample_ok");
}

static const struct route routes[] = {{"sample", handle_sample}, {NULL, NULL}};
static const struct program program = {.name = "wire", .routes = routes};

static int
start(void **state)
{
	struct fake *fake = memory_zero(sizeof(*fake));

	fake_open(fake, &program);
	fake_from(fake, "c0", "{'type':'init','msg_id':1,'node_id':'n0','node_ids':['n0','n1']}");
	assert_non_null(fake_next(fake));
	*state = fake;
	return 0;
}

static int
stop(void **state)
{
	fake_close(*state);
	free(*state);
	return 0;
}

static json_t *
parse(const char *quoted)
{
	struct buffer text = {0};
	json_t *json;

	buffer_append_string(&text, quoted);
	fake_quote(&text);
	json = memory_made(json_loadb(text.bytes, text.length, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL));
	buffer_free(&text);
	return json;
}

/* The order of members counts, too. Steals `got`. */
static void
assert_written(json_t *got, const json_t *wanted)
{
	char *got_text = json_dumps(got, JSON_COMPACT), *wanted_text = json_dumps(wanted, JSON_COMPACT);

	assert_string_equal(got_text, wanted_text);
	free(got_text);
	free(wanted_text);
	json_decref(got);
}

static void
every_kind_is_read_and_written_again(void **state)
{
	const struct node *n = ((struct fake *)*state)->node;
	json_auto_t *json = parse(FULL);
	struct sample s;

	assert_true(wire_decode(n, members, json, &s));
	assert_true(s.term == 3 && s.offset == -7 && s.hint == 4 && s.leader == 1 && !s.granted && s.urgent);
	assert_true(s.colour == GREEN && s.nested.y == 2 && s.pair.x == 3 && s.flat.y == 6 && s.doubled == 42);
	assert_string_equal(s.key, "k");
	assert_ptr_equal(s.block.json, json_object_get(json, "block"));
	assert_written(wire_encode(n, members, &s), json);
}

static void
optional_members_are_none_and_are_left_out(void **state)
{
	const struct node *n = ((struct fake *)*state)->node;
	json_auto_t *json = parse(FULL);
	struct sample s;

	assert_true(wire_decode(n, members, json, &s));
	json_object_del(json, "urgent");
	json_object_del(json, "value");
	json_object_del(json, "nested");
	json_object_set_new(json, "hint", json_string("lenient"));
	assert_true(wire_decode(n, members, json, &s));
	assert_true(!s.urgent && s.value == NULL && s.nested.x == -1 && s.nested.y == -1 && s.hint == -1);
	json_object_set_new(json, "hint", json_integer(-1));
	assert_written(wire_encode(n, members, &s), json);
}

static void
a_tuple_may_end_early(void **state)
{
	static const struct wire_member parts[] = {
	    {WIRE_NUMBER(struct point, x)}, {WIRE_NUMBER(struct point, y), .optional = true}, {0}};
	static const struct wire_member whole[] = {{WIRE_TUPLE(struct sample, pair, parts)}, {0}};
	const struct node *n = ((struct fake *)*state)->node;
	json_auto_t *json = parse("{'pair':[3]}");
	struct sample s;

	assert_true(wire_decode(n, whole, json, &s));
	assert_int_equal(s.pair.y, -1);
	assert_written(wire_encode(n, whole, &s), json);
}

static void
what_does_not_fit_is_refused(void **state)
{
	static const char *const changes[] = {"{'term':0}", "{'term':1152921504606846977}", "{'term':3.0}",
	    "{'at':'1'}", "{'leader':'n2'}", "{'leader':1}", "{'granted':0}", "{'urgent':null}", "{'key':1}",
	    "{'colour':'blue'}", "{'colour':'red\\u0000dish'}", "{'items':{}}", "{'items':[1,2,3]}",
	    "{'nested':{'x':1}}", "{'nested':[1,2]}", "{'pair':[3]}", "{'pair':[3,4,5]}", "{'pair':{'x':3,'y':4}}",
	    "{'x':4294967297}", "{'y':10}", "{'block':{'height':7}}", "{'doubled':[]}"};
	const struct node *n = ((struct fake *)*state)->node;
	struct sample s;

	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
		json_auto_t *json = parse(FULL);

		json_object_update_new(json, parse(changes[i]));
		if (wire_decode(n, members, json, &s))
			fail_msg("accepted with %s", changes[i]);
	}
	assert_false(wire_decode(n, members, NULL, &s));
	assert_false(wire_decode(n, members, json_null(), &s));
}

/* Members get each other's values, or go. Whatever is accepted then must survive being written and read again. */
static void
shuffled_objects_are_refused_or_stable(void **state)
{
	struct node *n = ((struct fake *)*state)->node;
	json_auto_t *full = parse(FULL);
	const char *keys[32], *key;
	size_t count = 0, accepted = 0;
	json_t *value;

	json_object_foreach (full, key, value)
		keys[count++] = key;
	for (int round = 0; round < 5000; round++) {
		json_auto_t *json = json_copy(full), *written = NULL;
		struct sample s;

		json_object_set(json, keys[node_random(n, count)], json_object_get(full, keys[node_random(n, count)]));
		if (node_random(n, 2) == 0)
			json_object_del(json, keys[node_random(n, count)]);
		if (!wire_decode(n, members, json, &s))
			continue;
		accepted++;
		written = wire_encode(n, members, &s);
		assert_true(wire_decode(n, members, written, &s));
		assert_written(wire_encode(n, members, &s), written);
	}
	assert_in_range(accepted, 500, 4500);
}

static void
a_table_of_types_finds_the_row(void **state)
{
	static const struct row {
		struct wire_type wire;
		int number;
	} rows[] = {{{"ping", NULL}, 1}, {{"point", point}, 2}};
	const struct node *n = ((struct fake *)*state)->node;
	json_auto_t *ping = parse("{'type':'ping'}"), *right = parse("{'type':'point','x':1,'y':2}");
	json_auto_t *wrong = parse("{'type':'point','x':1}"), *unknown = parse("{'type':'ping\\u0000'}");
	struct point p;

	assert_ptr_equal(WIRE_READ(n, rows, ping, &p), &rows[0]);
	assert_null(WIRE_READ(n, rows, wrong, &p));
	assert_null(WIRE_READ(n, rows, unknown, &p));
	assert_ptr_equal(WIRE_READ(n, rows, right, &p), &rows[1]);
	assert_written(wire_message(n, &rows[0].wire, &p), ping);
	assert_written(wire_message(n, &rows[1].wire, &p), right);
}

static void
a_request_is_told_which_member_is_wrong(void **state)
{
	struct fake *fake = *state;

	fake_from(fake, "c1", "{'type':'sample','msg_id':1}");
	assert_non_null(strstr(fake_next(fake), "the member \\\"term\\\" of sample is missing"));
	fake_from(fake, "c1", "{'type':'sample','msg_id':2,'term':1,'at':true}");
	assert_non_null(strstr(fake_next(fake), "the member \\\"at\\\" of sample is of the wrong type"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_kind_is_read_and_written_again),
	    cmocka_unit_test(optional_members_are_none_and_are_left_out),
	    cmocka_unit_test(a_tuple_may_end_early),
	    cmocka_unit_test(what_does_not_fit_is_refused),
	    cmocka_unit_test(shuffled_objects_are_refused_or_stable),
	    cmocka_unit_test(a_table_of_types_finds_the_row),
	    cmocka_unit_test(a_request_is_told_which_member_is_wrong),
	};

	return cmocka_run_group_tests(tests, start, stop);
}
