"""Prints the licences of everything that is linked into the binaries for the given targets."""

import importlib.util
import json
import re
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

# Not COPYING, which is the GPL that zstd offers as an alternative to the BSD licence.
LICENCE_FILE = re.compile(r"(licen[cs]e|copyright|notice|unlicense)", re.IGNORECASE)

# What zig links in, by its path in the ziglang package.
RUNTIMES = {
    "musl (Linux)": "lib/libc/musl/COPYRIGHT",
    "mingw-w64 (Windows)": "lib/libc/mingw/COPYING",
    "LLVM libunwind": "lib/libunwind/LICENSE.TXT",
    "Zig compiler runtime": "LICENSE",
}

# The message definitions follow Apache Kafka's. The rest of its NOTICE concerns other code.
KAFKA_NOTICE = """\
kafscope's message definitions follow those of Apache Kafka (Apache-2.0), whose NOTICE says:

Apache Kafka
Copyright 2024 The Apache Software Foundation.

This product includes software developed at
The Apache Software Foundation (https://www.apache.org/).
"""


def main(targets: list[str]) -> None:
    """Lists the crates, and then each distinct licence text with the names of its users."""
    flags = [f"--target={target}" for target in targets]
    tree = cargo("tree", "--edges=normal,no-proc-macro", "--prefix=none", *flags)
    linked = {tuple(line.split()[:2]) for line in tree.splitlines()}
    users: dict[str, list[str]] = defaultdict(list)
    print(KAFKA_NOTICE)
    print("kafscope contains Rust's standard library (MIT OR Apache-2.0) and the crates below.")
    print("Their licence files follow. For a crate without one, the standard text applies.\n")
    for crate in json.loads(cargo("metadata", "--format-version=1"))["packages"]:
        if crate["source"] and (crate["name"], f"v{crate['version']}") in linked:
            origin = crate["repository"] or ", ".join(crate["authors"])
            print(f"{crate['name']} {crate['version']}: {crate['license']}; {origin}")
            # Subdirectories have the licences of bundled C code.
            for path in sorted(Path(crate["manifest_path"]).parent.rglob("*")):
                if LICENCE_FILE.match(path.name) and path.is_file() and path.suffix != ".rs":
                    users[path.read_text(errors="replace").strip()].append(crate["name"])
    zig = importlib.util.find_spec("ziglang")
    if zig is None or zig.origin is None:
        sys.exit("the ziglang package is not installed")
    for name, file in RUNTIMES.items():
        users[(Path(zig.origin).parent / file).read_text().strip()].append(name)
    for text, names in users.items():
        print(f"\n{'=' * 80}\n{', '.join(dict.fromkeys(names))}\n{'=' * 80}\n\n{text}")


def cargo(*arguments: str) -> str:
    """Returns the output of a cargo command."""
    return subprocess.check_output(["cargo", *arguments, "--locked"], text=True)


if __name__ == "__main__":
    main(sys.argv[1:])
