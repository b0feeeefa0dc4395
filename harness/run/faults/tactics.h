/*
 * What the adversary (adversary.h) is after in a run. Different bugs need different troubles, and one trouble keeps
 * another from ripening: a cluster whose nodes restart all the time never gets far enough to send a snapshot.
 */
#ifndef TACTICS_H
#define TACTICS_H

#include "harness/value/random.h"

enum tactic {
	TACTIC_NONE,     /* there is no adversary */
	TACTIC_ISOLATE,  /* cuts off whoever has just done something rare, such as winning an election */
	TACTIC_RESTART,  /* restarts nodes often and at once, and cuts single links: for what should have been stored */
	TACTIC_ECHO,     /* lets the cluster get far, and brings old messages back whenever a node drops out */
	TACTIC_MIXED,    /* some of everything, drawn anew for each run */
	TACTIC_DEPOSE,   /* leaves no leader in peace; it has no plans for kinds of steps, but its own (depose.h) */
	TACTIC_STALL,    /* holds up single links until their receivers have moved on or restarted */
	TACTIC_CRASH,    /* kills nodes in the middle of a broadcast, and then those that clean up after them */
	TACTIC_COMEBACK, /* holds the replies to a node until it has lost its role and got it back (late_replies.h) */
};
#define TACTICS 9

extern const char *const tactic_names[TACTICS];

/* What is done to a node at one of its steps. */
enum action {
	ACTION_NONE,
	ACTION_ISOLATE, /* from all others, alone or with some of them */
	ACTION_CUT,     /* from some others */
	ACTION_RESTART, /* a kill, and a start at once */
	ACTION_KILL,
	ACTION_PAUSE,
	ACTION_DELAY, /* its messages, for a while */
	ACTION_HOLD,  /* its messages, until something else happens */
	ACTION_DROP,  /* its messages */
	ACTION_STALL, /* all that it sends to some others for a while is held, until something else happens */
};
#define ACTIONS 10

/* The numbers of one run. Chances are in thousandths. */
struct fault_profile {
	int plans[ACTIONS]; /* how likely each action is as the plan for a kind of step, relative to the others */
	int stirs[ACTIONS]; /* the same for faults at any step, without which nothing rare would happen */
	int stir_chance;    /* of such a fault at a step */
	int rare;           /* a kind is rare while it makes up fewer thousandths of all steps */
	int fault_chance;   /* that the plan of a rare step is carried out */
	bool crashes;       /* nodes are also killed in the middle of steps, in episodes */
	bool by_form;       /* kinds go by the forms of messages, not only by their types (message_shape.h) */

	/* Old messages: they are held or copied, and come back later. */
	int keepsakes;       /* about so many of the first messages of each kind are kept, and fewer of later ones */
	int stray_chance;    /* that any message is kept */
	int upheaval_chance; /* that all come back when a node is struck */
	int reminder_chance; /* that those for a node come back at a rare step of it */
	int rebirth_chance;  /* that those for a node come back when it has restarted */
	int again_chance;    /* that they are then kept for another time, and leave no room for newer ones */

	unsigned kinds; /* the faults that no longer come by the clock */
};

/* Draws the fault profile of a run. Actions that the set of faults `allowed` rules out get no weight. */
struct fault_profile fault_profile_draw(enum tactic, unsigned allowed, struct random *);
/* Draws an action by such weights. Returns ACTION_NONE if all are 0. */
enum action action_draw(const int weights[ACTIONS], struct random *);

#endif
