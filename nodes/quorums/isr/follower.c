/*
 * A follower of a partition. It asks its leader for the entries behind its own, again and again. Its records reach the
 * disk before its messages leave, so each fetch is also the acknowledgement of all earlier entries.
 */
#include <sys/param.h>

#include "isr_internal.h"

bool
isr_follows(const struct isr_partition *p)
{
	return p->own_replica != -1 && p->state.leader_epoch > 0 && p->state.leader != node_index(p->broker->node);
}

/* `answered_ms` comes from the answer that has just arrived, and is 0 for any other fetch. */
static void
fetch(struct isr_partition *p, int64_t answered_ms)
{
	struct isr_message request = {
	    .type = ISR_FETCH,
	    .fetch_offset = p->log.end_offset,
	    .last_fetched_epoch = isr_log_epoch_before(&p->log, p->log.end_offset),
	    .incarnation = p->broker->incarnation,
	    .process = p->broker->process,
	    .answered_ms = answered_ms,
	};

	p->fetched_ms = node_now_ms(p->broker->node);
	isr_message_send(p, p->state.leader, &request);
}

/*
 * The follower keeps its whole log, although it cannot tell whether the entries beyond its high watermark are
 * committed. They may be, and it may be the next leader. Only a leader can tell it what to truncate (KIP-101).
 */
void
isr_become_follower(struct isr_partition *p)
{
	fetch(p, 0);
}

/* An answer that is late or repeated may be about a log that this follower no longer has. */
static bool
is_about_this_log(const struct isr_log *log, const struct isr_message *answer)
{
	return answer->fetch_offset == log->end_offset &&
	       answer->last_fetched_epoch == isr_log_epoch_before(log, log->end_offset);
}

void
isr_on_fetched(struct isr_partition *p, const struct isr_message *m)
{
	if (!is_about_this_log(&p->log, m) || !isr_log_accepts(p, m->fetch_offset, m->entries, m->leader_epoch))
		return;
	p->heard_ms = node_now_ms(p->broker->node);
	if (json_array_size(m->entries) > 0)
		isr_storage_append(p, m->entries);
	isr_log_commit(p, m->high_watermark);
	if (m->verified == p->broker->process)
		p->is_unverified = false;
	p->network_lag_ms = m->network_lag_ms;
	fetch(p, m->answered_ms);
}

/*
 * Both logs agree at most up to where that epoch ends in either. The next fetch shows whether they do. A cleanly
 * elected leader lacks committed entries only if files were damaged, and then this log may be their last copy.
 */
void
isr_on_diverging(struct isr_partition *p, const struct isr_message *m)
{
	struct isr_epoch_end own = isr_log_end_of_epoch(&p->log, m->diverging.epoch);
	int64_t offset = MIN(own.end_offset, m->diverging.end_offset);

	if (!is_about_this_log(&p->log, m))
		return;
	if (offset < p->log.high_watermark && !p->broker->options.unclean_leader_election) {
		node_log(p->broker->node, LOG_LEVEL_WARN,
		    "the leader of partition %d has lost committed entries: not following it", p->index);
		return;
	}
	p->heard_ms = node_now_ms(p->broker->node);
	isr_storage_truncate(p, offset);
	fetch(p, 0);
}

void
isr_follower_tick(struct isr_partition *p)
{
	if (node_now_ms(p->broker->node) - p->fetched_ms >= isr_retry_ms(p->broker))
		fetch(p, 0);
}
