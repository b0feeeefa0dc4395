"""archives.py NODE OUTSIDE CLASS: writes archives that are damaged, too large, or try to leave their folder.

Each is named after its trick, and most have the right solution NODE beside it. OUTSIDE is a folder of the test's own.
"""
import gzip
import io
import sys
import tarfile
import zipfile
from pathlib import Path

node, outside, folder = Path(sys.argv[1]).read_bytes(), sys.argv[2], Path(sys.argv[3])


def zipped(files: dict[str, bytes], compression: int = zipfile.ZIP_STORED) -> bytes:
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w", compression) as archive:
        for name, contents in files.items():
            archive.writestr(name, contents)
    return data.getvalue()


def member(name: str, contents: bytes = b"", kind: bytes = tarfile.REGTYPE, link: str = "", size: int = 0) -> bytes:
    info = tarfile.TarInfo(name)
    info.size, info.type, info.linkname = size or len(contents), kind, link
    return info.tobuf() + contents + bytes(-len(contents) % 512)


def tarred(*members: bytes) -> bytes:
    return gzip.compress(b"".join(members) + bytes(1024), 1)


solution = member("node.py", node)
nested = zipped({"node.py": node})
for _ in range(3):
    nested = zipped({"inner.zip": nested})

archives = {
    "absolute.zip": zipped({"node.py": node, f"{outside}/absolute": b"x"}),
    "backslash.zip": zipped({"node.py": node, "a\\..\\..\\up": b"x"}),
    "bomb.tgz": tarred(solution, member("zeros", size=1 << 30)) + gzip.compress(bytes(1 << 20)) * 1024,
    "checksum.zip": zipped({"node.py": node}).replace(b"import", b"impart"),
    "cut.zip": zipped({"node.py": node, "more": node})[:-200],
    "deep.zip": zipped({"a/" * 17 + "node.py": node}),
    "device.tgz": tarred(solution, member("pipe", kind=tarfile.FIFOTYPE), member("null", kind=tarfile.CHRTYPE)),
    "dots.tgz": tarred(solution, member("../" * 30 + f"{outside}/dots", b"x")),
    "empty.zip": zipped({}),
    "entries.tgz": tarred(solution, member("venv/x") * 50000),
    "files.zip": zipped({"node.py": node, **{str(i): b"" for i in range(1000)}}),
    "hard-link.tgz": tarred(member("node.py", kind=tarfile.LNKTYPE, link=f"{outside}/node.py")),
    "hard-link-inside.tgz": tarred(member("a.txt", node), member("node.py", kind=tarfile.LNKTYPE, link="a.txt")),
    "link.tgz": tarred(member("node.py", kind=tarfile.SYMTYPE, link=f"{outside}/node.py")),
    "long-name.tgz": tarred(member("x" * 200 + "/node.py", node)),
    "mtree.tgz": gzip.compress(f"#mtree\nnode.py type=file contents={outside}/node.py\n".encode()),
    "nested.zip": nested,
    "text.zip": node,
    "through-link.tgz": tarred(solution, member("a", kind=tarfile.SYMTYPE, link=outside), member("a/through", b"x")),
    "twice.tgz": tarred(solution, member("node.py", b"")),
    "windows.zip": zipped({"Jos?\\node.py": node}).replace(b"Jos?", b"Jos\x82"),
}
for name, contents in archives.items():
    (folder / name).write_bytes(contents)
