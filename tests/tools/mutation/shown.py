#!/usr/bin/env python3
"""shown.py EDDY FOLDER [NAME...]: plants everyday mistakes one at a time, and tells whether the screen shows each.

A mistake counts as shown if the screen lists its line, or has a change that this line has made. For a wrong condition,
that may also be a change in the lines that it guards. The mistakes and these spans are model-labelled. Each screen is
kept in the folder.
"""
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[3]
NETWORK = "--nemesis partition,loss,duplicate,slow"


class Program(NamedTuple):
    path: str
    flags: str


class Mistake(NamedTuple):
    program: Program
    right: str
    wrong: str
    guarded: int = 0  # lines after it


BROADCAST = Program("nodes/broadcast-plain.c", f"broadcast {NETWORK}")
COUNTER = Program("nodes/g-counter-plain.c", f"g-counter {NETWORK}")
KAFKA = Program("nodes/kafka-plain.c", "kafka --nemesis partition,loss,slow")
TXN = Program("nodes/txn-rw-register-plain.c", f"txn-rw-register --consistency-models read-committed {NETWORK}")
OR_SET = Program("workloads/or-set/example.py", f"or-set {NETWORK}")
CAUSAL = Program("workloads/causal/example.py", f"causal {NETWORK}")
REGISTER = Program("workloads/register/example.py", f"register {NETWORK}")
LOCK = Program("workloads/lock/example.py", "lock --nemesis slow")
RAFT_C = Program("docs/tutorial/steps/11.8/lin-kv-plain.c", f"lin-kv {NETWORK}")
RAFT_PYTHON = Program("tests/programs/search/raft.py", f"lin-kv --cooperative {NETWORK}")

MISTAKES = {
    "keeps-the-window-shut": Mistake(BROADCAST, "peer->waiting--;", "peer->waiting++;"),
    "skips-the-last-peer": Mistake(BROADCAST, "if (is_neighbour(n, i) && i != sender)", "if (is_neighbour(n, i) && i > sender)", 1),
    "adds-their-count": Mistake(COUNTER, "counter->counts[i] = theirs;", "counter->counts[i] += theirs;"),
    "takes-any-count": Mistake(COUNTER, "if (theirs > counter->counts[i] &&", "if (theirs != counter->counts[i] &&", 1),
    "polls-from-the-next": Mistake(KAFKA, "offset = json_integer_value(first);", "offset = json_integer_value(first) + 1;"),
    "clears-while-it-waits": Mistake(KAFKA, "json_array_append(k->peers[i].appends, entry);",
                                     "k->peers[i].waiting ? 0 : json_array_append(k->peers[i].appends, entry);"),
    "breaks-no-tie": Mistake(TXN, "a.time > b.time : a.node > b.node;", "a.time > b.time : false;"),
    "keeps-its-clock": Mistake(TXN, "if (theirs.time > s->clock &&", "if (theirs.time < s->clock &&", 1),
    "reuses-a-tag": Mistake(OR_SET, "seen[node_id] = seen.get(node_id, 0) + 1", "seen[node_id] = len(tags) + 1"),
    "revives-a-tag": Mistake(OR_SET, "their_tags.items() if not is_in(seen, tag)}", "their_tags.items() if tag not in tags}"),
    "replaces-its-posts": Mistake(CAUSAL, 'posts += [post for post in body["posts"] if post not in posts]',
                                  'posts = max(posts, body["posts"], key=len)'),
    "half-is-a-majority": Mistake(REGISTER, "if len(answered) <= len(nodes) // 2:", "if len(answered) < len(nodes) // 2:", 2),
    "writes-at-the-same-time": Mistake(REGISTER, "[newest[0] + 1, node_id,", "[max(newest[0], 1), node_id,"),
    "anybody-releases": Mistake(LOCK, 'if body["token"] == token:', 'if body["token"] <= token:', 1),
    "raft-counts-itself-twice": Mistake(RAFT_C, "int copies = 1;", "int copies = 2;"),
    "raft-keeps-old-votes": Mistake(RAFT_C, "s->peers[i].vote_granted = false;", "s->peers[i].vote_granted |= false;"),
    "raft-assumes-a-match": Mistake(RAFT_C, "s->peers[i].match_index = 0;", "s->peers[i].match_index = s->last_log_index + 1;"),
    "raft-commits-beyond": Mistake(RAFT_PYTHON, 'self.commit(min(body["leader_commit"], last_new))',
                                   'self.commit(min(body["leader_commit"], self.last_index()))'),
    "raft-forgets-its-vote": Mistake(RAFT_PYTHON, 'self.role, self.leader = "follower", leader',
                                     'self.role, self.leader, self.voted_for, self.log = "follower", leader, None, self.log[:self.commit_index]'),
    "raft-appends-behind": Mistake(RAFT_PYTHON, "self.write_log(index, entries[index - prev - 1:])",
                                   "self.write_log(self.last_index() + 1, entries[index - prev - 1:])"),
}


def screen_of(eddy: str, folder: Path, mistake: Mistake) -> tuple[str, int]:
    """Returns the screen of the first failing seed, or nothing, and the number of the faulty line."""
    original = ROOT / mistake.program.path
    source, copy = original.read_text(), folder / original.name
    before, found, after = source.partition(mistake.right)
    if not found:
        sys.exit(f"{original} no longer has: {mistake.right}")
    folder.mkdir(parents=True, exist_ok=True)
    copy.write_text(before + mistake.wrong + after)
    copy.chmod(0o755)
    shutil.copy(ROOT / "tests/programs/search/turns.py", folder)
    workload, *flags = mistake.program.flags.split()
    command = [eddy, "sim", workload, f"./{copy.name}", "--swarm", "--seeds", "300", "--jobs", "1", *flags]
    ended = subprocess.run([sys.executable, ROOT / "tests/tools/terminal.py", "120x50", *command], cwd=folder,
                           stdout=subprocess.PIPE, text=True)
    return re.sub(r"\x1b\[[\d;]*m", "", ended.stdout) if ended.returncode != 0 else "", before.count("\n") + 1


def how_shown(screen: str, line: int, guarded: int) -> str:
    if not screen:
        return "not found"
    if re.search(rf"^ +{line} [*. ] \|", screen, re.M):
        return "line"
    places = re.findall(r"^ {18}.*:(\d+(?:, \d+)*)$", screen, re.M)
    return "change" if any(line <= int(number) <= line + guarded for one in places for number in one.split(",")) else "no"


def main() -> None:
    eddy, folder, *names = sys.argv[1:]
    count = 0
    for name in names or MISTAKES:
        screen, line = screen_of(str(Path(eddy).resolve()), Path(folder, name).resolve(), MISTAKES[name])
        Path(folder, name, "screen.txt").write_text(screen)
        how = how_shown(screen, line, MISTAKES[name].guarded)
        count += how in ("line", "change")
        print(f"{name:28} {how:10} {len(screen.splitlines())} lines", flush=True)
    print(f"{count} of {len(names or MISTAKES)} shown")


main()
