/*
 * The compiler reads this file before the source of a node, in the checked build (README.md). It turns calls of jansson
 * and of the runtime into calls of wrappers, which also get the caller's line. A call that it leaves alone is still
 * right, but a report knows less about it.
 */
#ifndef CHECKED_H
#define CHECKED_H

#include "checked_types.h"
#include "common/memory.h"
#include "common/node.h"

/* A site is the text "FILE:LINE:FUNCTION", with the function that is called there. */
#define CHECKED_QUOTE(line)     #line
#define CHECKED_LINE(line)      CHECKED_QUOTE(line)
#define CHECKED_SITE(name)      __FILE__ ":" CHECKED_LINE(__LINE__) ":" #name
#define CHECKED_CALL(name, ...) checked_##name(CHECKED_SITE(name) __VA_OPT__(, ) __VA_ARGS__)
#define CHECKED_PARAMETERS(...) (const char *site __VA_OPT__(, ) __VA_ARGS__)

/*
 * A row has a function, its parameters, their names, and the checks that come before the call. Here it declares a
 * wrapper, and in calls.c it defines one. CHECKED_MAKES returns a new JSON value, and CHECKED_LENDS a borrowed one.
 */
#ifndef CHECKED_RETURNS
#define CHECKED_RETURNS(type, name, parameters, ...) type checked_##name CHECKED_PARAMETERS parameters;
#define CHECKED_VOID(...)                            CHECKED_RETURNS(void, __VA_ARGS__)
#define CHECKED_MAKES(...)                           CHECKED_RETURNS(json_t *, __VA_ARGS__)
#define CHECKED_LENDS(...)                           CHECKED_RETURNS(json_t *, __VA_ARGS__)
#endif

/* clang-format off */

/* Making values. */
CHECKED_MAKES(json_object, (), ())
CHECKED_MAKES(json_array, (), ())
CHECKED_MAKES(json_integer, (json_int_t number), (number))
CHECKED_MAKES(json_real, (double number), (number))
CHECKED_MAKES(json_string, (const char *text), (text), reads(text))
CHECKED_MAKES(json_stringn, (const char *text, size_t length), (text, length))
CHECKED_MAKES(json_copy, (json_t *value), (value), uses(value))
CHECKED_MAKES(json_deep_copy, (const json_t *value), (value), uses_all(value))
CHECKED_MAKES(json_loads, (const char *text, size_t flags, json_error_t *error), (text, flags, error), reads(text))

/* References. */
CHECKED_RETURNS(json_t *, json_incref, (json_t *value), (value), notes(value, EVENT_INCREF))
CHECKED_VOID(json_decref, (json_t *value), (value), notes(value, EVENT_DECREF))
CHECKED_RETURNS(json_t *, node_keep, (struct node *n, json_t *value), (n, value),
    needs_value(value), notes(value, EVENT_KEPT))

/* Reading values. */
CHECKED_LENDS(json_object_get, (const json_t *object, const char *key), (object, key),
    reads_as(object, JSON_OBJECT), reads(key))
CHECKED_LENDS(json_array_get, (const json_t *array, size_t i), (array, i), reads_as(array, JSON_ARRAY))
CHECKED_LENDS(json_object_iter_value, (void *member), (member), reads(member))
CHECKED_RETURNS(void *, json_object_iter, (json_t *object), (object), reads_as(object, JSON_OBJECT))
CHECKED_RETURNS(void *, json_object_iter_next, (json_t *object, void *member), (object, member),
    uses(object), goes_on_from(member))
CHECKED_RETURNS(size_t, json_object_size, (const json_t *object), (object), reads_as(object, JSON_OBJECT))
CHECKED_RETURNS(size_t, json_array_size, (const json_t *array), (array), reads_as(array, JSON_ARRAY))
CHECKED_RETURNS(size_t, json_string_length, (const json_t *value), (value), reads_as(value, JSON_STRING))
CHECKED_RETURNS(const char *, json_string_value, (const json_t *value), (value),
    reads_as(value, JSON_STRING), checked_value_lend_text(value))
CHECKED_RETURNS(json_int_t, json_integer_value, (const json_t *value), (value), reads_as(value, JSON_INTEGER))
CHECKED_RETURNS(double, json_real_value, (const json_t *value), (value), reads_as(value, JSON_REAL))
CHECKED_RETURNS(double, json_number_value, (const json_t *value), (value), reads_number(value))
CHECKED_RETURNS(int, json_equal, (const json_t *a, const json_t *b), (a, b), uses_all(a), uses_all(b))

/* Changing values. */
CHECKED_RETURNS(int, json_object_set, (json_t *object, const char *key, json_t *value), (object, key, value),
    reads(key), puts_into(object, JSON_OBJECT, value, EVENT_STORED))
CHECKED_RETURNS(int, json_object_set_new, (json_t *object, const char *key, json_t *value), (object, key, value),
    reads(key), puts_into(object, JSON_OBJECT, value, EVENT_HANDED_OVER))
CHECKED_RETURNS(int, json_object_update, (json_t *object, json_t *other), (object, other),
    changes(object, JSON_OBJECT), uses_all(other))
CHECKED_RETURNS(int, json_object_update_new, (json_t *object, json_t *other), (object, other),
    puts_into(object, JSON_OBJECT, other, EVENT_HANDED_OVER))
CHECKED_RETURNS(int, json_object_update_missing, (json_t *object, json_t *other), (object, other),
    changes(object, JSON_OBJECT), uses_all(other))
CHECKED_RETURNS(int, json_object_del, (json_t *object, const char *key), (object, key), uses(object), reads(key))
CHECKED_RETURNS(int, json_object_clear, (json_t *object), (object), uses(object))
CHECKED_RETURNS(int, json_array_append, (json_t *array, json_t *value), (array, value),
    puts_into(array, JSON_ARRAY, value, EVENT_STORED))
CHECKED_RETURNS(int, json_array_append_new, (json_t *array, json_t *value), (array, value),
    puts_into(array, JSON_ARRAY, value, EVENT_HANDED_OVER))
CHECKED_RETURNS(int, json_array_set, (json_t *array, size_t i, json_t *value), (array, i, value),
    puts_into(array, JSON_ARRAY, value, EVENT_STORED))
CHECKED_RETURNS(int, json_array_set_new, (json_t *array, size_t i, json_t *value), (array, i, value),
    puts_into(array, JSON_ARRAY, value, EVENT_HANDED_OVER))
CHECKED_RETURNS(int, json_array_insert, (json_t *array, size_t i, json_t *value), (array, i, value),
    puts_into(array, JSON_ARRAY, value, EVENT_STORED))
CHECKED_RETURNS(int, json_array_insert_new, (json_t *array, size_t i, json_t *value), (array, i, value),
    puts_into(array, JSON_ARRAY, value, EVENT_HANDED_OVER))
CHECKED_RETURNS(int, json_array_extend, (json_t *array, json_t *other), (array, other),
    changes(array, JSON_ARRAY), uses_all(other))
CHECKED_RETURNS(int, json_array_remove, (json_t *array, size_t i), (array, i), uses(array))
CHECKED_RETURNS(int, json_array_clear, (json_t *array), (array), uses(array))
CHECKED_RETURNS(int, json_integer_set, (json_t *value, json_int_t number), (value, number),
    changes(value, JSON_INTEGER))
CHECKED_RETURNS(int, json_string_set, (json_t *value, const char *text), (value, text),
    changes(value, JSON_STRING), reads(text))

/* The runtime. */
CHECKED_RETURNS(const char *, node_peer, (const struct node *n, int i), (n, i), needs_peer(n, i))
CHECKED_VOID(node_send, (struct node *n, const char *dest, json_t *body), (n, dest, body),
    needs(dest, "receiver"), sends(body), checked_requests_sent(body))
CHECKED_VOID(node_reply, (struct node *n, const struct message *m, json_t *body), (n, m, body),
    needs_message(m), sends(body))
CHECKED_VOID(node_reply_type, (struct node *n, const struct message *m, const char *type), (n, m, type),
    needs_message(m), needs(type, "type"))
CHECKED_RETURNS(uint64_t, node_after, (struct node *n, int64_t ms, timer_fn *fn, void *arg, drop_fn *drop),
    (n, ms, fn, arg, drop), sets_timer(fn, arg))
CHECKED_RETURNS(uint64_t, node_every, (struct node *n, int64_t ms, timer_fn *fn, void *arg, drop_fn *drop),
    (n, ms, fn, arg, drop), sets_timer(fn, arg))
CHECKED_RETURNS(uint64_t, node_rpc,
    (struct node *n, const char *dest, json_t *body, int64_t ms, reply_fn *fn, void *arg, drop_fn *drop),
    (n, dest, body, ms, fn, arg, drop), asks(dest, body, fn != NULL), checked_callback_wrap(&fn, &arg, &drop))
CHECKED_RETURNS(uint64_t, node_rpc_retry,
    (struct node *n, const char *dest, json_t *body, const struct retry *retry, reply_fn *fn, void *arg, drop_fn *drop),
    (n, dest, body, retry, fn, arg, drop),
    needs_retry(retry), asks(dest, body, true), checked_callback_wrap(&fn, &arg, &drop))
CHECKED_RETURNS(struct request *, node_defer, (struct node *n, const struct message *m), (n, m),
    needs_message(m), checked_requests_defer())
CHECKED_VOID(request_reply, (struct request *request, json_t *body), (request, body), answers(request), sends(body))
CHECKED_VOID(request_reply_type, (struct request *request, const char *type), (request, type),
    answers(request), needs(type, "type"))
CHECKED_RETURNS(bool, request_closed, (const struct request *request), (request), needs(request, "request"))
CHECKED_VOID(node_append, (struct node *n, json_t *record), (n, record), stores_on_disk(n, record))
CHECKED_VOID(node_rewrite, (struct node *n, json_t *records), (n, records), stores_on_disk(n, records))

/* clang-format on */

/* These wrappers need more than a row. `types` comes from CHECKED_TYPES(). */
json_t *checked_json_pack(const char *site, const unsigned char *types, const char *format, ...);
int checked_json_unpack(const char *site, const unsigned char *types, json_t *, const char *format, ...);
NODE_NODISCARD bool checked_node_unpack(
    const char *site, const unsigned char *types, struct node *, const struct message *, const char *format, ...);
json_t *checked_json_sprintf(const char *site, const char *format, ...) __attribute__((format(printf, 2, 3)));
char *checked_json_dumps(const char *site, const json_t *, size_t flags);
json_t *checked_hand_over(const char *site, json_t *); /* for task.h, which this file must not include */
void checked_json_decrefp(json_t **);                  /* at the end of a json_auto_t */
void checked_node_cancel(struct node *, uint64_t handle);
void checked_request_error(const char *site, struct request *, enum error, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* eddy defines this for the node's source, and not for the wrappers themselves. */
#ifdef CHECKED_CALLER

#define json_array(...)                 CHECKED_CALL(json_array, __VA_ARGS__)
#define json_array_append(...)          CHECKED_CALL(json_array_append, __VA_ARGS__)
#define json_array_append_new(...)      CHECKED_CALL(json_array_append_new, __VA_ARGS__)
#define json_array_clear(...)           CHECKED_CALL(json_array_clear, __VA_ARGS__)
#define json_array_extend(...)          CHECKED_CALL(json_array_extend, __VA_ARGS__)
#define json_array_get(...)             CHECKED_CALL(json_array_get, __VA_ARGS__)
#define json_array_insert(...)          CHECKED_CALL(json_array_insert, __VA_ARGS__)
#define json_array_insert_new(...)      CHECKED_CALL(json_array_insert_new, __VA_ARGS__)
#define json_array_remove(...)          CHECKED_CALL(json_array_remove, __VA_ARGS__)
#define json_array_set(...)             CHECKED_CALL(json_array_set, __VA_ARGS__)
#define json_array_set_new(...)         CHECKED_CALL(json_array_set_new, __VA_ARGS__)
#define json_array_size(...)            CHECKED_CALL(json_array_size, __VA_ARGS__)
#define json_copy(...)                  CHECKED_CALL(json_copy, __VA_ARGS__)
#define json_decref(...)                CHECKED_CALL(json_decref, __VA_ARGS__)
#define json_deep_copy(...)             CHECKED_CALL(json_deep_copy, __VA_ARGS__)
#define json_dumps(...)                 CHECKED_CALL(json_dumps, __VA_ARGS__)
#define json_equal(...)                 CHECKED_CALL(json_equal, __VA_ARGS__)
#define json_incref(...)                CHECKED_CALL(json_incref, __VA_ARGS__)
#define json_integer(...)               CHECKED_CALL(json_integer, __VA_ARGS__)
#define json_integer_set(...)           CHECKED_CALL(json_integer_set, __VA_ARGS__)
#define json_integer_value(...)         CHECKED_CALL(json_integer_value, __VA_ARGS__)
#define json_loads(...)                 CHECKED_CALL(json_loads, __VA_ARGS__)
#define json_number_value(...)          CHECKED_CALL(json_number_value, __VA_ARGS__)
#define json_object(...)                CHECKED_CALL(json_object, __VA_ARGS__)
#define json_object_clear(...)          CHECKED_CALL(json_object_clear, __VA_ARGS__)
#define json_object_del(...)            CHECKED_CALL(json_object_del, __VA_ARGS__)
#define json_object_get(...)            CHECKED_CALL(json_object_get, __VA_ARGS__)
#define json_object_iter(...)           CHECKED_CALL(json_object_iter, __VA_ARGS__)
#define json_object_iter_next(...)      CHECKED_CALL(json_object_iter_next, __VA_ARGS__)
#define json_object_iter_value(...)     CHECKED_CALL(json_object_iter_value, __VA_ARGS__)
#define json_object_set(...)            CHECKED_CALL(json_object_set, __VA_ARGS__)
#define json_object_set_new(...)        CHECKED_CALL(json_object_set_new, __VA_ARGS__)
#define json_object_size(...)           CHECKED_CALL(json_object_size, __VA_ARGS__)
#define json_object_update(...)         CHECKED_CALL(json_object_update, __VA_ARGS__)
#define json_object_update_missing(...) CHECKED_CALL(json_object_update_missing, __VA_ARGS__)
#define json_object_update_new(...)     CHECKED_CALL(json_object_update_new, __VA_ARGS__)
#define json_real(...)                  CHECKED_CALL(json_real, __VA_ARGS__)
#define json_real_value(...)            CHECKED_CALL(json_real_value, __VA_ARGS__)
#define json_sprintf(...)               CHECKED_CALL(json_sprintf, __VA_ARGS__)
#define json_string(...)                CHECKED_CALL(json_string, __VA_ARGS__)
#define json_string_length(...)         CHECKED_CALL(json_string_length, __VA_ARGS__)
#define json_string_set(...)            CHECKED_CALL(json_string_set, __VA_ARGS__)
#define json_string_value(...)          CHECKED_CALL(json_string_value, __VA_ARGS__)
#define json_stringn(...)               CHECKED_CALL(json_stringn, __VA_ARGS__)
#define node_after(...)                 CHECKED_CALL(node_after, __VA_ARGS__)
#define node_append(...)                CHECKED_CALL(node_append, __VA_ARGS__)
#define node_defer(...)                 CHECKED_CALL(node_defer, __VA_ARGS__)
#define node_every(...)                 CHECKED_CALL(node_every, __VA_ARGS__)
#define node_keep(...)                  CHECKED_CALL(node_keep, __VA_ARGS__)
#define node_peer(...)                  CHECKED_CALL(node_peer, __VA_ARGS__)
#define node_reply(...)                 CHECKED_CALL(node_reply, __VA_ARGS__)
#define node_reply_type(...)            CHECKED_CALL(node_reply_type, __VA_ARGS__)
#define node_rewrite(...)               CHECKED_CALL(node_rewrite, __VA_ARGS__)
#define node_rpc(...)                   CHECKED_CALL(node_rpc, __VA_ARGS__)
#define node_rpc_retry(...)             CHECKED_CALL(node_rpc_retry, __VA_ARGS__)
#define node_send(...)                  CHECKED_CALL(node_send, __VA_ARGS__)
#define request_closed(...)             CHECKED_CALL(request_closed, __VA_ARGS__)
#define request_error(...)              CHECKED_CALL(request_error, __VA_ARGS__)
#define request_reply(...)              CHECKED_CALL(request_reply, __VA_ARGS__)
#define request_reply_type(...)         CHECKED_CALL(request_reply_type, __VA_ARGS__)

#undef json_pack /* the helper of the labs has one */
#define json_pack(...)          CHECKED_CALL(json_pack, CHECKED_TYPES(__VA_ARGS__), __VA_ARGS__)
#define json_unpack(value, ...) CHECKED_CALL(json_unpack, CHECKED_TYPES(__VA_ARGS__), value, __VA_ARGS__)
#define node_unpack(n, m, ...)  CHECKED_CALL(node_unpack, CHECKED_TYPES(__VA_ARGS__), n, m, __VA_ARGS__)
#define json_decrefp            checked_json_decrefp
#define node_cancel             checked_node_cancel

/* The sanitizer remembers only the direct caller of malloc(3). */
#if MEMORY_WATCHED
#define memory_alloc(...) malloc(__VA_ARGS__)
#define memory_zero(...)  calloc(1, __VA_ARGS__)
#endif

/* A comma in a compound literal splits the arguments of a macro. eddy then builds the source without their types. */
#ifdef CHECKED_WITHOUT_TYPES
#undef CHECKED_TYPES
#define CHECKED_TYPES(...) ((const unsigned char[]){false, CHECKED_AND_MORE})
#endif

#endif
#endif
