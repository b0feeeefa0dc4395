"""Follows a chapter of the tutorial in an empty folder, and compares the page with what happens.

A block of code is followed by the link "[The whole file](PATH)", and that file becomes the reader's program. A block
of the kind `c` must have all new and changed definitions, and one of the kind `diff` the whole difference.

A command in an indented block must succeed, or find a failure if it says "# fails". A command whose output is
quoted looks like this:

    <!-- status 1: PATTERN | PATTERN -->
    ```
    $ COMMAND
    OUTPUT
    ```

It runs on a terminal. The patterns are regular expressions for the facts that the prose relies on, so they must also
match when the page is rewritten. OUTPUT has what they match. With "status 1, rows:" it is a failure's screen up to its
last row, without the places in the source.

A paragraph that begins with "The same command passes now" repeats the last quoted command, which must succeed.

The run of each failing `eddy sim` must be a scenario in harness/playground/tutorial/, from where the playground has it.
"""
import argparse
import difflib
import re
import subprocess
import sys
from pathlib import Path

from tutorial_code import as_typed, difference, new_definitions

TESTS = Path(__file__).resolve().parents[2]
FAILURES = TESTS.parent / "harness/playground/tutorial"
COLUMNS = 110
LINES = r"(?:(?!```).*\n)*"
COMMAND = r"(?:.*\\\n)*.*\n"
PARTS = re.compile(
    rf"^```(?P<kind>c|diff)\n(?P<code>{LINES})```\n\n\[The whole file\]\((?P<file>.*)\)"
    r"|^<!-- status (?P<status>\d+)(?P<rows>, rows)?: (?P<patterns>.*) -->\n"
    rf"```\n\$ (?P<quoted>{COMMAND})(?P<output>{LINES})```"
    rf"|^    (?P<indented>{COMMAND})"
    r"|^(?P<again>The same command passes now)"
    r"|^(?:```|<!--).*",
    re.MULTILINE,
)
UP_TO_LAST_ROW = re.compile(r"(?:.*\n)*[> ]+\d+ +\d+\.\d+ s .*\n(?: .*\n)*")


def with_group(part: re.Match[str], group: str, text: str) -> str:
    return part.string[part.start() : part.start(group)] + text + part.string[part.end(group) : part.end()]


def matched_lines(pattern: str, output: str) -> str:
    """Returns what the pattern matches, with dots for the rest of its lines. A space also matches a line break."""
    wrapped = pattern.replace(" ", r"\s")
    found = re.search(rf"^(.*?)({wrapped})(.*)", output, re.MULTILINE)
    if not found:
        sys.exit(f"{output}\nThe page relies on this, but the command does not print it: {pattern}")
    before, after = found[1], found.groups()[-1]
    return ("... " if before.strip() else before) + found[2] + (" ..." if after.strip() else "") + "\n"


def excerpt(output: str, patterns: list[str], with_rows: bool) -> str:
    if not with_rows:
        return "".join(matched_lines(pattern, output) for pattern in patterns)
    output = subprocess.check_output(["sed", "-E", "-f", TESTS / "without-source.sed"], input=output, text=True)
    screen = UP_TO_LAST_ROW.match(output)
    if not screen:
        sys.exit(f"{output}\nThe page quotes rows, but the command prints none")
    for pattern in patterns:
        matched_lines(pattern, " ".join(screen[0].split()))
    return screen[0].lstrip("\n")


class Reader:
    def __init__(self, page: Path, folder: Path, takes_challenges: bool):
        self.page, self.folder, self.takes_challenges = page, folder, takes_challenges
        self.program = ""
        self.last_quoted = ""
        self.files: set[Path] = set()
        self.file = Path()
        self.failures: dict[Path, str] = {}

    def run(self, command: str, status: int) -> str:
        words = [sys.executable, TESTS / "terminal.py", str(COLUMNS), "sh", "-c", f"exec 2>&1; {command}"]
        ended = subprocess.run(words, cwd=self.folder, stdout=subprocess.PIPE, text=True)
        if ended.returncode != status:
            sys.exit(f"$ {command}{ended.stdout}\nexit status {ended.returncode}, expected {status}")
        return ended.stdout

    def type_in(self, file: Path, kind: str) -> str:
        before, self.program = self.program, as_typed(file)
        (self.folder / file.name).write_text(self.program)
        self.file = file.resolve()
        self.files.add(self.file)
        return difference(before, self.program) if kind == "diff" else new_definitions(before, self.program)

    def take_scenario(self, status: int) -> str:
        """Returns the run that the last quoted command has shown, for any date and with the file of this step."""
        if not any(self.folder.glob("store/scenario-*")):  # nothing was shrunk
            (self.folder / "store").mkdir(exist_ok=True)
            self.run(f"{self.last_quoted.strip()} --record store/scenario-whole", status)
        [file] = self.folder.glob("store/scenario-*")
        node = self.file.stem if self.file.parent.name == "nodes" else self.file.relative_to(TESTS.parent)
        text = re.sub(r" --date \S+", "", file.read_text())
        text = re.sub(r"--bin (\S+) --cooperative --checked --as-linked", r"--node \1", text)  # a page has no processes
        text = re.sub(r"\A# error-in-c:.*\n", "", text)
        text = text.replace(f"--node {self.file.name}", f"--node {node}")
        file.unlink()
        return text

    def keep_failure(self, part: re.Match[str]) -> None:
        chapter, *_, section = re.findall(r"^##? (.*)", part.string[: part.start()], re.MULTILINE)
        name = f"{self.page.name[0]}-{len(self.failures) + 1}.scenario"
        title = f"# title {chapter}: {section[0].lower()}{section[1:]}\n# chapter {self.page}\n"
        self.failures[FAILURES / name] = self.take_scenario(int(part["status"])) + title

    def follow(self, part: re.Match[str]) -> str:
        """Does what a part of the page says, and returns the part as it should be."""
        if part["file"]:
            return with_group(part, "code", self.type_in(self.page.parent / part["file"], part["kind"]))
        if part["quoted"]:
            self.last_quoted = part["quoted"]
            output = self.run(part["quoted"], int(part["status"]))
            if part["status"] != "0" and part["quoted"].startswith("eddy sim "):
                self.keep_failure(part)
            return with_group(part, "output", excerpt(output, part["patterns"].split(" | "), bool(part["rows"])))
        if part["again"]:
            self.run(self.last_quoted, 0)
        elif not part["indented"]:
            sys.exit(f"Nothing would check this block:\n{part.string[part.start() :][:200]}")
        elif self.takes_challenges or not part["indented"].startswith("eddy glomers "):
            self.run(part["indented"], 1 if "# fails" in part["indented"] else 0)
        return part[0]

    def check_files(self) -> None:
        steps = set(self.page.resolve().parent.glob(f"steps/{self.page.name[0]}.*/*"))
        if steps - self.files:
            sys.exit(f"The page leaves out {min(steps - self.files)}")
        if [file.parent for file in self.files - steps] != [TESTS.parent / "nodes"]:
            sys.exit("The page must lead to one file in nodes/")


def compare(file: Path, true: str, rewrites: bool) -> None:
    """An empty text stands for no file."""
    written = file.read_text() if file.exists() else ""
    if true == written:
        return
    if not rewrites:
        sys.stdout.writelines(difflib.unified_diff(written.splitlines(True), true.splitlines(True), "file", "true"))
        sys.exit(f"{file} is outdated: make renew ONLY=more/tutorial")
    if true:
        file.write_text(true)
    else:
        file.unlink()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("page", type=Path)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--rewrite", action="store_true")
    parser.add_argument("--challenges", action="store_true")
    args = parser.parse_args()

    reader = Reader(args.page, args.folder, args.challenges)
    true = PARTS.sub(reader.follow, args.page.read_text())
    reader.check_files()
    compare(args.page, true, args.rewrite)
    for file in {*reader.failures, *FAILURES.glob(f"{args.page.name[0]}-*")}:
        compare(file, reader.failures.get(file, ""), args.rewrite)


if __name__ == "__main__":
    main()
