"""The variables of the oracle's nodes in C. Each shape declares itself, and makes up writes that log themselves.

A write is a list of lines. The line behind a statement logs it: LOG(name, format, value) for a value, GAINS and LOSES
for an item of a container, FREES for a pointer that now dangles, and UNNAMED for memory whose type eddy cannot know.
MAKES logs a new block, with the index from which on it is unwritten. Names mislead on purpose.
"""

NOUNS = ["log", "votes", "items", "ring", "entries", "table", "peers", "acks", "queue", "seen", "last", "prev",
         "parent", "left", "last_items", "prev_log", "next", "state", "data", "tail"]
LENGTHS = ["count", "len", "n", "size", "used", "num", "length"]
LINKS = ["next", "prev", "parent", "left", "right", "last", "link", "back"]
INTEGERS = {"int": (-2**31, 2**31), "unsigned": (0, 2**32), "short": (-2**15, 2**15), "long": (-2**62, 2**62),
            "uint16_t": (0, 2**16), "uint8_t": (0, 256), "int8_t": (-128, 128), "size_t": (0, 2**63)}
# AddressSanitizer fills a new block with these bytes, so writing them there changes nothing.
FILLING = -0x4141414141414142
UNSET = (190, -66, 48830, -16706)


class Shape:
    """`at` is the expression for the variable, and `name` is what eddy calls it."""

    is_on_heap = False  # so only a build with a record of allocations shows it

    def __init__(self, program):
        self.program, self.random = program, program.random
        self.member = program.fresh(self.random.choice(NOUNS))
        self.tag = program.fresh("type")
        self.is_global = self.random.random() < 0.2 and program.takes_globals
        self.at, self.name = self.place(self.member)
        self.types, self.members, self.start = [], [], []

    def place(self, member):
        return (f"g_{member}",) * 2 if self.is_global else (f"s->{member}", self.program.prefix + member)

    def declare(self, pattern, member=None):
        self.members.append(pattern.replace("@", ("g_" if self.is_global else "") + (member or self.member)) + ";")

    def number(self, kind="int"):
        while True:
            value = self.random.randrange(*INTEGERS[kind]) if self.random.random() < 0.5 else self.random.randrange(100)
            if value not in UNSET:
                return value

    def assign(self, at, name, kind="int", value=None, has_address=True):
        """Writes a number in one of the ways that can mislead about the line."""
        value = f"{self.number(kind) if value is None else value}LL"
        log = f'LOG("{name}", "%lld", (long long){at});'
        return self.random.choice([
            [f"{at} = {value};", log],
            [f"{at} = {value};", log],
            [f"{at} = same({value});", log],
            [f"{at} = same_again({value}, 2);", log],
            [f"put(&{at}, sizeof({at}), {value});" if has_address else f"{at} = {value};", log],
            ["if (same(0))", f"\tabort(); {at} = {value};", log],
            ["switch (same(2)) {", f"case 1: abort(); case 2: {at} = {value};", log, "}"],
        ])


class Number(Shape):
    def __init__(self, program):
        super().__init__(program)
        self.kind = self.random.choice(list(INTEGERS))
        self.declare(f"{self.kind} @")

    def write(self):
        if self.random.random() < 0.2:
            return [f"{self.at} ^= 1;", f'LOG("{self.name}", "%lld", (long long){self.at});'] * 2  # it is set back
        is_filling = self.kind != "size_t" and self.random.random() < 0.2
        return self.assign(self.at, self.name, self.kind, FILLING if is_filling else None)


class Small(Shape):
    """Bit-fields, flags, reals, and enums with negative values."""

    def __init__(self, program):
        super().__init__(program)
        packed = self.random.choice(["", "__attribute__((packed))"])
        t = self.tag
        self.types = [f"enum {packed} {t}_e {{ {t}_NONE = -2, {t}_ZERO = 0, {t}_BIG = 100 }};",
                      f"struct {packed} {t} {{ char c; int low : 4; unsigned wide : 27; bool flag; double real; "
                      f"enum {t}_e role, bits : 8; }};"]
        self.declare(f"struct {t} @")

    def write(self):
        field = self.random.choice(["low", "wide", "flag", "real", "role", "bits"])
        at, name = f"{self.at}.{field}", f"{self.name}.{field}"
        if field in ("low", "wide"):
            value = self.random.randrange(*((-8, 8) if field == "low" else (0, 2**27)))
            return self.assign(at, name, value=value, has_address=False)
        if field == "flag":
            return [f"{at} = !{at};", f'LOG("{name}", "%s", {at} ? "true" : "false");']
        if field == "real":
            return [f"{at} = {self.random.randrange(-999, 999) / 8};", f'LOG("{name}", "%.15g", {at});']
        value = self.random.choice([f"{self.tag}_NONE", f"{self.tag}_BIG", "-5", "7"])
        return [f"{at} = {value};", f'LOG("{name}", "%s", "{value}");']


class Grid(Shape):
    def __init__(self, program):
        super().__init__(program)
        self.kind = self.random.choice(list(INTEGERS))
        self.sizes = [self.random.choice([1, 2, 5, 9, 40]) for _ in range(self.random.choice([1, 2]))]
        self.declare(f"{self.kind} @" + "".join(f"[{size}]" for size in self.sizes))

    def write(self):
        index = "".join(f"[{self.random.randrange(size)}]" for size in self.sizes)
        return self.assign(self.at + index, self.name + index, self.kind)


class Chars(Shape):
    """An array of char that holds either strings, or marks behind a zero."""

    def __init__(self, program):
        super().__init__(program)
        self.has_strings = self.random.random() < 0.5
        self.declare("char @[12]")

    def write(self):
        if self.has_strings:
            text = "".join(self.random.choices("abcxyz", k=self.random.randrange(3, 11)))
            return [f'strncpy({self.at}, "{text}", 12);', f'LOG("{self.name}", "\\"%s\\"", {self.at});']
        index = self.random.randrange(1, 12, 4)
        return self.assign(f"{self.at}[{index}]", f"{self.name}[{index}]", value=self.random.randrange(1, 127))


class Block(Shape):
    """A block on the heap, beside a number whose name says that it is the length."""

    is_on_heap = True

    def __init__(self, program):
        super().__init__(program)
        self.has_structs = self.random.random() < 0.5
        self.kind = self.random.choice(list(INTEGERS))
        word = self.random.choice(LENGTHS)
        self.length = program.fresh(self.random.choice([word, f"{self.member}_{word}", f"n{self.member}"]))
        self.types = [f"struct {self.tag} {{ {self.kind} term, value; }};"]
        self.declare(f"{f'struct {self.tag}' if self.has_structs else self.kind} *@")
        self.declare("int @", self.length)
        self.room = self.random.choice([2, 3, 8, 64, 3000])
        self.is_zeroed = self.random.random() < 0.5
        self.is_there = self.random.random() < 0.5
        self.start = self.allocation() if self.is_there else []

    def allocation(self):
        call = f"calloc({self.room}, " if self.is_zeroed else f"malloc({self.room} * "
        return [f"{self.at} = {call}sizeof(*{self.at}));", f'MAKES("{self.name}", {self.room * self.is_zeroed});']

    def write(self):
        if not self.is_there:
            self.is_there = True
            return self.allocation()
        choice = self.random.random()
        if choice < 0.3:
            return self.assign(*self.place(self.length), value=self.random.randrange(self.room))
        if choice < 0.4 and self.room < 100:
            self.room *= 2
            return [f"{self.at} = realloc({self.at}, {self.room} * sizeof(*{self.at}));",
                    f'MAKES("{self.name}", {self.room});']
        item = f"[{self.random.randrange(self.room)}]"
        fields = self.random.choice([[".term"], [".value"], [".term", ".value"]]) if self.has_structs else [""]
        return [line for f in fields for line in self.assign(self.at + item + f, self.name + item + f, self.kind)]


class Pointers(Shape):
    """A block of pointers, each to a struct of its own."""

    is_on_heap = True

    def __init__(self, program):
        super().__init__(program)
        self.types = [f"struct {self.tag} {{ long value, more[3]; }};"]
        self.declare(f"struct {self.tag} **@")
        self.start = [f"{self.at} = calloc(3, sizeof(*{self.at}));"]
        self.start += [f"{self.at}[{i}] = calloc(1, sizeof(**{self.at}));" for i in range(3)]

    def write(self):
        item = f"[{self.random.randrange(3)}]->value"
        return self.assign(self.at + item, self.name + item)


class Json(Shape):
    is_on_heap = True

    def __init__(self, program):
        super().__init__(program)
        self.declare("json_t *@")
        self.start = [f"{self.at} = json_object();"]

    def write(self):
        key, value = self.random.choice(["a", "bb", "count", "a longer key"]), self.number()
        return [f'json_object_set_new({self.at}, "{key}", json_integer({value}));',
                f'LOG("{self.name}[\\"{key}\\"]", "%d", {value});']


class Freed(Shape):
    """Slots whose structs or JSON values are freed, and stay behind as dangling pointers."""

    is_on_heap = True

    def __init__(self, program):
        super().__init__(program)
        self.is_json, self.live = self.random.random() < 0.5, []
        self.types = [f"struct {self.tag} {{ long value, unwritten; }};"]
        self.declare("json_t *@[2]" if self.is_json else f"struct {self.tag} *@[2]")

    def write(self):
        index, value = self.random.randrange(2), self.number()
        at, name = f"{self.at}[{index}]", f"{self.name}[{index}]"
        if index in self.live:
            self.live = [other for other in self.live if other != index]
            return [f"{'json_decref' if self.is_json else 'free'}({at});", f'FREES("{name}");']
        self.live = [*self.live, index]
        if self.is_json:
            return [f"{at} = json_integer({value});", f'LOG("{name}", "%d", {value});']
        return [f"{at} = malloc(sizeof(*{at}));", f'MAKES("{name}", 0);', f"{at}->value = {value};",
                f'LOG("{name}.value", "%d", {value});']


class Cursor(Shape):
    """A pointer into an array or just behind it, which may be declared before that array."""

    def __init__(self, program):
        super().__init__(program)
        self.is_on_heap = self.random.random() < 0.6
        cursor = program.fresh(self.random.choice(NOUNS))
        self.cursor_at, self.cursor = self.place(cursor)
        parts = [("int *@" if self.is_on_heap else "int @[4]", self.member), ("int *@", cursor)]
        for pattern, member in self.random.sample(parts, 2):
            self.declare(pattern, member)
        self.start = [f"{self.at} = calloc(4, sizeof(int));", f'HEAP("{self.cursor}");'] if self.is_on_heap else []

    def write(self):
        index = self.random.randrange(4)
        if self.random.random() < 0.4:
            return self.assign(f"{self.at}[{index}]", f"{self.name}[{index}]")
        return [f"{self.cursor_at} = &{self.at}[{index}];", f'LOG("{self.cursor}", "%s", "&{self.name}[{index}]");']


class Union(Shape):
    def __init__(self, program):
        super().__init__(program)
        self.declare("union { long number; double real; char *text; short halves[4]; } @")

    def write(self):
        return [f"{self.at}.halves[{self.random.randrange(2)}] += {self.random.randrange(1, 99)};",
                f'UNNAMED("{self.name}");']


class Hidden(Shape):
    """Memory whose type the variable does not tell. `way` says how the variable leads to `total`."""

    is_on_heap = True

    def __init__(self, program):
        super().__init__(program)
        t = self.tag
        way = self.random.choice(["void", "link", "first link", "base", "deep", "low tag", "high tag", "integer"])
        links = way.endswith("link")
        inner = f"struct {t}_in {{ {f'struct {t}_in *next, *prev' if links else 'long kind, spare'}; }};"
        fields = f"long pad, total; struct {t}_in in" if way == "link" else f"struct {t}_in in; long pad, total"
        self.types = [inner, f"struct {t} {{ {fields}; }};"]
        kind = {"void": "void *", "deep": "void *", "integer": "uintptr_t"}.get(way, f"struct {t}_in *")
        tag = {"low tag": "1", "integer": "2", "high tag": "(5ULL << 56)"}.get(way, "0")
        self.declare(f"{kind} @")
        self.start = [f"{self.at} = ({kind})((uintptr_t)&((struct {t} *)calloc(1, sizeof(struct {t})))->in + {tag});"]
        self.total = f"((struct {t} *)((uintptr_t){self.at} - {tag} - offsetof(struct {t}, in)))->total"
        if way == "deep":
            self.start.append(f"*(void **){self.at} = calloc(1, sizeof(struct {t}));")
            self.total = f"(*(struct {t} **){self.at})->total"

    def write(self):
        return [f"{self.total} += {self.random.randrange(1, 99)};", f'UNNAMED("{self.name}");']


class Container(Shape):
    """Its items have a key and a value. `keys` has those that it holds, in its order."""

    is_on_heap = True

    def __init__(self, program):
        super().__init__(program)
        self.keys = []
        self.item = f"struct {self.tag}"

    def define(self, links, head):
        parts = self.random.choice([f"int key, value; {links}", f"{links} int key, value;"])
        self.types = [f"{self.item} {{ {parts} }};"]
        self.declare(head)

    def find(self, key):
        """Returns lines that point `i` at an item."""
        return [f"{self.item} *i;", self.each(), f"\tif (i->key == {key})", "\t\tbreak;"]

    def remove(self):
        return None

    def write(self):
        choice = self.random.random()
        if not self.keys or choice < 0.5:
            key = self.random.randrange(1, 10**9)
            insertion = self.insert(key)
            lines = [f"{self.item} *i = calloc(1, sizeof(*i));", f"i->key = {key};", insertion,
                     f'GAINS("{self.name}", {key}, "{" ".join(map(str, self.keys))}");']
        elif choice < 0.75 and self.remove() is not None:
            key = self.keys.pop(self.random.randrange(len(self.keys)))
            lines = [*self.find(key), self.remove(), f'LOSES("{self.name}", {key});', "free(i);"]
        else:
            key = self.random.choice(self.keys)
            lines = self.find(key) + self.assign("i->value", f"{self.name}[#{key}].value")
        return ["{", *lines, "}"]


class Queue(Container):
    """Its items may also have the entry of a second list, if that has links to its head."""

    def __init__(self, program):
        super().__init__(program)
        self.q = q = self.random.choice(["SLIST", "STAILQ", "LIST", "TAILQ"])
        spare = f"{q}_ENTRY({self.tag}) spare; " if q in ("LIST", "TAILQ") and self.random.random() < 0.5 else ""
        self.define(f"{spare}{q}_ENTRY({self.tag}) link;", f"{q}_HEAD(, {self.tag}) @")
        self.start = [f"{q}_INIT(&{self.at});"]

    def each(self):
        return f"{self.q}_FOREACH (i, &{self.at}, link)"

    def insert(self, key):
        end = "TAIL" if "TAIL" in self.q and self.random.random() < 0.5 else "HEAD"
        self.keys.insert(0 if end == "HEAD" else len(self.keys), key)
        return f"{self.q}_INSERT_{end}(&{self.at}, i, link);"

    def remove(self):
        if self.q == "LIST":
            return "LIST_REMOVE(i, link);"
        return f"{self.q}_REMOVE(&{self.at}, i, {'' if self.q == 'TAILQ' else self.tag + ', '}link);"


class RedBlack(Container):
    def __init__(self, program):
        super().__init__(program)
        t = self.tag
        self.define(f"RB_ENTRY({t}) link;", f"struct {t}_tree @")
        self.types += [f"static int {t}_compare({self.item} *a, {self.item} *b) {{ return a->key - b->key; }}",
                       f"RB_HEAD({t}_tree, {t});", f"RB_PROTOTYPE({t}_tree, {t}, link, {t}_compare)",
                       f"RB_GENERATE({t}_tree, {t}, link, {t}_compare)"]

    def each(self):
        return f"RB_FOREACH (i, {self.tag}_tree, &{self.at})"

    def insert(self, key):
        self.keys = sorted([*self.keys, key])
        return f"RB_INSERT({self.tag}_tree, &{self.at}, i);"

    def remove(self):
        return f"RB_REMOVE({self.tag}_tree, &{self.at}, i);"


class Hash(Container):
    def __init__(self, program):
        super().__init__(program)
        self.define("UT_hash_handle hh;", f"{self.item} *@")
        self.types.insert(0, "#include <uthash.h>")

    def each(self):
        return f"for (i = {self.at}; i != NULL; i = i->hh.next)"

    def insert(self, key):
        self.keys.append(key)
        return f"HASH_ADD_INT({self.at}, key, i);"

    def remove(self):
        return f"HASH_DEL({self.at}, i);"


class OwnList(Container):
    """It has one or two links, with any names and in any order."""

    def __init__(self, program):
        super().__init__(program)
        self.next, back = self.random.sample(LINKS, 2)
        self.back = back if self.random.random() < 0.5 else None
        links = self.random.sample([self.next, back], 2) if self.back else [self.next]
        self.define(f"{self.item} *{', *'.join(links)};", f"{self.item} *@")

    def each(self):
        return f"for (i = {self.at}; i != NULL; i = i->{self.next})"

    def insert(self, key):
        self.keys.insert(0, key)
        back = f"if ({self.at} != NULL) {self.at}->{self.back} = i; " if self.back else ""
        return f"i->{self.next} = {self.at}; {back}{self.at} = i;"

    def remove(self):
        back = f" if (i->{self.next} != NULL) i->{self.next}->{self.back} = i->{self.back};" if self.back else ""
        return f"{self.item} **p = &{self.at}; while (*p != i) p = &(*p)->{self.next}; *p = i->{self.next};{back}"


SHAPES = [Number, Small, Grid, Chars, Block, Block, Pointers, Json, Freed, Cursor, Union, Hidden, Hidden, Queue,
          RedBlack, Hash, OwnList]
