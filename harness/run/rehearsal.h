/* A linked node that crashes or hangs ends eddy (watchdog.h). So what must not change a verdict is tried first. */
#ifndef REHEARSAL_H
#define REHEARSAL_H

/*
 * Calls a function in a copy of this process, in which all open files are /dev/null. Returns whether that copy ended
 * before the function returned. If there can be no copy, as in a browser, it returns false.
 */
bool rehearsal_fails(void (*)(void *), void *arg);

#endif
