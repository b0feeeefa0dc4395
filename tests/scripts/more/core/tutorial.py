"""Follows a chapter of the tutorial in an empty folder, and compares the page with what happens.

A block of code is followed by the link "[The whole file](PATH)", and that file becomes the reader's program. A block
of the kind `c` must have all new and changed definitions, and one of the kind `diff` the whole difference. A diff
without that link is an experiment, and is applied to the reader's program. The next heading takes it back. A paragraph
that begins with "Go on with [...](PATH)" makes a step of an earlier chapter the reader's program.

A block of the kind `text` after a line that ends in "`NAME`:" is a scenario, and is saved under that name.

A command in an indented block must succeed, or find a failure if it says "# fails". A command whose output is
quoted looks like this:

    <!-- status 1: PATTERN | PATTERN -->
    ```
    $ COMMAND
    OUTPUT
    ```

It runs on a terminal. The patterns are regular expressions for the facts that the prose relies on, so they must also
match when the page is rewritten. They name a finding as <<NAME FACT=VALUE ...>> (tests/README.md). OUTPUT has what they
match. With "status 1, rows:" it is a failure's screen up to its finding, with the changes of the state, but without
the code, the places in the source, and the sentences on shrinking and on other runs.

A paragraph that begins with "The same command passes now" repeats the last quoted command, which must succeed.

A picture is a file that the last command has stored. The patterns must match its words:

    <!-- stored messages.svg: PATTERN | PATTERN -->
    ![WHAT IT SHOWS](pictures/CHAPTER-NAME.svg)

After "<!-- chart -->" it is a chart of the commands so far that have "status 0, charted as NAME:". After
"<!-- states at 0.5 end: PATTERN | PATTERN -->" it shows the nodes' states in the last quoted run, at these seconds.

Above the exercises, each quoted failing command that begins with `eddy sim` must have its picture, unless it has `-q`
and so shows no run. Unless it is an experiment, its run must also be a scenario in harness/playground/tutorial/, from
where the playground has it. The commands of chapter 8 test a program with a runtime of its own, which the playground
cannot run.

Each exercise has a heading, and a folded answer in which a command runs.
"""
import argparse
import difflib
import html
import re
import shlex
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "tools/sentences"))
sys.path.append(str(Path(__file__).resolve().parents[3] / "tools/gallery"))
from reword import reworded, reworded_page
from screen import CAUSE
from sentences import regex
from tutorial_code import as_typed, difference, new_definitions, patched
from tutorial_states import draw_states

TESTS = Path(__file__).resolve().parents[3]
NODES = TESTS.parent / "nodes"
FAILURES = TESTS.parent / "harness/playground/tutorial"
COLUMNS = 110
LAST_CORE_CHAPTER = 8  # tests/scripts/more/labs/tutorial-later.sh follows the others
LINES = r"(?:(?!```).*\n)*"
COMMAND = r"(?:.*\\\n)*.*\n"
PARTS = re.compile(
    rf"^```(?P<kind>c|diff)\n(?P<code>{LINES})```\n\n\[The whole file\]\((?P<file>.*)\)"
    rf"|^```diff\n(?P<experiment>{LINES})```"
    r"|^Go on with \[[^]]+\]\((?P<earlier>steps/[^)]*)\)"
    rf"|`(?P<saved_as>[\w-]+)`:\n\n```text\n(?P<scenario>{LINES})```"
    r"|^<!-- (?:chart|(?:stored (?P<stored>\S+)|states at (?P<times>[^:]+)): (?P<words>.*)) -->\n"
    r"!\[(?P<title>[^]]+)\]\((?P<picture>pictures/.*)\)"
    r"|^#+ (?P<heading>.*)"
    r"|^<!-- status (?P<status>\d+)(?P<rows>, rows)?(?:, charted as (?P<charted>[^:]*))?: (?P<patterns>.*) -->\n"
    rf"```\n\$ (?P<quoted>{COMMAND})(?P<output>{LINES})```"
    rf"|^    (?P<indented>{COMMAND})"
    r"|^(?P<again>The same command passes now)"
    r"|^(?:```|<!--|!\[).*",
    re.MULTILINE,
)
COST = re.compile(r"with (?P<messages>\S+) messages between servers.*a median of (?P<ms>\d+) ms", re.DOTALL)
UP_TO_NEXT = re.compile(r"(?:.*\n)*[> ]+\d+ +\d+\.\d+ s .*\n(?:(?!Hint: |Replay |Shrink |Next: |\S+ on the workload ).*\n)*")


def with_group(part: re.Match[str], group: str, text: str) -> str:
    return part.string[part.start() : part.start(group)] + text + part.string[part.end(group) : part.end()]


def matched_lines(pattern: str, output: str) -> str:
    """Returns what the pattern matches, with dots for the rest of its lines. A space also matches a line break."""
    wrapped = regex(pattern).replace(" ", r"\s")
    found = re.search(rf"^(.*?)({wrapped})(.*)", output, re.MULTILINE)
    if not found:
        sys.exit(f"{output}\nThe page relies on this, but the command does not print it: {pattern}")
    before, after = found[1], found.groups()[-1]
    return ("... " if before.strip() else before) + found[2] + (" ..." if after.strip() else "") + "\n"


def excerpt(output: str, patterns: list[str], with_rows: bool) -> str:
    if not with_rows:
        return "".join(matched_lines(pattern, output) for pattern in patterns)
    output = subprocess.check_output(["sed", "-E", "-f", TESTS / "scripts/without-source.sed"], input=output, text=True)
    screen = UP_TO_NEXT.match(re.sub(rf"(?m)^(?:{CAUSE})(?!:).*\n(?:.+\n)*\n", "", output))
    if not screen:
        sys.exit(f"{output}\nThe page quotes rows, but the command prints none")
    for pattern in patterns:
        matched_lines(pattern, " ".join(screen[0].split()))
    return screen[0].strip("\n") + "\n"


class Reader:
    def __init__(self, page: Path, folder: Path, skipped: list[str]):
        self.page, self.folder, self.skipped = page, folder, skipped
        self.chapter = page.name.partition("-")[0]
        self.headings: list[str] = []
        self.program = ""  # without experiments
        self.last_quoted = ""
        self.scenarios: dict[str, str] = {}  # by the command that runs each
        self.files: set[Path] = set()
        self.file = Path()
        self.failures: dict[Path, str] = {}
        self.pictures: dict[Path, str] = {}
        self.chart: list[str] = []
        self.owes_picture = False

    @property
    def typed(self) -> Path:
        return self.folder / self.file.name

    def run(self, command: str, status: int) -> str:
        if "eddy sim " in command and "store/latest" not in command:  # nothing may come from an earlier run
            for file in [*self.folder.glob("store/scenario-*"), *self.folder.glob("store/latest")]:
                file.unlink()
        words = [sys.executable, TESTS / "tools/terminal.py", str(COLUMNS), "sh", "-c", f"exec 2>&1; {command}"]
        ended = subprocess.run(words, cwd=self.folder, stdout=subprocess.PIPE, text=True)
        if ended.returncode != status:
            sys.exit(f"$ {command}{ended.stdout}\nexit status {ended.returncode}, expected {status}")
        return re.sub(r"\x1b\[[\d;]*m", "", ended.stdout)  # gdb may ignore NO_COLOR

    def type_in(self, file: Path, kind: str) -> str:
        before = self.program if file.name == self.file.name else ""
        self.file, self.program = file.resolve(), as_typed(file)
        self.typed.write_text(self.program)
        self.files.add(self.file)
        return difference(before, self.program) if kind == "diff" else new_definitions(before, self.program)

    def go_on_with(self, file: Path) -> None:
        self.type_in(file, "c")
        self.files.remove(self.file)  # it belongs to another chapter

    def save_scenario(self, name: str, text: str) -> None:
        (self.folder / name).write_text(text)
        self.scenarios[f"eddy sim {name}\n"] = text

    def shown_run(self, status: int) -> str:
        """Returns the run that the last quoted command has shown, as a scenario below its signature."""
        if self.last_quoted in self.scenarios:  # only shrinking tells the signature, so shrink next to nothing
            self.run(f"{self.last_quoted.strip()} -q --minimise --minimise-work 0.001 --scenario signed", status)
            signature = (self.folder / "signed").read_text().partition("\n")[0]
            return f"{signature}\n{self.scenarios[self.last_quoted]}"
        if not any(self.folder.glob("store/scenario-*")):  # nothing was shrunk
            (self.folder / "store").mkdir(exist_ok=True)
            self.run(f"{self.last_quoted.strip()} --record store/scenario-whole", status)
        [file] = self.folder.glob("store/scenario-*")
        return file.read_text()

    def take_scenario(self, status: int) -> str:
        """Returns that run for any date, and with the file of this step."""
        node = self.file.stem if NODES in self.file.parents else self.file.relative_to(TESTS.parent)
        text = re.sub(r" --date \S+", "", self.shown_run(status))
        text = re.sub(r"--bin (\S+) --cooperative --checked --as-linked", r"--node \1", text)  # a page has no processes
        text = re.sub(r"\A# error-in-c:.*\n", "", text)
        return text.replace(f"--node {self.file.name}", f"--node {node}")

    def keep_failure(self, status: int) -> None:
        chapter, *_, section = self.headings
        name = f"{self.chapter}-{len(self.failures) + 1}.scenario"
        title = f"# title {chapter}: {section[0].lower()}{section[1:]}\n# chapter {self.page}\n# section {section}\n"
        self.failures[FAILURES / name] = self.take_scenario(status) + title

    def begin_section(self, heading: str) -> None:
        if self.owes_picture:
            sys.exit(f"The failure in '{self.headings[-1]}' has no picture")
        self.headings.append(heading)
        if self.program:
            self.typed.write_text(self.program)

    def quote(self, part: re.Match[str]) -> str:
        self.last_quoted, status = part["quoted"], int(part["status"])
        output = self.run(self.last_quoted, status)
        is_playable = self.last_quoted.startswith("eddy sim ") and not (self.folder / "node.h").exists()
        shows_failure = status != 0 and "-q" not in self.last_quoted.split()
        if shows_failure and is_playable and "Exercises" not in self.headings:
            self.owes_picture = True
            if self.typed.read_text() == self.program:
                self.keep_failure(status)
        if part["charted"]:
            [(messages, ms)] = COST.findall(output)
            self.chart += [part["charted"], ms, messages]
        return excerpt(output, part["patterns"].split(" | "), bool(part["rows"]))

    def described_run(self) -> Path:
        """Stores the last quoted scenario's failure again, with the step's whole file, which describes its state."""
        if self.last_quoted not in self.scenarios:
            sys.exit(f"A picture of states needs a scenario of the page, not: {self.last_quoted}")
        shown, described = self.folder / "store/latest", self.folder / "described/latest"
        self.run(f"{self.last_quoted.strip()} -q --store store", 1)
        history = (shown / "history.edn").read_text()
        self.run(f"{self.last_quoted.strip()} -q --store described --node {shlex.quote(str(self.file))}", 1)
        if (described / "history.edn").read_text() != history:
            sys.exit(f"{self.file} has another run than the reader's program: {self.last_quoted}")
        return described

    def draw(self, part: re.Match[str]) -> str:
        if part["times"]:
            picture = draw_states(self.described_run(), part["times"].split(), part["title"])
        elif part["stored"]:
            picture = (self.folder / "store/latest" / part["stored"]).read_text()
        else:
            return subprocess.check_output(["tutorial_chart", *self.chart], text=True)
        words = html.unescape(" ".join(re.findall(r">([^<]*)</text>", picture)))
        for pattern in part["words"].split(" | "):
            matched_lines(pattern, words)
        self.owes_picture = False
        return picture

    def follow(self, part: re.Match[str]) -> str:
        """Does what a part of the page says, and returns the part as it should be."""
        if any(command in (part["quoted"] or part["indented"] or "") for command in self.skipped):
            return part[0]
        if part["file"]:
            return with_group(part, "code", self.type_in(self.page.parent / part["file"], part["kind"]))
        if part["quoted"]:
            return with_group(part, "output", self.quote(part))
        if part["heading"]:
            self.begin_section(part["heading"])
        elif part["earlier"]:
            self.go_on_with(self.page.parent / part["earlier"])
        elif part["scenario"]:
            self.save_scenario(part["saved_as"], part["scenario"])
        elif part["experiment"]:
            self.typed.write_text(patched(self.typed.read_text(), part["experiment"]))
        elif part["picture"]:
            self.pictures[self.page.parent / part["picture"]] = self.draw(part)
        elif part["again"]:
            self.run(self.last_quoted, 0)
        elif part["indented"]:
            self.run(part["indented"], 1 if "# fails" in part["indented"] else 0)
        else:
            sys.exit(f"Nothing would check this block:\n{part.string[part.start() :][:200]}")
        return part[0]

    def run_only(self, part: re.Match[str]) -> None:
        """Does what a part of the page says, and compares nothing but exit statuses."""
        if part["quoted"] and not any(command in part["quoted"] for command in self.skipped):
            self.last_quoted = part["quoted"]
            self.run(self.last_quoted, int(part["status"]))
        elif not part["picture"]:
            self.follow(part)

    def is_continued(self) -> bool:
        parts = (part for page in self.page.parent.glob("*.md") for part in PARTS.finditer(page.read_text()))
        return any(part["earlier"] and (self.page.parent / part["earlier"]).resolve() == self.file for part in parts)

    def check_files(self) -> None:
        steps = set(self.page.resolve().parent.glob(f"steps/{self.chapter}.*/*"))
        if steps - self.files:
            sys.exit(f"The page leaves out {min(steps - self.files)}")
        nodes = {node for step in steps for node in NODES.rglob(step.name)}
        if self.files - steps != (set() if self.is_continued() else nodes):
            sys.exit("The page, or one that goes on from it, must lead to the node that has the name of its steps")


def check_exercises(page: str) -> None:
    exercises = page.partition("\n## Exercises\n")[2].split("\n## ")[0].split("\n### ")[1:]
    if not exercises:
        sys.exit("The page has no exercises")
    for exercise in exercises:
        answer = exercise.partition("<details><summary>Answer</summary>")[2].partition("</details>")[0]
        if not any(part["quoted"] or part["indented"] or part["again"] for part in PARTS.finditer(answer)):
            sys.exit(f"No command checks an answer to exercise {exercise.splitlines()[0]}")


def compare(file: Path, true: str, rewrites: bool, test: str) -> None:
    """An empty text stands for no file."""
    written = file.read_text() if file.exists() else ""
    if true == written:
        return
    if not rewrites and true == (reworded_page(file, written) if file.suffix == ".md" else reworded(written)):
        return  # tests/scripts/more/core/sentences.sh reports a rewording, once for all pages
    if not rewrites:
        sys.stdout.writelines(difflib.unified_diff(written.splitlines(True), true.splitlines(True), "file", "true"))
        sys.exit(f"{file} is outdated: make renew ONLY=more/{test}")
    if true:
        file.write_text(true)
    else:
        file.unlink()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("page", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--rewrite", action="store_true")
    parser.add_argument("--skip", action="append", default=[], metavar="COMMAND")
    parser.add_argument("--statuses-only", action="store_true")
    args = parser.parse_args()

    reader = Reader(args.page, args.folder, args.skip)
    if args.statuses_only:
        for part in PARTS.finditer(args.page.read_text()):
            reader.run_only(part)
        return
    true = PARTS.sub(reader.follow, args.page.read_text())
    reader.check_files()
    check_exercises(true)
    test = "tutorial" if int(reader.chapter) <= LAST_CORE_CHAPTER else "tutorial-later"
    compare(args.page, true, args.rewrite, test)
    for folder, texts in (FAILURES, reader.failures), (args.page.parent / "pictures", reader.pictures):
        for file in {*texts, *folder.glob(f"{reader.chapter}-*")}:
            compare(file, texts.get(file, ""), args.rewrite, test)


if __name__ == "__main__":
    main()
