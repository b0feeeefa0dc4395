/* The pages and pictures in a run's folder: report.html, and files that are named as Maelstrom's. */
#ifndef PAGES_H
#define PAGES_H

#include "recording.h"

/*
 * Writes report.html, messages.svg, links.svg, timeline.html, latency-raw.svg, latency-quantiles.svg, rate.svg,
 * test.json, and the workload's own pictures. Returns false, with one line in `error`, if one of them could not be
 * written completely.
 */
bool pages_write(const struct recording *, const char *directory, struct buffer *error);
/*
 * Replaces these pages and pictures by a report.html which says that the run was cancelled. Its process may have been
 * ended while it wrote them. It reports failure alike.
 */
bool pages_cancel(const char *directory, struct buffer *error);
/*
 * Like pages_write(), for the further files that Maelstrom's guide names: the three charts as PNG, independent/
 * (key_folders.h), and the links elle/KIND/0.svg to elle/KIND.svg, and log to node-logs.
 */
bool pages_write_as_maelstrom(const struct recording *, const char *directory, struct buffer *error);

#endif
