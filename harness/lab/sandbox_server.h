/*
 * A fork server (harness/vtime/fork_server.h) that executes each node in a sandbox of its own.
 *
 * workloads/lab-kit/confine.sh starts it inside bubblewrap, which hides the host. The server hides the nodes from each
 * other: each incarnation gets new namespaces, and a new /tmp, /proc and /dev/pts.
 *
 * Python programs continue in a forked interpreter instead, so sandbox.py takes the same steps for them.
 * tests/scripts/more/labs/sandbox.sh holds both servers to the same guarantees.
 */
#ifndef SANDBOX_SERVER_H
#define SANDBOX_SERVER_H

/* With this as its first argument, eddy is the server. It is no command for users. */
#define SANDBOX_SERVER_FLAG "--sandbox-server"

/*
 * Takes the arguments CPU_SECONDS THREADS DATA_BYTES ADDRESS_BYTES TMP_BYTES COMMAND..., and serves until eddy closes
 * the socket. Nodes inherit the environment and the signals' actions. If the system refuses any step, the process exits
 * with the status 1 before it answers the invitation.
 */
_Noreturn void sandbox_server_main(int count, char *arguments[]);

#endif
