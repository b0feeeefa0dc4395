"""References to the sentences of findings, for tests in Python. tests/README.md describes them."""
import re
import subprocess
from functools import lru_cache
from pathlib import Path

FOLDER = Path(__file__).resolve().parent


def ask(*arguments):
    return subprocess.run([FOLDER / "sentences.sh", *arguments], stdout=subprocess.PIPE, text=True, check=True).stdout


def has_reference(pattern):
    return re.search("<<[a-z].*>>", pattern) is not None


@lru_cache(maxsize=None)
def regex(pattern):
    """Returns the regular expression without its references."""
    return ask("regex", "-E", pattern).rstrip("\n") if has_reference(pattern) else pattern


@lru_cache(maxsize=None)
def regexes(*patterns):
    """Does the same for many patterns, in the time of one."""
    return regex("@@".join(patterns)).split("@@")


def find(part, text):
    """Returns the earliest and shortest match of a text, which may have references, or None."""
    if not has_reference(part):
        return re.search(re.escape(part), text)
    return re.search(re.sub(r"(?<!\\)\.\*", ".*?", ask("regex", "-F", part).rstrip("\n")), text)
