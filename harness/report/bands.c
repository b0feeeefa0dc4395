/* Pairs the beginnings and ends of faults. */
#include "bands.h"

#include <string.h>

#include "harness/explain/fault_words.h"
#include "harness/network/loop.h"
#include "harness/run/faults/fault.h"

int64_t
history_end(const struct history *history)
{
	int64_t last = history->count > 0 ? history->ops[history->count - 1].time : 0;

	return last > MS_NS ? last : MS_NS;
}

/* One band a kind is open at a time. Each beginning and end is in the history twice. */
size_t
bands_find(const struct history *history, struct band bands[BANDS_MAX])
{
	static const struct fault bare = {.name = "fault", .start_f = FAULT_BARE_START, .stop_f = FAULT_BARE_STOP};
	struct band *open[FAULT_KINDS + 1] = {0};
	int64_t end = history_end(history);
	size_t count = 0;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		for (int kind = 0; kind <= FAULT_KINDS && op->process == PROCESS_NEMESIS; kind++) {
			const struct fault *fault = kind < FAULT_KINDS ? &faults[kind] : &bare;

			if (strcmp(op->f, fault->start_f) == 0 && open[kind] == NULL && count < BANDS_MAX) {
				open[kind] = &bands[count++];
				*open[kind] = (struct band){fault->name, op->time, end};
			} else if (strcmp(op->f, fault->stop_f) == 0 && open[kind] != NULL) {
				open[kind]->to = op->time;
				open[kind] = NULL;
			}
		}
	}
	return count;
}
