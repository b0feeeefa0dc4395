/* The node that the user writes in the page. It is JavaScript, which script_host.js runs beside the WebAssembly. */
#ifndef SCRIPT_H
#define SCRIPT_H

#include <stddef.h>
#include <stdint.h>

/* Scenarios name it as --bin, with --cooperative. So a native eddy replays them with the downloaded file. */
#define SCRIPT_BIN "./node.js"

/*
 * Call it with true before one run, and with false after it. Its nodes then note the line that sends each message,
 * which makes them slower, but leaves the run the same. Earlier notes are forgotten.
 */
void script_note_senders(bool on);
/* Returns the line of the code that has sent the message with this id in that run, or 0. */
int script_sender(int64_t id);
/* Returns the line at which the handler for a client's request of this type begins, or 0. Such a run notes it, too. */
int script_handler(const char *type);
/* Gives the page a line of JSON while the job goes on. script_imports.js defines it. */
void script_preview(const char *line, size_t length);

#endif
