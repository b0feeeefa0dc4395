/* Keeps a timer going, and adds up how late it fires. */
#include "machine_stalls.h"

#include <sys/param.h>

#include <time.h>

#include "harness/explain/finding.h"
#include "harness/value/value_file.h"

#define PERIOD_MS 50

/* ---- measuring --------------------------------------------------------------------- */

static int64_t
processor_time_ns(void)
{
	struct timespec used = {0};

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
	return used.tv_sec * S_NS + used.tv_nsec;
}

static void
measure(struct stall_meter *meter)
{
	const int64_t used_ns = processor_time_ns();
	const int64_t late_ms = (loop_now(meter->loop) - meter->due_ns - (used_ns - meter->used_ns)) / MS_NS;

	meter->used_ns = used_ns;
	if (late_ms < MACHINE_STALL_MS)
		return;
	meter->found.count++;
	meter->found.total_ms += late_ms;
	meter->found.longest_ms = MAX(meter->found.longest_ms, late_ms);
}

static void
on_timer(void *arg)
{
	struct stall_meter *meter = arg;

	measure(meter);
	meter->due_ns = loop_now(meter->loop) + PERIOD_MS * MS_NS;
	meter->timer = loop_at(meter->loop, meter->due_ns, on_timer, meter);
}

void
machine_stalls_begin(struct stall_meter *meter, struct loop *loop)
{
	*meter = (struct stall_meter){.loop = loop, .due_ns = loop_now(loop), .used_ns = processor_time_ns()};
	on_timer(meter);
}

/* A time-out may have ended the run right after a stall, before the timer had its turn. */
struct machine_stalls
machine_stalls_end(struct stall_meter *meter)
{
	measure(meter);
	loop_cancel(meter->loop, meter->timer);
	return meter->found.total_ms >= MACHINE_STALLS_MS ? meter->found : (struct machine_stalls){0};
}

/* ---- telling ----------------------------------------------------------------------- */

const char *
machine_stalls_words(struct arena *arena, struct machine_stalls stalls)
{
	const char *extent = arena_printf(arena, "for %.1f s", (double)stalls.total_ms / 1000);

	if (stalls.count == 0)
		return NULL;
	if (stalls.count > 1)
		extent = arena_printf(arena, "%lld times, %s in all and %.1f s at most", (long long)stalls.count,
		    extent, (double)stalls.longest_ms / 1000);
	return arena_printf(arena,
	    "The machine stalled %s: eddy's own timers fired that much too late. This can make a correct node too "
	    "slow, so repeat the test when the machine is less busy.",
	    extent);
}

const struct value *
machine_stalls_value(struct arena *arena, struct machine_stalls stalls)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_string(arena, map, "count", value_int(arena, stalls.count));
	value_put_string(arena, map, "total-ms", value_int(arena, stalls.total_ms));
	value_put_string(arena, map, "longest-ms", value_int(arena, stalls.longest_ms));
	value_put_string(arena, map, "only-progress", value_bool(stalls.only_progress));
	return stalls.count > 0 ? map : NULL;
}

struct machine_stalls
machine_stalls_read(const char *folder)
{
	struct arena arena = {0};
	const struct value *map = value_file_map(&arena, folder, MACHINE_STALLS_FILE);
	const struct machine_stalls stalls = {
	    .count = evidence_number(map, "count"),
	    .total_ms = evidence_number(map, "total-ms"),
	    .longest_ms = evidence_number(map, "longest-ms"),
	    .only_progress = value_equal(evidence_field(map, "only-progress"), &value_true),
	};

	arena_free(&arena);
	return stalls;
}
