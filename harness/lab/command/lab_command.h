/* `eddy lab`: starts labs, marks them, gives hints, and grades a class. */
#ifndef LAB_COMMAND_H
#define LAB_COMMAND_H

/* argv[0] is "lab". Returns the exit status. */
int lab_main(int argc, char *argv[]);
/* The same for `eddy glomers`. */
int glomers_main(int argc, char *argv[]);

#endif
