"""Lists the mutants of a C file: small mechanical changes, one at a time.

This is no parser. It relies on the layout of `make format`: a function's name and its braces begin their lines.
"""
import collections
import re

Mutant = collections.namedtuple("Mutant", "name line source")

OPPOSITES = {"==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">", "&&": "||", "||": "&&",
             "+": "-", "-": "+", "+=": "-=", "-=": "+="}

PROSE = re.compile(r"""/\*.*?\*/|"(\\.|[^"\\])*"|'(\\.|[^'\\])*'""", re.S)
FUNCTION = re.compile(r"^(\w+)\([^{;]*^\{$(.*?)^\}$", re.M | re.S)
BETWEEN_STATEMENTS = re.compile(r"([\s{};]|else\b|do\b|case [^:]*:|\w+:)*")
HEAD = re.compile(r"(if|while|for|switch|\w*(foreach|FOREACH)\w*) ?\(")
DECLARATION = re.compile(r"(?!return|goto)\w+ \**\w")

# Clients cannot see logs, reports or leaks, and the swarm sends no malformed messages.
UNSEEN_FUNCTION = re.compile(r"describe|stop$")
UNSEEN_STATEMENT = re.compile(r"\(void\)|(assert|errx?|\w*free|json_decref|node_log)\("
                              r"|if \(!?node_unpack\([^|&]*(&\w[^|&]*)*$")


def find_outside_brackets(code, start, wanted):
    """Returns the position of the next `wanted` character that is in no bracket opened after `start`."""
    depth = 0
    for at in range(start, len(code)):
        if depth == 0 and code[at] == wanted:
            return at
        depth += (code[at] in "([{") - (code[at] in ")]}")
    raise ValueError(f"no {wanted} after {code[start:start + 40]!r}")


def statements(code, start, limit):
    """Yields the start and end of each simple statement, and of each head such as `if (...)`."""
    while (start := BETWEEN_STATEMENTS.match(code, start).end()) < limit:
        head = HEAD.match(code, start)
        end = find_outside_brackets(code, head.end(), ")") + 1 if head else find_outside_brackets(code, start, ";")
        if not UNSEEN_STATEMENT.match(code, start, end):
            yield start, end
        elif head and code[end] == "\n" and code.startswith("if (!", start):
            end = find_outside_brackets(code, end, ";")  # what follows a malformed message
        start = end


def changes(code, text):
    """Yields the name and the result of each change of a statement. `code` is its text with blanks for prose."""
    if code.startswith("if ("):
        yield "always", f"if ({text[3:]} || 1)"
        yield "never", f"if ({text[3:]} && 0)"
    elif not HEAD.match(code) and not DECLARATION.match(code):
        yield "dropped", "\n" * text.count("\n")
    for word in re.finditer(r"\S+", code):
        if opposite := OPPOSITES.get(word[0]):
            yield f"{word[0]} becomes {opposite}", text[:word.start()] + opposite + text[word.end():]


def numbered(name, seen):
    seen[name] += 1
    return f"{name} ({seen[name]})" if seen[name] > 1 else name


def mutants_of(source):
    """Yields each mutant. Its name has the function, the statement and the change, and a number if that repeats."""
    code = PROSE.sub(lambda prose: " " * len(prose[0]), source)
    seen = collections.Counter()
    for function in FUNCTION.finditer(code):
        if UNSEEN_FUNCTION.match(function[1]):
            continue
        for start, end in statements(code, *function.span(2)):
            text = source[start:end]
            for change, changed in changes(code[start:end], text):
                name = numbered(f"{function[1]}: {' '.join(text.split())}: {change}", seen)
                yield Mutant(name, source.count("\n", 0, start) + 1, source[:start] + changed + source[end:])


# ---- errors in C

FORMAT = re.compile(r'\b(?:json_pack|json_unpack|node_unpack)\([^";]*"([^"]*)"')
OTHER_LETTERS = {"o": "O", "O": "o", "I": "i"}
STORE = re.compile(r"\bjson_(?:object_(?:set|update)|array_(?:set|append|insert))(_new|)\(")
COPY = re.compile(r"\bjson_(deep_)?copy(?=\()")
DECREF = re.compile(r"\bjson_decref\(")
AUTOMATIC = re.compile(r"\bjson_auto_t\b")


def slips(source, code, start, end):
    """Yields the span, the replacement and the name of each slip with a reference or a format in a function."""
    for call in FORMAT.finditer(source, start, end):
        for at in range(*call.span(1)):
            if code[call.start()] != " " and (other := OTHER_LETTERS.get(source[at])):
                yield at, at + 1, other, f"{source[at]} becomes {other}"
    for call in STORE.finditer(code, start, end):
        yield *call.span(1), "" if call[1] else "_new", "without _new" if call[1] else "with _new"
    for call in COPY.finditer(code, start, end):
        yield *call.span(), "", f"no {call[0]}"
    for call in DECREF.finditer(code, start, end):
        behind = find_outside_brackets(code, call.end(), ")") + 1
        yield call.start(), behind, "(void)0", "json_decref dropped"
        yield behind, behind, ", " + source[call.start():behind], "json_decref doubled"
    for word in AUTOMATIC.finditer(code, start, end):
        yield *word.span(), "json_t", "json_decref dropped"


def errors_in_c_of(source):
    """Yields each mutant with such a slip. Its name has the changed line in place of a statement."""
    code = PROSE.sub(lambda prose: " " * len(prose[0]), source)
    seen = collections.Counter()
    for function in FUNCTION.finditer(code):
        for start, end, text, change in sorted(slips(source, code, *function.span(2))):
            line = source.count("\n", 0, start) + 1
            statement = source.splitlines()[line - 1].split("/*")[0].strip()
            name = numbered(f"{function[1]}: {statement}: {change}", seen)
            yield Mutant(name, line, source[:start] + text + source[end:])
