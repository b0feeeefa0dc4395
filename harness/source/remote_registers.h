/* The registers of a stopped thread, with the numbers and sizes that gdb assumes for the processor on Linux. */
#ifndef REMOTE_REGISTERS_H
#define REMOTE_REGISTERS_H

#include <stdint.h>
#include <sys/types.h>

#include "buffer.h"

/* Values are hexadecimal bytes. All three return false if there is no such register, or if the kernel refuses. */
bool remote_registers_read(pid_t, uint64_t number, struct buffer *value);
bool remote_registers_write(pid_t, uint64_t number, const char *value);
/* Appends the answer to qRegisterInfo, from which Delve learns the names. */
bool remote_registers_describe(uint64_t number, struct buffer *);

#endif
