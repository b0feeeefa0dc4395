/* `maelstrom doc`: the reference of the protocol and the workloads, put together from the pages that come with eddy. */
#ifndef MAELSTROM_DOC_H
#define MAELSTROM_DOC_H

/*
 * Writes doc/protocol.md and doc/workloads.md below the current directory, and says so on stdout. A file that this
 * command did not write, such as Maelstrom's own, stays as it is. Returns false after a message on stderr.
 */
bool maelstrom_doc_write(void);

#endif
