"""Exports the captures of many hosts to one Parquet dataset, with one Spark task per host.

kafscope writes the Parquet files itself, so no row passes through Python or the JVM. A host's
partition is one file that is replaced by a rename, so reruns and task retries add no duplicates.

Prints one JSON line per host. Exits with 1 if a capture is damaged and with 2 if a host failed.
"""

import argparse
import json
import re
import subprocess
import sys
import tempfile
from dataclasses import asdict, dataclass, field
from pathlib import Path

from pyspark.sql import SparkSession

# The kafscope command for each table, and its option that names the output file.
COMMANDS = {"exchanges": ("export", "--output"), "records": ("records", "--parquet")}
EXIT_STATUS = {"complete": 0, "partial": 1, "failed": 2}
# Exit status 1 of kafscope means no rows, or findings of `check`.
SUCCESS = (0, 1)
DATA_FILE = "data.parquet"
# Parquet readers skip names that start with an underscore.
REPORT_FILE = "_report.json"


class ExportError(Exception):
    """A host's partition must stay as it is."""


@dataclass
class Report:
    """The outcome for one host. Captures are named relative to the directory of all hosts."""

    source: str
    status: str = "failed"
    error: str | None = None
    intact: list[str] = field(default_factory=list)
    damaged: dict[str, str] = field(default_factory=dict)
    unreadable: dict[str, str] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Job:
    """The settings that every task receives."""

    kafscope: str
    table: str
    captures: Path
    dataset: Path
    options: list[str]

    def export_host(self, source: str) -> Report:
        """Replaces a host's partition. Reports failure, as raising would cancel other hosts."""
        report = Report(source)
        try:
            with tempfile.TemporaryDirectory(prefix="_staging-", dir=self.dataset) as staging:
                self._export(report, Path(staging, DATA_FILE))
                self._publish(report, Path(staging))
        except (ExportError, OSError, json.JSONDecodeError) as error:
            report.status, report.error = "failed", str(error)
        return report

    def _export(self, report: Report, output: Path) -> None:
        """Reads the host's captures together, because connections span rotated files."""
        for capture in _files(self.captures / report.source):
            self._inspect(report, capture)
        command, output_option = COMMANDS[self.table]
        while True:
            names = sorted([*report.intact, *report.damaged])
            if not names:
                raise ExportError("no readable captures")
            paths = [self.captures / name for name in names]
            done = self._run(command, *paths, output_option, output, *self.options)
            if done.returncode in SUCCESS:
                break
            # A text dump, such as that of tcpdump -X, can be read alone but not with other files.
            dumps = [n for n in names if f"{self.captures / n} is not a packet" in done.stderr]
            if not dumps:
                raise ExportError(_failure(done))
            report.intact = [name for name in report.intact if name != dumps[0]]
            report.damaged.pop(dumps[0], None)
            report.unreadable[dumps[0]] = _failure(done)
        report.notes = done.stderr.splitlines()
        report.status = "partial" if report.damaged or report.unreadable else "complete"

    def _inspect(self, report: Report, capture: Path) -> None:
        """Classifies one file, which the export cannot do.

        An unreadable file fails the export of all. A damaged one is read as far as possible, with
        status 0 and a note that may be merged with others.
        """
        name = str(capture.relative_to(self.captures))
        # No broker uses port 1, so this reads every packet but decodes no messages.
        done = self._run("check", capture, "--json", "--port=1")
        if done.returncode not in SUCCESS:
            report.unreadable[name] = _failure(done)
            return
        damage = [
            finding["message"]
            for finding in map(json.loads, filter(None, done.stdout.split("\n")))
            if finding.get("subject", "").startswith(str(capture)) and finding["severity"] != "note"
        ]
        # Skipped members of an archive are not findings.
        damage += [note for note in done.stderr.splitlines() if "skipped" in note]
        if damage:
            report.damaged[name] = "; ".join(damage)
        else:
            report.intact.append(name)

    def _run(self, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [self.kafscope, *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            check=False,
        )

    def _publish(self, report: Report, staging: Path) -> None:
        """Moves the output into place, unless a capture has deteriorated since the last run."""
        escaped = re.sub(r"[^\w.\-\x80-\U0010ffff]", lambda m: f"%{ord(m[0]):02X}", report.source)
        partition = self.dataset / f"source={escaped}"
        if (partition / REPORT_FILE).exists():
            earlier = json.loads((partition / REPORT_FILE).read_text())
            worse = {*earlier["intact"]} & {*report.damaged, *report.unreadable}
            worse |= {*earlier["damaged"]} & {*report.unreadable}
            if worse:
                raise ExportError(
                    f"an earlier run read more of {', '.join(sorted(worse))}; "
                    f"restore the captures, or delete {partition} to accept the loss"
                )
        (staging / REPORT_FILE).write_text(json.dumps(asdict(report)) + "\n")
        partition.mkdir(exist_ok=True)
        for name in (DATA_FILE, REPORT_FILE):
            (staging / name).replace(partition / name)


def _files(path: Path) -> list[Path]:
    if not path.is_dir():
        return [path]
    return [file for entry in _entries(path) for file in _files(entry)]


def _entries(directory: Path) -> list[Path]:
    """Omits hidden names, which rsync gives to the files that it is still copying."""
    return sorted(entry for entry in directory.iterdir() if not entry.name.startswith("."))


def _failure(done: subprocess.CompletedProcess[str]) -> str:
    return done.stderr.strip() or f"kafscope exited with status {done.returncode}"


def main() -> int:
    """Runs one task per host and returns the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--kafscope", default="kafscope", help="the binary on the executors [default: from PATH]"
    )
    parser.add_argument("table", choices=COMMANDS)
    parser.add_argument("captures", type=Path, help="holds one directory or file per host")
    parser.add_argument("output", type=Path, help="receives TABLE/source=HOST/data.parquet")
    parser.add_argument("options", nargs=argparse.REMAINDER, help="passed on to kafscope")
    arguments = parser.parse_args()
    captures, dataset = arguments.captures.resolve(), arguments.output.resolve() / arguments.table
    if dataset.is_relative_to(captures):
        parser.error(f"the output must be outside {captures}")
    try:
        sources = [entry.name for entry in _entries(captures)]
        if not sources:
            parser.error(f"{captures} is empty")
        dataset.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        parser.error(str(error))

    job = Job(arguments.kafscope, arguments.table, captures, dataset, arguments.options)
    with SparkSession.builder.appName(f"kafscope {job.table}").getOrCreate() as spark:
        hosts = spark.sparkContext.parallelize(sources, numSlices=len(sources))
        reports: list[Report] = hosts.map(job.export_host).collect()
    for report in reports:
        print(json.dumps(asdict(report)))
    return max(EXIT_STATUS[report.status] for report in reports)


if __name__ == "__main__":
    sys.exit(main())
