"""
right_student.py EDDY LAB SEEDS makes up classes in each platform's format, grades them, and fills in their gradebooks.
Names and numbers come from small pools, so they collide within a kind and across kinds. The lab has one break stage.

Each submission has its own number in its answer. After the grading, that number becomes the points of the row in which
the answer was graded. So a cell of the gradebook shows whose work it is, and which attempt.
"""

import csv
import json
import random
import re
import subprocess
import sys
import tempfile
import unicodedata
from dataclasses import dataclass, field
from pathlib import Path

EDDY, LAB, SEEDS = sys.argv[1:]
FIRST = ["Šimon", "Simon", "Kim", "Lee", "An", "Ân", "Zoë"]
LAST = ["Novák", "Novak", "Kim", "Lee", "Nguyễn", "O'Neil", "ONeil"]
LOGINS = ["king", "a_king", "b_king", "1", "2", "7", "lee", "kim", "an", "1_2", "team", "zoe", "simon", "novak"]
GROUPS = ["Team", "Team_7", "Team 7", "lab3_team2", "A/B", "AB", "7", "Kim Lee", "Otters_2", "Žáby"]
NUMBERS = range(1, 15)
DEADLINE, EARLY, LATE = "2031-05-17", ["2031-05-10-09-00-00", "2031-05-17-23-59-59"], "2031-05-18-00-00-00"


@dataclass
class Student:
    first: str
    last: str
    id: int
    login: str
    number: str
    group: str = ""
    earned: int | None = None  # the only number that this student's cell may get
    is_certain: bool = False  # the cell must get it

    @property
    def name(self):
        return f"{self.first} {self.last}"


@dataclass
class Class:
    rng: random.Random
    students: list
    files: dict = field(default_factory=dict)
    together: list = field(default_factory=list)  # lists of entries that are one submission
    works: int = 0

    def hand_in(self, path, authors, is_certain=False):
        self.works += 1
        self.files[path] = f"# work {self.works}\n"
        for student in authors:
            student.earned, student.is_certain = self.works, is_certain

    def some(self):
        return self.rng.sample(self.students, len(self.students) - 2)

    def groups(self):
        names = self.rng.sample(GROUPS, 5)
        for student in self.students:
            student.group = self.rng.choice(names)
        return [(name, members) for name in names[1:] if (members := [s for s in self.students if s.group == name])]

    def as_saved(self, name):
        return unicodedata.normalize(self.rng.choice(["NFC", "NFD"]), name)

    def has_own_name(self, student):
        words = sorted(for_moodle(student.name).split())
        return sum(sorted(for_moodle(other.name).split()) == words for other in self.students) == 1

    def file_name(self):
        """A student's file may begin with a number, or keep the name that it got in somebody's download."""
        other = self.rng.choice(self.students)
        return self.rng.choice(["", "", "", f"{other.id}_", f"{for_canvas(other.last)}_{other.id}_77_",
                                f"Lab 0_{other.login}_attempt_{EARLY[0]}_",
                                f"{for_moodle(other.name)}_{other.id}_assignsubmission_file_"]) + "break-1.txt"


def for_moodle(name):
    return re.sub("[/']", "", name.replace("_", " "))


def for_canvas(name):
    return re.sub(r"\W", "", name.lower())


# ---- the exports ----------------------------------------------------------------------------------------------------


def canvas_files(c, prefix, file_ids, authors, is_certain):
    names = [f"{prefix}_{file_ids.pop()}_{c.file_name()}"]
    c.hand_in(names[0], authors, is_certain)
    if c.rng.random() < 0.5:
        names.append(f"{prefix}_{file_ids.pop()}_notes.md")
        c.files[names[1]] = ""
        c.together.append(names)


def canvas(c):
    file_ids = c.rng.sample(range(1, 30), 29)
    for s in c.some():
        canvas_files(c, f"{for_canvas(s.last + s.first)}{c.rng.choice(['', '_LATE'])}_{s.id}", file_ids, [s], True)


def canvas_groups(c):
    file_ids = c.rng.sample(range(1, 30), 29)
    for name, members in c.groups():
        canvas_files(c, f"{for_canvas(name)}_{members[0].id}", file_ids, members, False)


def canvas_anonymous(c):
    file_ids = c.rng.sample(range(1, 30), 29)
    for s in c.some():
        code = c.rng.choice([f"{s.id:05}", f"Kq{s.id:02}w"])
        canvas_files(c, f"{c.rng.choice(['', 'LATE_'])}anon_{code}", file_ids, [], False)


def moodle_path(c, name, number):
    return f"{c.as_saved(for_moodle(name))}_{number}_assignsubmission_file{c.rng.choice(['/', '_/', '_'])}{c.file_name()}"


def moodle(c):
    for s in c.some():
        c.hand_in(moodle_path(c, s.name, s.id), [s], True)


def moodle_by_name(c):
    for s in c.some():
        c.hand_in(moodle_path(c, s.name, s.id), [s], c.has_own_name(s))


def moodle_groups(c, has_column=True):
    for (name, members), number in zip(c.groups(), c.rng.sample(NUMBERS, 5)):
        if any((s.name, s.id) == (name, number) for s in c.students):
            continue  # nothing in the export tells this group from that student
        c.hand_in(moodle_path(c, name, number), members, has_column and name not in ("A/B", "AB", "Team 7", "Team_7"))


def blackboard(c):
    title = c.rng.choice(["Lab 1", "lab_1_2", "Lab_a"])
    for s in c.some():
        has_receipts = c.rng.random() < 0.7
        for time in sorted(c.rng.sample([*EARLY, LATE], c.rng.randint(1, 3))):
            prefix = f"{title}_{s.login}_attempt_{time}"
            c.hand_in(f"{prefix}_{c.file_name()}", [s] if time != LATE else [], has_receipts)
            if has_receipts:
                c.files[f"{prefix}.txt"] = f"Name: {s.name} ({s.login})\r\n"


def gradescope(c):
    lines = []
    for i, (_, members) in enumerate(c.groups()):
        c.hand_in(f"submission_{i}/break-1.txt", members, True)
        lines += [f"submission_{i}:", "  :submitters:"]
        lines += [f"  - :name: {c.as_saved(s.name)}\n    :sid: '{s.number}'" for s in members]
    c.files["submission_metadata.yml"] = "\n".join(lines) + "\n"


def folders(c):
    labels = set()
    for s in c.some():
        label = c.rng.choice([s.login, s.number, s.name, f"{s.login}@example.org"])
        if label not in labels:
            labels.add(label)
            c.hand_in(f"{c.as_saved(label)}/break-1.txt", [s], "@" in label)


# ---- the gradebooks: the titles, and a student's row. The last column is for the grades. ------------------------------

CANVAS = (["Student", "ID", "SIS User ID", "SIS Login ID", "Lab 12 (8)", "Lab 1 (9)"],
          lambda s: [f"{s.last}, {s.first}", s.id, s.number, s.login, "", ""])
WORKSHEET = (["Identifier", "Full name", "Grade"], lambda s: [f"Participant {s.id}", s.name, ""])
GROUP_WORKSHEET = (["Identifier", "Full name", "Group", "Grade"], lambda s: [f"Participant {s.id}", s.name, s.group, ""])
MOODLE = (["First name", "Last name", "ID number", "Username", "Email address", "Assignment: Lab 1 (Real)"],
          lambda s: [s.first, s.last, s.number, s.login, f"{s.login}@example.org", ""])
BLACKBOARD = (["Last Name", "First Name", "Username", "Student ID", "Lab 1 [Total Pts: 100 Score] |9"],
              lambda s: [s.last, s.first, s.login, s.number, ""])

FORMATS = {
    "Canvas": (canvas, CANVAS),
    "Canvas' groups": (canvas_groups, CANVAS),
    "anonymous Canvas": (canvas_anonymous, CANVAS),
    "Moodle's worksheet": (moodle, WORKSHEET),
    "Moodle's gradebook": (moodle_by_name, MOODLE),
    "Moodle's groups": (moodle_groups, GROUP_WORKSHEET),
    "Moodle's groups without their column": (lambda c: moodle_groups(c, False), WORKSHEET),
    "Blackboard": (blackboard, BLACKBOARD),
    "Gradescope": (gradescope, CANVAS),
    "folders": (folders, MOODLE),
}

# ---- the property -----------------------------------------------------------------------------------------------------


def eddy(folder, *words):
    done = subprocess.run([EDDY, "lab", *words], cwd=folder, capture_output=True, text=True)
    assert done.returncode in (0, 2), done.stdout + done.stderr
    return done


def grade(folder, c):
    for path, text in c.files.items():
        (folder / "class" / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / "class" / path).write_text(text)
    command = ["grade", "class", "--lab", LAB, "--confine", "limits", "--minimise-budget", "0", "--secret", "s"]
    eddy(folder, *command, "--deadline", DEADLINE)
    eddy(folder, *command, "--student", c.rng.choice(json.loads((folder / "marks/marks.json").read_text()))["student"])
    rows = json.loads((folder / "marks/marks.json").read_text())
    for names in c.together:
        assert any(set(names) <= set(row["entries"]) for row in rows), f"{names} are not one submission"
    for row in rows:
        answer = folder / "marks/students" / row["student"] / "submission/break-1.txt"
        row["points"] = int(answer.read_text().split()[-1]) if row["points"] is not None and answer.exists() else None
    (folder / "marks/marks.json").write_text(json.dumps(rows))


def check(seed, export, titles, row_of):
    """Returns the number of filled cells."""
    rng = random.Random(seed)
    people = zip(rng.sample(NUMBERS, 10), rng.sample(LOGINS, 10), rng.sample(NUMBERS, 10))
    c = Class(rng, [Student(rng.choice(FIRST), rng.choice(LAST), i, login, str(number)) for i, login, number in people])
    export(c)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        grade(folder, c)
        with open(folder / "book.csv", "w", encoding="utf-8", newline="") as book:
            csv.writer(book).writerows([titles, *map(row_of, c.students)])
        said = eddy(folder, "gradebook", "book.csv", *([] if "Grade" in titles else ["--column", "Lab 1"])).stdout
        with open(folder / "marks/gradebook.csv", encoding="utf-8", newline="") as book:
            rows = list(csv.reader(book))[1:]
    for student, row in zip(c.students, rows, strict=True):
        allowed = [str(student.earned)] + [""] * (not student.is_certain)
        assert row[-1] in allowed, f"{student} got '{row[-1]}'\n{said}" + "\n".join(f"{p}: {t!r}" for p, t in c.files.items())
        assert row[:-1] == [str(cell) for cell in row_of(student)[:-1]], f"another cell has changed: {row}"
    return sum(row[-1] != "" for row in rows)


for title, (export, book) in FORMATS.items():
    filled = 0
    for seed in range(1, int(SEEDS) + 1):
        print(f"{title}, seed {seed}", file=sys.stderr)
        filled += check(f"{title} {seed}", export, *book)
    print(f"{title}: {filled} cells")
    assert filled > 0 or "anonymous" in title or "without" in title, f"{title}: nothing was filled in"
