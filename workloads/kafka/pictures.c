/* Reads a history as the checker does, for the pictures of the report. */
#include "harness/explain/finding.h"
#include "kafka.h"
#include "kafka_check.h"

void
kafka_pictures(struct gallery *gallery, const struct evidence *evidence)
{
	const bool was_checked = value_get(value_get(evidence->results, "workload"), "worst-realtime-lag") != NULL;
	struct kafka kafka = {.arena = gallery->arena, .history = evidence->history};

	if (was_checked && evidence->history->fault == NULL && kafka_read_ops(&kafka)) {
		kafka_build_logs(&kafka);
		kafka_picture_unseen(gallery, &kafka);
		kafka_picture_lag(gallery, &kafka);
		kafka_picture_orders(gallery, &kafka, evidence);
	}
	kafka_free(&kafka);
}
