/*
 * What clients do: ZooKeeper's recipes. The service has no locks, barriers or directories of services. Clients build
 * them from znodes and watches (Hunt et al. 2010, section 2.4).
 *
 * Each worker follows one recipe after another. A recipe is a function that returns its next operation.
 */
#include <inttypes.h>
#include <string.h>

#include "znodes.h"

#define KEYS            2       /* in use at a time */
#define KEY_LIFE        12      /* about so many edits, and a new key replaces the oldest */
#define PARTIES         3       /* a barrier opens for so many */
#define BARRIER_LOOKS   4       /* after so many looks a client stops waiting for the others */
#define LONG_TIMEOUT_MS 40000   /* of some sessions, so that no fixed time-out passes */
#define FIRST_DATA      7000001 /* so that people can tell data from other numbers */

/* What a recipe gets to make its next operation. */
struct order {
	struct recipes *all;
	struct cook *cook;
	struct random *random;
	struct arena *arena;
	struct value *value; /* the arguments */
};

/* Fills in the arguments of step `cook->step`, and returns its kind. Returns KINDS if the recipe is over. */
typedef enum kind recipe_fn(struct order *);

struct cook {
	recipe_fn *recipe; /* NULL: it has none yet */
	int step;
	int length;                  /* drawn for each recipe: from 1 to 8 */
	const char *path;            /* that the recipe is about */
	const char *entry;           /* its child of a barrier */
	const struct value *created; /* the last sequential znode of this worker */
	bool has_session;            /* it has begun an operation since its last close or crash */
	bool has_long_timeout;       /* its present session has asked for LONG_TIMEOUT_MS */
	bool has_company;            /* its last look at a directory showed PARTIES children */
};

/* ---- operations ---------------------------------------------------------------- */

static void
put_flag(struct order *order, const char *name, bool is_set)
{
	if (is_set)
		value_put_keyword(order->arena, order->value, name, &value_true);
}

static bool
one_in(struct order *order, uint64_t count)
{
	return random_below(order->random, count) == 0;
}

static enum kind
at(struct order *order, enum kind kind, const char *path)
{
	value_put_keyword(order->arena, order->value, "path", value_string(order->arena, path));
	if (kind == CREATE || kind == SET)
		value_put_int(order->arena, order->value, "data", FIRST_DATA + order->all->next_data++);
	return kind;
}

static enum kind
create_ephemeral(struct order *order, const char *path, bool is_sequential)
{
	at(order, CREATE, path);
	put_flag(order, "ephemeral", true);
	put_flag(order, "sequential", is_sequential);
	return CREATE;
}

static enum kind
watch(struct order *order, enum kind kind, const char *path)
{
	at(order, kind, path);
	put_flag(order, "watch", true);
	put_flag(order, "sync", one_in(order, 4));
	return kind;
}

/* A wait also tells the node that the client is alive. */
static enum kind
wait_for(struct order *order, int64_t ms)
{
	value_put_int(order->arena, order->value, "ms", ms);
	return WAIT;
}

/* Returns a name in a directory that no other operation has. */
static const char *
own_name(struct order *order, const char *directory, const char *end)
{
	return arena_printf(order->arena, "%s/p%" PRId64 "%s", directory, order->all->next_data, end);
}

/* Sometimes the client connects again first, as if it had lost its connection. Its watches must survive that. */
static enum kind
wait_for_event(struct order *order)
{
	put_flag(order, "reconnect", one_in(order, 4));
	return wait_for(order, 200);
}

/* ---- service discovery ------------------------------------------------------------ */

/* A service enters the directory with an ephemeral znode, and then only stays alive. It leaves in one of three ways. */
static enum kind
serve(struct order *order)
{
	const struct cook *cook = order->cook;

	if (cook->step == 0)
		return create_ephemeral(order, own_name(order, SERVICES, "-"), true);
	if (cook->step <= cook->length)
		return wait_for(order, 100 * cook->length);
	if (cook->step > cook->length + 1)
		return KINDS;
	if (cook->created != NULL && one_in(order, 4))
		return at(order, DELETE, cook->created->text);
	return !cook->has_long_timeout && one_in(order, 2) ? CLOSE : CRASH; /* only a crash tests the time-out */
}

/* Its users list the directory, and list it again when the watch has fired. */
static enum kind
discover(struct order *order)
{
	if (order->cook->step > order->cook->length)
		return KINDS;
	return order->cook->step % 2 == 0 ? watch(order, CHILDREN, SERVICES) : wait_for_event(order);
}

/* ---- a barrier ---------------------------------------------------------------------- */

/* A client enters with a child of the barrier's znode. It passes when it sees enough children. */
static enum kind
meet(struct order *order)
{
	struct cook *cook = order->cook;

	if (cook->step == 0) {
		cook->path = arena_printf(order->arena, "/b%" PRId64, order->all->entrants++ / PARTIES);
		return at(order, CREATE, cook->path);
	}
	if (cook->step == 1) {
		cook->entry = own_name(order, cook->path, "");
		return create_ephemeral(order, cook->entry, false);
	}
	if (cook->step == 3 && one_in(order, 4))
		return at(order, SET, cook->entry); /* this must not fire the watches on the barrier */
	if (cook->step % 2 == 0)
		return watch(order, CHILDREN, cook->path);
	return cook->has_company || cook->step > 2 * BARRIER_LOOKS ? KINDS : wait_for_event(order);
}

/* ---- configuration ------------------------------------------------------------------ */

/* Clients read a key, change it unless another has done so meanwhile, and sometimes replace it altogether. */
static enum kind
edit(struct order *order)
{
	struct cook *cook = order->cook;

	if (cook->step == 0) {
		order->all->key += one_in(order, KEY_LIFE);
		cook->path = arena_printf(
		    order->arena, "/k%" PRId64, order->all->key + (int64_t)random_below(order->random, KEYS));
	}
	if (cook->step > cook->length)
		return KINDS;
	if (cook->step == 0 && one_in(order, 2))
		return one_in(order, 4) ? create_ephemeral(order, cook->path, false) : at(order, CREATE, cook->path);
	if (one_in(order, 8))
		return at(order, DELETE, cook->path);
	put_flag(order, "reconnect", one_in(order, 8));
	if (one_in(order, 32))
		return at(order, CREATE, own_name(order, "/nowhere", "")); /* its parent does not exist */
	if (one_in(order, 8))
		return watch(order, CHILDREN, cook->path); /* it has none, so only its deletion fires this watch */
	if (cook->step % 2 == 0 || one_in(order, 4))
		return one_in(order, 2) ? watch(order, GET, cook->path) : at(order, GET, cook->path);
	at(order, SET, cook->path);
	put_flag(order, "if-unchanged", !one_in(order, 3));
	return SET;
}

/* ---- the generator ------------------------------------------------------------------ */

static enum kind
next_step(struct order *order)
{
	static recipe_fn *const menu[] = {serve, serve, discover, meet, edit, edit, edit, edit};
	struct cook *cook = order->cook;
	enum kind kind;

	while (cook->recipe == NULL || (kind = cook->recipe(order)) == KINDS) {
		cook->recipe = menu[random_below(order->random, sizeof(menu) / sizeof(menu[0]))];
		cook->step = 0;
		cook->length = 1 + (int)random_below(order->random, 8);
	}
	cook->step++;
	return kind;
}

/* The first operation of a session says how long that may be silent. */
static void
choose_timeout(struct order *order, enum kind kind)
{
	struct cook *cook = order->cook;
	bool had_session = cook->has_session;

	cook->has_session = kind != CLOSE && kind != CRASH;
	if (had_session || !cook->has_session)
		return;
	cook->has_long_timeout = one_in(order, 3);
	if (cook->has_long_timeout)
		value_put_int(order->arena, order->value, "timeout", LONG_TIMEOUT_MS);
}

bool
recipes_generate(
    void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct recipes *all = arg;
	struct order order = {
	    .all = all, .random = random, .arena = arena, .value = value_collection(arena, VALUE_MAP)};
	bool is_first = all->cooks == NULL;
	enum kind kind;

	if (is_first)
		all->cooks = arena_zero(arena, (size_t)next->workers->count * sizeof(*all->cooks));
	order.cook = &all->cooks[op_template_choose_worker(next, random)];
	if (is_first)
		kind = at(&order, CHILDREN, "/");
	else if (!all->has_directory && one_in(&order, 2))
		kind = at(&order, CREATE, SERVICES);
	else
		kind = next_step(&order);
	choose_timeout(&order, kind);
	next->f = zookeeper_ops[kind].f;
	next->value = order.value->count > 0 ? order.value : NULL;
	return true;
}

void
recipes_skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *value)
{
	struct recipes *all = arg;
	const struct value *data = value_get(value, "data");

	if (data != NULL && data->type == VALUE_INT && data->integer >= FIRST_DATA + all->next_data &&
	    data->integer < INT64_MAX / 2)
		all->next_data = data->integer - FIRST_DATA + 1;
}

void
recipes_update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct recipes *all = arg;
	const struct value *children = value_get(op->value, "children");

	zookeeper_final_update(all, arena, worker, op);
	if (op->type != OP_OK || all->cooks == NULL)
		return;
	if (zookeeper_kind(op->f) == CREATE && value_is_string(value_get(op->value, "path"), SERVICES))
		all->has_directory = true;
	if (value_get(op->value, "created") != NULL)
		all->cooks[worker].created = value_get(op->value, "created");
	all->cooks[worker].has_company = children != NULL && children->count >= PARTIES;
}
