-------------------------------- MODULE Steps --------------------------------
(***************************************************************************)
(* Walks through a run of eddy, for `eddy tla validate`. It knows no       *)
(* algorithm. A module that extends it and a specification defines:        *)
(*                                                                         *)
(*   TraceInit    the initial state of the specification, and StepsInit    *)
(*   TraceNext    an action of the specification by the node of this step, *)
(*                or NextMessage, or NextStep                              *)
(*   TraceView    a tuple of all variables, or of what tells states apart  *)
(*   TraceReport  Report(Rules)                                            *)
(*                                                                         *)
(* One step of a program is any number of actions, and TLC searches for    *)
(* them. The run is accepted if some behaviour gets past its last step.    *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC, Json

CONSTANTS TraceFile, \* as `eddy tla export` writes it
          LastLine   \* the walk ends behind this line

Trace == ndJsonDeserialize(TraceFile)

VARIABLES line, \* of the step that is being explained
          sent  \* how many of its messages are explained

StepsInit == line = 1 /\ sent = 0
InTrace == line <= LastLine

Step == Trace[line]
Has(member) == member \in DOMAIN Step

HasSentAll == sent = Len(Step.sent)
Sending == Step.sent[sent + 1]

-----------------------------------------------------------------------------
(***************************************************************************)
(* A rejected run has no counterexample: the search just ends too early.   *)
(* So a register of TLC keeps the furthest place that it has reached, and  *)
(* the comparison that came nearest to succeeding there.                   *)
(***************************************************************************)
Furthest == TLCGet(1)
ASSUME TLCSet(1, [line |-> 1, sent |-> 0])

Reach(l, s) ==
  /\ line' = l /\ sent' = s
  /\ IF l > Furthest.line \/ (l = Furthest.line /\ s > Furthest.sent)
     THEN TLCSet(1, [line |-> l, sent |-> s]) ELSE TRUE

NextMessage == Reach(line, sent + 1)
NextStep == Reach(line + 1, 0) /\ (line = LastLine => TLCSet("exit", TRUE))

\* Whether the specification has the same value as the program, for each member that the program's record has.
Agrees(program, specification) ==
  LET distance == Cardinality({member \in DOMAIN program : program[member] # specification[member]})
      is_nearest == /\ Furthest.line = line /\ Furthest.sent = sent
                    /\ "distance" \in DOMAIN Furthest => distance <= Furthest.distance
  IN IF distance = 0 THEN TRUE
     ELSE /\ is_nearest
          /\ TLCSet(1, [line |-> line, sent |-> sent, distance |-> distance, program |-> program,
                        specification |-> [member \in DOMAIN program |-> specification[member]]])
          /\ FALSE

\* Ends the search with this text for the author of a module, unless a record has all these members.
Require(record, members, text) ==
  IF members \subseteq DOMAIN record THEN TRUE
  ELSE Assert(FALSE, text \o (CHOOSE member \in members : member \notin DOMAIN record) \o ".")

\* eddy reads these. `rules` describes the names that the constant Without may have. `notes` are sentences
\* about the furthest step.
ReportWithNotes(rules, notes) == PrintT(ToJson([eddy |-> Furthest, rules |-> rules, notes |-> notes]))
Report(rules) == ReportWithNotes(rules, <<>>)
Place == [line |-> line]
=============================================================================
