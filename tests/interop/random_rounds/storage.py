"""The files of recorded rounds. Each round has a capture and a ledger, both named by its seed."""

import gzip
import json
import subprocess
from dataclasses import dataclass
from pathlib import Path

from kafscope import Json

ZSTD = ("zstd", "-q", "-15")


@dataclass(frozen=True)
class Round:
    """The files of one round."""

    seed: int
    capture: Path
    ledger: Path

    def read_capture(self) -> bytes:
        """The uncompressed pcap file."""
        return _read(self.capture)

    def read_ledger(self) -> Json:
        """The ledger as it was saved."""
        ledger: Json = json.loads(_read(self.ledger))
        return ledger

    def save(self, pcap: Path, ledger: Json) -> None:
        """Replaces both files. The ledger comes last, so an interrupted round is not listed."""
        self.ledger.parent.mkdir(parents=True, exist_ok=True)
        self.ledger.unlink(missing_ok=True)
        _write(self.capture, pcap.read_bytes())
        _write(self.ledger, json.dumps(ledger).encode())


@dataclass(frozen=True)
class Kind:
    """A kind of round. The name is also that of its option and its directory."""

    name: str
    package: str  # Has the recorder and the judge.
    ledger_suffix: str

    def round(self, directory: Path, seed: int) -> Round:
        """The files that a seed has in a directory."""
        return Round(
            seed, directory / f"{seed}.pcap.zst", directory / f"{seed}{self.ledger_suffix}"
        )

    def rounds(self, directory: Path) -> list[Round]:
        """The rounds in a directory, or in its subdirectory for this kind, ordered by seed.

        A directory that is not named after a kind holds healthy or faulty rounds.
        """
        is_named = any(kind.name == directory.name for kind in KINDS)
        if (directory / self.name).is_dir():
            directory /= self.name
        elif self.name != (directory.name if is_named else self.package):
            return []
        stems = (path.name.removesuffix(self.ledger_suffix) for path in directory.iterdir())
        seeds = sorted(int(stem) for stem in stems if stem.isdecimal())
        return [self.round(directory, seed) for seed in seeds]


HEALTHY = Kind("healthy", "healthy", ".ledger.json.zst")
FAULTY = Kind("faulty", "faulty", ".json.gz")
DOUBLE = Kind("double", "faulty", ".json.gz")
MAINTAINED = Kind("maintenance", "faulty", ".json.gz")
KINDS = (HEALTHY, FAULTY, DOUBLE, MAINTAINED)


def _read(path: Path) -> bytes:
    if path.suffix == ".gz":
        return gzip.decompress(path.read_bytes())
    return subprocess.check_output([*ZSTD, "-dc", "--", path])


def _write(path: Path, content: bytes) -> None:
    if path.suffix == ".gz":
        path.write_bytes(gzip.compress(content, mtime=0))
    else:
        path.write_bytes(subprocess.check_output(ZSTD, input=content))
