/*
 * Replays the answered operations on a model of the tree, in the order of their zxids.
 *
 * Two kinds of changes have no known zxid: a write without an answer may have happened at any time after it began, and
 * a session may have expired at any time after its last answer. The model leaves them out until an answer differs from
 * it. If such a change explains the difference, the model follows the answer, and otherwise it is an error. A write
 * explains only one difference.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "array.h"
#include "harness/network/loop.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "znodes.h"

/* A write without an answer. */
struct unanswered {
	struct unanswered *next;
	const struct step *step;
	bool was_read; /* a get has returned its data */
};

struct watch {
	struct watch *next_of_session, *next_of_znode;
	struct znode *znode;
	enum watch_kind kind;
	const struct step *set_by;
	const struct step *changed_by; /* the first step that has made or shown a change since; NULL: there is none */
};

struct owned {
	struct owned *next;
	struct znode *znode; /* it may have another owner by now */
};

LIST_HEAD(znodes, znode);

/* All that is known about a path. */
struct znode {
	const struct value *path;
	struct znode *parent; /* NULL for the root */
	struct znode *stem;   /* the path that its creates name: without the number of a sequential znode */

	bool exists;
	const struct step *known_by; /* the last step that has made or shown that; NULL: none has */
	const struct value *data;    /* NULL: unknown */
	const struct step *data_by;
	int64_t version;       /* -1: unknown */
	struct session *owner; /* NULL: it is persistent, or `may_vanish` */
	bool may_vanish;       /* it may be ephemeral, but its owner is unknown */
	bool is_unexplained; /* it exists although it should not. That was reported, so its data and its end are not */
	bool has_expired;    /* it is gone because its owner's session has ended */

	struct unanswered *unanswered;
	int used[SET + 1];            /* by kind: so many of these have explained a difference */
	const struct op *child_doubt; /* the first create or delete of a child without an answer; NULL: none */

	struct znodes children; /* that exist */
	LIST_ENTRY(znode) sibling;
	const struct step *listed_by, *numbered_by; /* its parent's last listing with it; its last sequential child */
	struct watch *watches[WATCH_KINDS];         /* that wait for a change */
};

struct model {
	struct judgement *judgement;
	struct arena *arena;
	struct value_table paths;
	struct znode **znodes; /* by their number in `paths` */
	size_t capacity;
	const struct step *step; /* that is being replayed */
};

/* Reports an error of the present step. `earlier` may be NULL. */
#define REPORT(model, error, earlier, ...)                                   \
	named_error_tell((model)->arena, &(model)->judgement->errors[error], \
	    (earlier) != NULL ? (earlier)->done : NULL, (model)->step->done, __VA_ARGS__)

static const char *
text_of(const struct model *model, const struct step *step)
{
	return step_text(model->arena, step);
}

/* ---- paths --------------------------------------------------------------------- */

static struct znode *
find_only(struct model *model, const struct value *path, bool *is_new)
{
	size_t count = model->paths.count, i = value_table_add(&model->paths, path);

	if ((*is_new = i == count)) {
		ARRAY_GROW(model->znodes, count, model->capacity);
		model->znodes[i] = arena_zero(model->arena, sizeof(struct znode));
		*model->znodes[i] = (struct znode){.path = path, .stem = model->znodes[i], .version = -1};
	}
	return model->znodes[i];
}

/* Returns the znode of a path, and links a new one with its parent and its stem. */
static struct znode *
find(struct model *model, const struct value *path)
{
	bool is_new;
	struct znode *znode = find_only(model, path, &is_new);
	size_t slash = (size_t)(strrchr(path->text, '/') - path->text);

	if (path->length == 1)
		znode->exists = true;
	if (znode->parent != NULL || path->length == 1)
		return znode;
	znode->parent = find_only(model, value_string_n(model->arena, path->text, slash > 0 ? slash : 1), &is_new);
	znode->parent->exists |= slash == 0;
	if (zookeeper_sequence(path) != -1)
		znode->stem =
		    find_only(model, value_string_n(model->arena, path->text, path->length - SEQUENCE_DIGITS), &is_new);
	return znode;
}

/* ---- changes without a zxid ------------------------------------------------------ */

static void
note_unanswered(struct model *model, const struct step *step)
{
	struct znode *znode = find(model, step->path), *parent = znode->parent;
	struct unanswered *write = arena_zero(model->arena, sizeof(*write));

	if (!zookeeper_is_valid_path(step->path, step->is_sequential))
		return; /* it cannot have happened */
	*write = (struct unanswered){.next = znode->unanswered, .step = step};
	znode->unanswered = write;
	if (step->kind != SET && parent != NULL && (parent->child_doubt == NULL || step->asked < parent->child_doubt))
		parent->child_doubt = step->asked;
}

/* Returns the znode that keeps the unanswered writes of a kind. */
static struct znode *
keeper(struct znode *znode, enum kind kind)
{
	return kind == CREATE ? znode->stem : znode;
}

static bool
may_precede(const struct model *model, const struct unanswered *write, enum kind kind)
{
	return write->step->kind == kind && write->step->asked < model->step->done;
}

/* Returns how many unanswered writes of a kind may have changed a znode before the present step, unnoticed. */
static int
spare(const struct model *model, struct znode *znode, enum kind kind)
{
	int count = -keeper(znode, kind)->used[kind];

	for (const struct unanswered *write = keeper(znode, kind)->unanswered; write != NULL; write = write->next)
		count += may_precede(model, write, kind);
	return count;
}

static bool
use_spare(const struct model *model, struct znode *znode, enum kind kind)
{
	if (spare(model, znode, kind) <= 0)
		return false;
	keeper(znode, kind)->used[kind]++;
	return true;
}

static bool
is_doubtful(const struct model *model, struct znode *znode)
{
	return spare(model, znode, CREATE) > 0 || spare(model, znode, DELETE) > 0 || spare(model, znode, SET) > 0;
}

static bool
may_have_expired(const struct model *model, const struct znode *znode)
{
	return znode->may_vanish || znode->is_unexplained ||
	       (znode->owner != NULL && znode->owner->last_zxid < model->step->zxid);
}

/* ---- changes of the model ---------------------------------------------------------- */

static void
trigger(const struct model *model, struct znode *znode, enum watch_kind kind)
{
	if (znode == NULL)
		return;
	for (struct watch *watch = znode->watches[kind]; watch != NULL; watch = watch->next_of_znode)
		watch->changed_by = model->step;
	znode->watches[kind] = NULL;
}

static void
write_data(const struct model *model, struct znode *znode, const struct value *data, int64_t version)
{
	znode->data = data;
	znode->data_by = model->step;
	znode->version = version;
	trigger(model, znode, WATCH_DATA);
}

static void
set_exists(const struct model *model, struct znode *znode, bool exists)
{
	if (znode->exists == exists || znode->parent == NULL)
		return;
	if (exists)
		LIST_INSERT_HEAD(&znode->parent->children, znode, sibling);
	else
		LIST_REMOVE(znode, sibling);
	znode->exists = exists;
	znode->known_by = model->step;
	znode->owner = NULL;
	znode->may_vanish = znode->is_unexplained = znode->has_expired = false;
	znode->numbered_by = NULL;
	write_data(model, znode, NULL, -1);
	trigger(model, znode, WATCH_CHILDREN);
	trigger(model, znode->parent, WATCH_CHILDREN);
}

static void
set_owner(const struct model *model, struct znode *znode, struct session *owner)
{
	struct owned *owned = arena_zero(model->arena, sizeof(*owned));

	*owned = (struct owned){.next = owner->ephemerals, .znode = znode};
	owner->ephemerals = owned;
	znode->owner = owner;
}

/* All its ephemeral znodes are gone now. A doubtful one may have been replaced by another before. */
static void
end_session(const struct model *model, struct session *session)
{
	for (const struct owned *owned = session->ephemerals; owned != NULL; owned = owned->next) {
		struct znode *znode = owned->znode;

		if (znode->owner != session)
			continue;
		if (spare(model, znode, CREATE) > 0) {
			znode->owner = NULL;
			znode->may_vanish = true;
		} else {
			set_exists(model, znode, false);
			znode->has_expired = true;
		}
	}
	session->ephemerals = NULL;
}

/* An unanswered create has made the znode. If it is the only one, its client is the owner, and has gone since. */
static void
adopt_creator(const struct model *model, struct znode *znode)
{
	const struct step *creator = NULL;
	struct session *owner;
	int count = 0;

	for (const struct unanswered *write = znode->stem->unanswered; write != NULL; write = write->next) {
		count += may_precede(model, write, CREATE);
		if (may_precede(model, write, CREATE) && write->step->is_ephemeral)
			creator = write->step;
	}
	znode->may_vanish = creator != NULL && count > 1;
	if (creator == NULL || count > 1)
		return;
	owner = arena_zero(model->arena, sizeof(*owner));
	*owner = (struct session){
	    .id = -1, .timeout_ms = creator->longest_timeout_ms, .last_zxid = -1, .last_used = creator->done};
	set_owner(model, znode, owner);
}

/* ---- what an answer says about a znode ------------------------------------------------ */

static const char *
subject(const struct model *model, const struct znode *znode)
{
	return arena_printf(
	    model->arena, "According to %s, %s", text_of(model, model->step), check_text(model->arena, znode->path));
}

/* Only the end of its owner's session explains that a znode is gone. A close without an answer may have ended it. */
static void
check_owner_expired(const struct model *model, const struct znode *znode)
{
	const struct session *owner = znode->owner;
	int64_t used_ns = session_recent_use_ns(owner, model->step);

	if (owner->last != NULL && used_ns != -1 && zookeeper_kind(owner->last_used->f) != CLOSE)
		REPORT(model, EARLY_EXPIRY, owner->last,
		    "%s is gone, although nobody has deleted it. But its session %" PRId64
		    " has a time-out of %g s, and was in use at %.3f s.",
		    subject(model, znode), owner->id, (double)owner->timeout_ms / 1000, (double)used_ns / (double)S_NS);
}

static void
see_absent(const struct model *model, struct znode *znode)
{
	struct session *owner = znode->owner;
	const struct step *earlier = znode->known_by;
	const char *absent =
	    model->step->kind == CREATE && step_is_change(model->step) ? "was absent before" : "is absent";

	if (!znode->exists)
		return;
	if (may_have_expired(model, znode)) {
		if (owner != NULL && spare(model, znode, DELETE) <= 0) {
			check_owner_expired(model, znode);
			end_session(model, owner);
		}
	} else if (use_spare(model, znode, DELETE)) {
		/* That explains it. */
	} else if (owner != NULL) {
		REPORT(model, LOST_EPHEMERAL, earlier,
		    "%s %s. But nobody has deleted it, and its session %" PRId64 " was still alive at %s.",
		    subject(model, znode), absent, owner->id, text_of(model, owner->last));
	} else {
		REPORT(model, WRONG_STATE, earlier, "%s %s. But it existed%s%s, and nobody has deleted it since.",
		    subject(model, znode), absent, earlier != NULL ? " after " : "",
		    earlier != NULL ? text_of(model, earlier) : "");
	}
	set_exists(model, znode, false);
}

/* A session that nobody uses must end once the faults are over. The settling time includes the usual time-out. */
static void
check_owner_lives(const struct model *model, struct znode *znode)
{
	const struct op *last_used = znode->owner != NULL ? znode->owner->last_used : NULL;
	struct fault_free fault_free = model->step->fault_free;

	if (last_used == NULL || last_used->type == OP_INVOKE || spare(model, znode, CREATE) > 0)
		return;
	fault_free.settle_ns += (znode->owner->timeout_ms - SESSION_TIMEOUT_MS) * MS_NS;
	if (!fault_free_has_spread(&fault_free, last_used, model->step->asked))
		return;
	named_error_tell(model->arena, &model->judgement->errors[LATE_EXPIRY], last_used, model->step->done,
	    "%s still exists. But it is ephemeral, and its client has been silent since %.3f s. The time-out is %g s.",
	    subject(model, znode), named_error_seconds(last_used), (double)znode->owner->timeout_ms / 1000);
}

static void
see_present(const struct model *model, struct znode *znode)
{
	const struct step *earlier = znode->known_by;
	bool is_explained;

	if (znode->exists) {
		check_owner_lives(model, znode);
		return;
	}
	is_explained = use_spare(model, znode, CREATE);
	if (!is_explained && earlier == NULL)
		REPORT(model, WRONG_STATE, earlier, "%s exists. But nobody has created it by that zxid.",
		    subject(model, znode));
	else if (!is_explained && znode->has_expired)
		REPORT(model, LEFT_EPHEMERAL, earlier,
		    "%s exists. But it is ephemeral, and its session had ended by the time of %s.",
		    subject(model, znode), text_of(model, earlier));
	else if (!is_explained)
		REPORT(model, WRONG_STATE, earlier,
		    "%s exists. But it was gone after %s, and nobody has created it since.", subject(model, znode),
		    text_of(model, earlier));
	set_exists(model, znode, true);
	adopt_creator(model, znode);
	znode->is_unexplained = !is_explained;
	check_owner_lives(model, znode);
}

/* Returns an unanswered write of this data that no get has shown yet, or NULL. */
static struct unanswered *
find_writer(const struct model *model, struct znode *znode, enum kind kind)
{
	for (struct unanswered *write = keeper(znode, kind)->unanswered; write != NULL; write = write->next)
		if (may_precede(model, write, kind) && !write->was_read &&
		    value_equal(write->step->data, model->step->data))
			return write;
	return NULL;
}

static void
see_data(const struct model *model, struct znode *znode)
{
	const struct step *step = model->step;
	struct unanswered *writer;

	if (znode->parent == NULL && znode->data == NULL) { /* nobody has created the root */
		write_data(model, znode, step->data, step->version);
		return;
	}
	if (znode->data != NULL && value_equal(znode->data, step->data)) {
		if (znode->version != -1 && znode->version != step->version && !is_doubtful(model, znode))
			REPORT(model, WRONG_VERSION, znode->data_by,
			    "%s has version %" PRId64 ". But it had version %" PRId64
			    " after %s, and nobody has set it since.",
			    subject(model, znode), step->version, znode->version, text_of(model, znode->data_by));
		znode->version = step->version;
		return;
	}
	writer = find_writer(model, znode, SET);
	if (writer == NULL && (writer = find_writer(model, znode, CREATE)) != NULL && spare(model, znode, CREATE) > 0) {
		znode->owner = NULL;
		znode->may_vanish = true;
	}
	if (writer != NULL)
		writer->was_read = true;
	else if (znode->data != NULL)
		REPORT(model, WRONG_STATE, znode->data_by,
		    "%s holds %s. But it held %s after %s, and nobody has set it since.", subject(model, znode),
		    check_text(model->arena, step->data), check_text(model->arena, znode->data),
		    text_of(model, znode->data_by));
	else if (!znode->is_unexplained)
		REPORT(model, WRONG_STATE, znode->known_by,
		    "%s holds %s. But nobody has written that since it was created.", subject(model, znode),
		    check_text(model->arena, step->data));
	write_data(model, znode, step->data, step->version);
}

/* The missing children come first: one of them may show that the session of a listed one has ended. */
static void
see_children(struct model *model, struct znode *znode)
{
	const struct value *names = model->step->children;
	struct znode **listed = arena_zero(model->arena, (names->count + 1) * sizeof(struct znode *)), *child;

	for (size_t i = 0; i < names->count; i++) {
		listed[i] = find(model, value_printf(model->arena, "%s/%s",
					    znode->parent != NULL ? znode->path->text : "", names->items[i]->text));
		if (listed[i]->listed_by == model->step)
			REPORT(model, WRONG_STATE, listed[i]->known_by, "%s exists twice.", subject(model, listed[i]));
		listed[i]->listed_by = model->step;
	}
	do {
		LIST_FOREACH (child, &znode->children, sibling)
			if (child->listed_by != model->step)
				break;
		if (child != NULL)
			see_absent(model, child);
	} while (child != NULL);
	for (size_t i = 0; i < names->count; i++)
		see_present(model, listed[i]);
}

/* ---- writes ------------------------------------------------------------------------ */

static void
check_sequence(const struct model *model, struct znode *parent)
{
	const struct step *step = model->step, *earlier = parent->numbered_by;

	if (earlier != NULL && zookeeper_sequence(step->created) <= zookeeper_sequence(earlier->created) &&
	    !is_doubtful(model, parent))
		REPORT(model, SEQUENCE_ORDER, earlier, "After %s came %s, whose number is not greater.",
		    text_of(model, earlier), text_of(model, step));
	parent->numbered_by = step;
}

static void
replay_create(struct model *model, struct znode *znode)
{
	const struct step *step = model->step;
	struct znode *parent = znode->parent != NULL ? find(model, znode->parent->path) : znode;

	if (step->refusal == NO_NODE) {
		see_absent(model, parent);
		return;
	}
	see_present(model, parent);
	if (step->refusal != NOT_REFUSED) {
		see_present(model, znode);
		return;
	}
	if (step->is_sequential)
		check_sequence(model, parent);
	see_absent(model, znode);
	set_exists(model, znode, true);
	write_data(model, znode, step->data, 0);
	if (step->is_ephemeral)
		set_owner(model, znode, step->session);
}

static void
replay_set(const struct model *model, struct znode *znode)
{
	const struct step *step = model->step, *earlier = znode->data_by;
	int64_t version = is_doubtful(model, znode) ? -1 : znode->version;

	if (step->refusal != NOT_REFUSED) {
		if (step->expected == -1)
			REPORT(model, WRONG_VERSION, earlier,
			    "%s was refused for its version. But the set did not name a version.",
			    subject(model, znode));
		else if (step->expected == version)
			REPORT(model, WRONG_VERSION, earlier,
			    "%s does not have the expected version %" PRId64
			    ". But it had that after %s, and nobody has set it since.",
			    subject(model, znode), version, text_of(model, earlier));
		return;
	}
	if (step->expected != -1 && step->version - 1 != step->expected)
		REPORT(model, WRONG_VERSION, earlier,
		    SENTENCE("zookeeper-set-ignores-version",
			"%s had version %" PRId64
			" before. But the set succeeded, although it expected version %" PRId64 "."),
		    subject(model, znode), step->version - 1, step->expected);
	else if (version != -1 && step->version - 1 != version)
		REPORT(model, WRONG_VERSION, earlier,
		    "%s got version %" PRId64 ". But it had version %" PRId64
		    " after %s, and nobody has set it in between.",
		    subject(model, znode), step->version, version, text_of(model, earlier));
	write_data(model, znode, step->data, step->version);
}

static void
replay_on_znode(struct model *model, struct znode *znode)
{
	const struct step *step = model->step;

	if (step->refusal == NOT_REFUSED && !zookeeper_is_valid_path(step->path, step->is_sequential))
		named_error_tell(model->arena, &model->judgement->errors[ACCEPTED_PATH], NULL, step->done,
		    "A node accepted %s. But that path is invalid.", text_of(model, step));
	if (step->kind == CREATE) {
		replay_create(model, znode);
		return;
	}
	if (step->refusal == NO_NODE) {
		see_absent(model, znode);
		return;
	}
	see_present(model, znode);
	if (step->kind == DELETE)
		set_exists(model, znode, false);
	else if (step->kind == SET)
		replay_set(model, znode);
	else if (step->kind == GET && step->refusal == NOT_REFUSED)
		see_data(model, znode);
	else if (step->refusal == NOT_REFUSED)
		see_children(model, znode);
}

/* ---- watches ------------------------------------------------------------------------ */

/* Returns whether what a watch is about may have changed although the model has not. */
static bool
may_have_changed(const struct model *model, const struct watch *watch)
{
	struct znode *znode = watch->znode;
	const struct znode *child;

	if (is_doubtful(model, znode) || may_have_expired(model, znode))
		return true;
	if (watch->kind == WATCH_DATA)
		return false;
	LIST_FOREACH (child, &znode->children, sibling)
		if (may_have_expired(model, child))
			return true;
	return znode->child_doubt != NULL && znode->child_doubt < model->step->done;
}

/* Returns the link to that watch of the present step's session, or to the end of its list. */
static struct watch **
find_watch(const struct model *model, const struct znode *znode, enum watch_kind kind)
{
	struct watch **link = &model->step->session->watches;

	while (*link != NULL && ((*link)->znode != znode || (*link)->kind != kind))
		link = &(*link)->next_of_session;
	return link;
}

static void
take_event(struct model *model, const struct value *event)
{
	enum watch_kind kind = value_is_string(event->items[0], "data") ? WATCH_DATA : WATCH_CHILDREN;
	struct watch **link = find_watch(model, find(model, event->items[1]), kind), *watch = *link;

	model->judgement->events++;
	if (watch == NULL) {
		named_error_tell(model->arena, &model->judgement->errors[UNASKED_EVENT], NULL, model->step->done,
		    "The event %s came with %s. But the session had no such watch, or that watch had fired before.",
		    check_text(model->arena, event), text_of(model, model->step));
		return;
	}
	if (watch->changed_by == NULL && !may_have_changed(model, watch))
		REPORT(model, UNASKED_EVENT, watch->set_by,
		    "The event %s came with %s. But that has not changed since %s.", check_text(model->arena, event),
		    text_of(model, model->step), text_of(model, watch->set_by));
	*link = watch->next_of_session;
}

static void
check_missed_events(const struct model *model)
{
	for (struct watch **link = &model->step->session->watches; *link != NULL;) {
		const struct watch *watch = *link;
		const char *what = zookeeper_watch_kinds[watch->kind];

		if (watch->changed_by == NULL) {
			link = &(*link)->next_of_session;
			continue;
		}
		if (watch->changed_by == model->step)
			REPORT(model, MISSED_EVENT, watch->set_by,
			    "A session began to watch the %s with %s. It saw a change in %s, but has had no event.",
			    what, text_of(model, watch->set_by), text_of(model, model->step));
		else
			REPORT(model, MISSED_EVENT, watch->changed_by,
			    "A session began to watch the %s with %s. There was a change by the time of %s. The "
			    "session has reached %s, but has had no event.",
			    what, text_of(model, watch->set_by), text_of(model, watch->changed_by),
			    text_of(model, model->step));
		*link = watch->next_of_session;
	}
}

static void
add_watch(const struct model *model, struct znode *znode, enum watch_kind kind)
{
	struct watch **link = find_watch(model, znode, kind);

	if (*link != NULL)
		return;
	*link = arena_zero(model->arena, sizeof(**link));
	**link =
	    (struct watch){.next_of_znode = znode->watches[kind], .znode = znode, .kind = kind, .set_by = model->step};
	znode->watches[kind] = *link;
}

/* ---- the replay ----------------------------------------------------------------------- */

static void
replay(struct model *model, const struct step *step)
{
	struct znode *znode =
	    step->path != NULL ? find(model, step->created != NULL ? step->created : step->path) : NULL;

	model->step = step;
	if (step->expired != NULL)
		end_session(model, step->expired);
	if (znode != NULL)
		replay_on_znode(model, znode);
	if (step->kind == CLOSE) { /* its watches end with it */
		end_session(model, step->session);
		return;
	}
	for (size_t i = 0; step->events != NULL && i < step->events->count; i++)
		take_event(model, step->events->items[i]);
	check_missed_events(model);
	if (znode != NULL && step->watches && step->refusal == NOT_REFUSED)
		add_watch(model, znode, step->kind == GET ? WATCH_DATA : WATCH_CHILDREN);
}

/* At one zxid the change comes first, and then those who have seen it. */
static int
by_zxid(const void *left, const void *right)
{
	const struct step *a = *(const struct step *const *)left, *b = *(const struct step *const *)right;

	if (a->zxid != b->zxid)
		return a->zxid < b->zxid ? -1 : 1;
	if (step_is_change(a) != step_is_change(b))
		return step_is_change(a) ? -1 : 1;
	return (a > b) - (a < b);
}

void
replay_steps(struct judgement *judgement)
{
	struct model model = {.judgement = judgement, .arena = judgement->arena};
	const struct step **order = arena_zero(model.arena, (judgement->count + 1) * sizeof(struct step *));
	size_t count = 0;

	for (const struct step *step = judgement->steps; step < judgement->steps + judgement->count; step++)
		if (step->zxid == -1)
			note_unanswered(&model, step);
		else
			order[count++] = step;
	qsort(order, count, sizeof(struct step *), by_zxid);
	for (size_t i = 0; i < count; i++) {
		replay(&model, order[i]);
		if (i > 0 && order[i]->zxid == order[i - 1]->zxid && step_is_change(order[i]))
			REPORT(&model, SAME_ZXID, order[i - 1], "Both %s and %s have changed something.",
			    text_of(&model, order[i - 1]), text_of(&model, order[i]));
	}
	value_table_free(&model.paths);
	free(model.znodes);
}
