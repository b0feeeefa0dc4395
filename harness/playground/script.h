/* The node that the user writes in the page. It is JavaScript, which script_host.js runs beside the WebAssembly. */
#ifndef SCRIPT_H
#define SCRIPT_H

/* Scenarios name it as --bin, with --cooperative. So a native eddy replays them with the downloaded file. */
#define SCRIPT_BIN "./node.js"

#endif
