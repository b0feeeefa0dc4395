#!/usr/bin/env python3
"""Carries the rewording of a finding to the output that pages quote. A sentence is reworded if eddy's source and the
file `pinned` disagree on it.

    reword.py FILE    prints quoted output with the new words
    reword.py         rewrites the output that all pages quote, and then `pinned`
"""
import difflib
import re
import sys
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

sys.dont_write_bytecode = True
from sentences import FOLDER, ask

ROOT = FOLDER.parents[2]
PAGES = ["README.md", "docs/**/*.md", "docs/man/*", "examples/**/*.md", "nodes/**/*.md", "nodes/**/*.c", "workloads/**/*.md",
         "harness/README.md", "tests/README.md", "tests/broken/README.md"]
WIDTH = 110  # where eddy wraps the lines of a pipe
FACT = r"(?<!%)%(?!%)"
# Nothing shows how far a fact at either end of a sentence reaches, so it counts as one word.
FIRST_FACT = r"((?<![^\s>])[^\s>]+|^)"
INNER_FACT = r"((?:(?!\. [A-Z]).){0,80}?)"
LAST_FACT = r"((?:\.\.\.|[^\s<]*?)(?: \(row \d+\))?)(?=[.,:;]*(?:\s|<|$))"
LETTERS_MIN = 10  # fewer letters do not tell a sentence from other output


class Sentence(NamedTuple):
    file: str
    name: str
    facts: list  # their names, or else their places
    parts: list  # the words around them

    def size(self):
        return sum(map(str.isalpha, "".join(self.parts)))

    def pattern(self, is_cut=False):
        """A cut sentence may stop at the end of the text, after its third word."""
        pattern, optional, words = "", 0, 0
        for i, part in enumerate(self.parts):
            is_first, is_last = i == 1 and not self.parts[0], i == len(self.parts) - 1 and not part
            pieces = [FIRST_FACT if is_first else LAST_FACT if is_last else INNER_FACT] * (i > 0)
            for piece in pieces + list(map(re.escape, re.findall(r" ?[^ ]+| ", part))):
                if is_cut and words >= 3:
                    pattern, optional = pattern + "(?:$|", optional + 1
                if not pattern and piece[0].isalpha():
                    lower = r"(?:(?<=, )|(?<=but ))" * piece[0].isupper() + piece[0].lower()
                    piece = rf"\b(?:{piece[0].upper()}|{lower}){piece[1:]}"
                pattern += piece
                words += piece not in pieces
        return pattern + ")" * optional

    def with_facts(self, facts):
        """Returns the text up to the first fact that is not known."""
        text = self.parts[0]
        for fact, part in zip(self.facts, self.parts[1:]):
            if facts.get(fact) is None:
                break
            text += facts[fact] + part
        return text


def parse(line):
    """Returns the forms in which eddy prints a sentence. A title is the first sentence of a meaning."""
    file, names, text = line.split("\t")
    name, *facts = names.split()
    forms = [text, re.sub(r"\)?\.( .*)?$", "", text)] if "/" in name else [text]
    forms = [[part.replace("%%", "%") for part in re.split(FACT, form.removesuffix("."))] for form in forms]
    return [Sentence(file, name, facts or list(range(len(parts) - 1)), parts) for parts in forms]


def with_names_of(old, new):
    """Facts that were only renamed have kept their places."""
    is_renamed = len(old.facts) == len(new.facts) and set(old.facts) != set(new.facts)
    return new._replace(facts=old.facts) if is_renamed else new


@lru_cache(maxsize=None)
def changes():
    """Returns the pairs of an old and a new sentence, and all old sentences. No page can tell the value of a new fact,
    so a sentence that gains one has no pair."""
    old, new = (FOLDER / "pinned").read_text().splitlines(), ask("list").splitlines()
    pairs = []
    for kind, a, b, c, d in difflib.SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        for i, line in enumerate(old[a:b] if kind == "replace" else []):
            alike = [other for other in new[c:d] if parse(other)[0][:2] == parse(line)[0][:2]]
            successors = [new[c + i]] if b - a == d - c else difflib.get_close_matches(line, alike, 1, 0)
            pairs += [pair for other in successors if other in alike for pair in zip(parse(line), parse(other))]
    pairs = [(a, with_names_of(a, b)) for a, b in pairs]
    pairs = [(a, b) for a, b in pairs if a[2:] != b[2:] and a.size() >= LETTERS_MIN and set(b.facts) <= set(a.facts)]
    return pairs, [form for line in old for form in parse(line)]


def own_words(match):
    """Returns the places of a sentence's characters, without those of its facts."""
    return set(range(*match.span())).difference(*(range(*match.span(i + 1)) for i in range(len(match.groups()))))


def is_part_of_another(match, sentence):
    return any(own_words(match) & own_words(longer) - {i for i, c in enumerate(match.string) if not c.isalpha()}
               for other in changes()[1] if other.size() > sentence.size() and max(other.parts, key=len)[1:] in match.string
               for longer in re.finditer(other.pattern(), match.string))


def reworded_paragraph(text):
    def replace(match):
        if sum(match.string[i].isalpha() for i in own_words(match)) < LETTERS_MIN or is_part_of_another(match, old):
            return match[0]
        words = new.with_facts(dict(zip(old.facts, match.groups())))
        if old.parts[0][:1].isalpha() and match[0][0] != old.parts[0][0]:
            words = words[:1].swapcase() + words[1:]
        return words

    for old, new in sorted(changes()[0], key=lambda pair: -pair[0].size()):
        whole = re.sub(old.pattern(), replace, text)
        if whole == text and text.endswith(" ..."):
            cut, count = re.subn(old.pattern(is_cut=True), replace, text.removesuffix(" ..."))
            whole = cut.rstrip() + " ..." if count else text
        text = whole
    return text


def words_of(text):
    """A time stays together with its unit."""
    return re.findall(r" *[^ ]+(?: s(?![A-Za-z])[^ ]*)?", text)


def wrapped(text, margin):
    lines = [""]
    for word in words_of(text):
        if lines[-1] and len(lines[-1] + word) > WIDTH:
            lines.append(" " * margin + word.lstrip())
        else:
            lines[-1] += word
    return lines


def reworded(output):
    """Returns eddy's output as it is with the new words. Paragraphs that change are wrapped anew."""
    paragraphs = []
    for line in output.split("\n"):
        last = paragraphs[-1][-1] if paragraphs else ""
        if line.strip() and len(last) <= WIDTH < len(last) + 1 + len(words_of(line)[0].strip()) and line[0] not in "<$":
            paragraphs[-1].append(line)
        else:
            paragraphs.append([line])
    for lines in paragraphs:
        old = " ".join([lines[0], *map(str.strip, lines[1:])])
        new = old if old.startswith("$ ") else reworded_paragraph(old)
        if new != old:
            is_wrapped = len(lines[0]) <= WIDTH and not old.startswith("<")
            lines[:] = wrapped(new, len(lines[-1]) - len(lines[-1].lstrip())) if is_wrapped else [new]
    return "\n".join(line for lines in paragraphs for line in lines)


def reworded_page(path, text):
    """Output stands in a block without a language, in a display of a manual page, or behind a comment's tab."""
    if path.suffix == ".md":
        return re.sub(r"(?ms)^```(\w*)\n.*?^```$|^    [^\n]*", lambda block: block[0] if block[1] else reworded(block[0]), text)
    if path.suffix == ".c":
        return re.sub(r"(?m)^( \*\t)(.*)", lambda m: m[1] + reworded_paragraph(m[2]), text)
    return re.sub(r"(?ms)^\.Bd .*?^\.Ed$", lambda m: "\n".join(map(reworded_paragraph, m[0].split("\n"))), text)


def renew():
    for path in [path for pages in PAGES for path in ROOT.glob(pages) if changes()[0]]:
        text = path.read_text()
        if (new := reworded_page(path, text)) != text:
            path.write_text(new)
    (FOLDER / "pinned").write_text(ask("list"))


if __name__ == "__main__":
    if len(sys.argv) > 1:
        sys.stdout.write(reworded(Path(sys.argv[1]).read_text()))
    else:
        renew()
