"""Reads the net-journal of a run that Maelstrom has stored. Its files are in Fressian, and this shares no code with eddy."""
import struct
from pathlib import Path

# For each length of a packed integer: the code that means zero, and the first code of the next length.
PACKED = [(0, 0x40), (0x50, 0x60), (0x68, 0x70), (0x72, 0x74), (0x76, 0x78), (0x7a, 0x7c), (0x7e, 0x80)]
CONSTANTS = {0xf5: True, 0xf6: False, 0xf7: None, 0xfb: 0.0, 0xfc: 1.0, 0xff: -1}
FIELDS = {"ev": ("id", "time", "type", "message"), "msg": ("id", "src", "dest", "body")}


class Stripe:
    def __init__(self, data):
        self.data, self.at, self.cache, self.structs = data, 0, [], []

    def take(self, count):
        if self.at + count > len(self.data):
            raise EOFError
        self.at += count
        return self.data[self.at - count:self.at]

    def struct(self, number):
        tag, count = self.structs[number]
        fields = [self.read() for _ in range(count)]
        return dict(zip(FIELDS[tag], fields)) if tag in FIELDS else fields

    def text(self, code):
        data = b""
        while code == 0xe2:
            data, code = data + self.take(self.read()), self.take(1)[0]
        data += self.take(self.read() if code == 0xe3 else code - 0xda)
        return data.decode("utf-8", "surrogatepass").encode("utf-16", "surrogatepass").decode("utf-16", "replace")

    def items(self, code):
        if code != 0xed:
            return [self.read() for _ in range(self.read() if code == 0xec else code - 0xe4)]
        items = []
        while self.data[self.at] != 0xfd:
            items.append(self.read())
        self.take(1)
        return items

    def read(self):
        code = self.take(1)[0]
        for length, (zero, end) in enumerate(PACKED):
            if code < end:
                return (code - zero << 8 * length) + int.from_bytes(self.take(length), "big")
        if code < 0xa0:
            return self.cache[code - 0x80]
        if code < 0xb0:
            return self.struct(code - 0xa0)
        if 0xd0 <= code <= 0xd9:
            return self.take(self.read() if code == 0xd9 else code - 0xd0)
        if 0xda <= code <= 0xe3:
            return self.text(code)
        if 0xe4 <= code <= 0xed:
            return self.items(code)
        if code == 0xc0:
            items = self.read()
            return dict(zip(map(str, items[::2]), items[1::2]))
        if code == 0xcd:  # a value gets its number before its parts
            number = len(self.cache)
            self.cache.append(None)
            self.cache[number] = self.read()
            return self.cache[number]
        if code == 0xef:
            self.structs.append((self.read(), self.read()))
            return self.struct(-1)
        return CONSTANTS[code] if code in CONSTANTS else {
            0xc1: self.read,
            0xc6: lambda: int.from_bytes(self.read(), "big", signed=True),
            0xca: lambda: "/".join(part for part in (self.read(), self.read()) if part is not None),
            0xcc: lambda: self.cache[self.read()],
            0xf8: lambda: struct.unpack(">q", self.take(8))[0],
            0xfa: lambda: struct.unpack(">d", self.take(8))[0],
        }[code]()


def read_journal(folder):
    """Returns the events in their order, and whether any are missing."""
    events, has_gap = [], False
    for path in Path(folder, "net-journal").glob("*.fressian"):
        stripe = Stripe(path.read_bytes())
        try:
            while stripe.at < len(stripe.data):
                events.append(stripe.read())
        except (EOFError, LookupError):
            has_gap = True
    events.sort(key=lambda event: event["id"])
    return events, has_gap or [event["id"] for event in events] != list(range(len(events)))
