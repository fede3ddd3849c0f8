"""Tests the Spark job on a loopback cluster against kafscope on one machine."""

import gzip
import json
import logging
import shutil
import sys
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

import spark_cluster
import standalone
from clients import virtual_environment
from framing import FILE_HEADER, PACKET_HEADER
from kafscope import Json, Kafscope
from paths import INPUTS, REPOSITORY, SOURCES, WORK
from process import run
from report import Difference, report
from spark_cluster import EXECUTORS, Spark

log = logging.getLogger(__name__)

JOB = REPOSITORY / INPUTS["spark_job"]
RECORDINGS = REPOSITORY / INPUTS["recordings"]
DIRECTORY = WORK / "fleet"
CAPTURES, OUTPUT = DIRECTORY / "captures", DIRECTORY / "output"
GARBAGE = bytes(range(256))
# Needs escaping in the name of a partition.
ODD_NAME = "rack=2 [::1] 100%é"


@dataclass(frozen=True)
class Host:
    """What the job must report about a host."""

    status: str
    damaged: tuple[str, ...] = ()
    unreadable: tuple[str, ...] = ()


def test(kafscope: Kafscope) -> bool:
    """Runs the job on new, changed and unchanged captures."""
    log.info("installing PySpark")
    programs = virtual_environment("venv-spark", SOURCES / "spark" / "requirements.txt")
    shutil.rmtree(DIRECTORY, ignore_errors=True)
    hosts = _write_captures()
    log.info("starting the cluster")
    with spark_cluster.running(programs, DIRECTORY) as spark:
        fleet = Fleet(kafscope, spark)
        rows = {table: fleet.single_machine(table, hosts) for table in ("exchanges", "records")}
        passed = fleet.check("exchanges", "exchanges", hosts, rows["exchanges"])
        passed &= fleet.check("records", "records", hosts, rows["records"])

        # One host gains a capture. Three lose data, and must keep their earlier rows.
        _write("rotated/later.pcap", _recording("3.9.2/go"))
        _write("healthy/go.pcap", _recording("4.4.0/go")[:-1])
        _write(f"{ODD_NAME}/go.pcap", GARBAGE)
        _write("overwritten/go.pcap", b"")
        rows["exchanges"] |= fleet.single_machine("exchanges", {"rotated": hosts["rotated"]})
        hosts["healthy"] = Host("failed", damaged=("go.pcap",))
        hosts[ODD_NAME] = hosts["overwritten"] = Host("failed", unreadable=("go.pcap",))
        passed &= fleet.check("rerun", "exchanges", hosts, rows["exchanges"])

        failed = {name: replace(host, status="failed") for name, host in hosts.items()}
        # Only an export rejects the text dump, and this one stops at its filter.
        failed["mixed"] = replace(failed["mixed"], unreadable=("kafka.pcap2", "kafka.pcap3"))
        passed &= fleet.check("failed-rerun", "exchanges", failed, rows["exchanges"], "--filter=(")

        copies = DIRECTORY / "copies"
        script = SOURCES / "spark" / "spark_copy.py"
        if spark.submit("copy", "--master", "local[1]", script, OUTPUT, copies).status != 0:
            return report("Spark reads the datasets", [Difference("failed", "see copy.log")])
        for table, expected in rows.items():
            differences = _compare_rows(expected, fleet.read(copies / table / "*.parquet"))
            passed &= report(f"Spark reads the {table}", differences)
    return passed


def _write_captures() -> dict[str, Host]:
    go, librdkafka = _recording("4.4.0/go"), _recording("4.4.0/librdkafka")
    _write("healthy/go.pcap", go)
    _write("healthy/.partial-copy", GARBAGE)
    _write(f"{ODD_NAME}/go.pcap", go)
    _write("single.pcap.zst", (REPOSITORY / INPUTS["sample_capture"]).read_bytes())
    _write("idle/idle.pcap", go[: FILE_HEADER.size])
    middle = FILE_HEADER.size
    while middle < len(librdkafka) // 2:
        middle += PACKET_HEADER.size + PACKET_HEADER.unpack_from(librdkafka, middle)[0]
    _write("rotated/kafka.pcap", librdkafka[:middle])
    _write("rotated/kafka.pcap1", librdkafka[: FILE_HEADER.size] + librdkafka[middle:])
    _write("mixed/kafka.pcap", go)
    _write("mixed/kafka.pcap1", librdkafka[: middle + 20])
    _write("mixed/kafka.pcap2", GARBAGE)
    _write("mixed/kafka.pcap3", b"")
    _write("mixed/tcpdump.txt", (REPOSITORY / INPUTS["sample_dump"]).read_bytes())
    _write("overwritten/go.pcap", go[:4000] + b"\xff" * 1000 + go[5000:])
    _write("overwritten/librdkafka.pcap.gz", gzip.compress(librdkafka))
    # kafscope merges the notes on three or more files into one.
    for number, name in enumerate(["4.4.0/go", "4.4.0/librdkafka", "3.9.2/go"]):
        _write(f"truncated/{number}.pcap", _recording(name)[:-1])
    _write("corrupt/kafka.pcap", GARBAGE)
    return {
        **dict.fromkeys(
            ["healthy", ODD_NAME, "single.pcap.zst", "idle", "rotated"], Host("complete")
        ),
        "mixed": Host("partial", ("kafka.pcap1",), ("kafka.pcap2", "kafka.pcap3", "tcpdump.txt")),
        "overwritten": Host("partial", damaged=("go.pcap",)),
        "truncated": Host("partial", damaged=("0.pcap", "1.pcap", "2.pcap")),
        "corrupt": Host("failed", unreadable=("kafka.pcap",)),
    }


def _recording(name: str) -> bytes:
    return gzip.decompress((RECORDINGS / f"{name}.pcap.gz").read_bytes())


def _write(name: str, content: bytes) -> None:
    (CAPTURES / name).parent.mkdir(parents=True, exist_ok=True)
    (CAPTURES / name).write_bytes(content)


@dataclass(frozen=True)
class Fleet:
    """Runs kafscope with and without the cluster."""

    kafscope: Kafscope
    spark: Spark

    def single_machine(self, table: str, hosts: Mapping[str, Host]) -> dict[str, list[Json]]:
        """Each host's rows from kafscope alone, which skips the other files in a directory."""
        output, rows = DIRECTORY / "single-machine.parquet", {}
        command, option = ("export", "-o") if table == "exchanges" else ("records", "--parquet")
        for name, host in hosts.items():
            if host.status != "failed":
                # Only the idle host may have no rows.
                arguments: list[str | Path] = [command, CAPTURES / name, option, output]
                run([self.kafscope.binary, *arguments], statuses=[1 if name == "idle" else 0])
                rows[name] = self.read(output)
                output.unlink()
        return rows

    def read(self, pattern: Path) -> list[Json]:
        """The rows of Parquet files according to DuckDB."""
        script = SOURCES / "spark" / "duckdb_rows.py"
        lines = run([self.spark.programs / "python", script, pattern]).split("\n")
        return [json.loads(line) for line in lines if line]

    def check(
        self,
        name: str,
        table: str,
        hosts: Mapping[str, Host],
        rows: Mapping[str, list[Json]],
        *options: str,
    ) -> bool:
        """Runs the job, and compares its tasks, reports, exit status and dataset."""
        binary = self.kafscope.binary
        job = ["--files", str(binary), str(JOB), f"--kafscope=./{binary.name}"]
        done = self.spark.submit(name, *job, table, CAPTURES, OUTPUT, *options)
        lines = [line for line in done.output.splitlines() if line.startswith('{"source"')]
        reported = {line["source"]: _host(line) for line in map(json.loads, lines)}
        facts = [
            ("exit status", 2, done.status),
            ("tasks", len(hosts), len(done.executors)),
            ("executors that ran tasks", EXECUTORS, len(set(done.executors))),
            ("staging directories", [], list((OUTPUT / table).glob("_*"))),
            *((f"report on {h}", hosts.get(h), reported.get(h)) for h in {*hosts, *reported}),
        ]
        differences = [
            Difference(subject, f"expected {expected}, found {found}")
            for subject, expected, found in facts
            if expected != found
        ]
        differences += _compare_rows(rows, self.read(OUTPUT / table / "source=*" / "*.parquet"))
        n_rows = sum(map(len, rows.values()))
        return report(f"{name}: {n_rows} rows, {len(hosts)} hosts", differences)


def _host(line: Json) -> Host:
    damaged, unreadable = (
        tuple(sorted(Path(name).name for name in line[member]))
        for member in ("damaged", "unreadable")
    )
    return Host(line["status"], damaged, unreadable)


def _compare_rows(expected: Mapping[str, list[Json]], actual: list[Json]) -> Iterator[Difference]:
    counts = Counter(json.dumps(row, sort_keys=True) for row in actual)
    for source, rows in expected.items():
        counts.subtract(json.dumps({**row, "source": source}, sort_keys=True) for row in rows)
    for row, count in counts.items():
        if count:
            kind = "surplus" if count > 0 else "missing"
            yield Difference(f"{kind} row of {json.loads(row).get('source')}", row)


if __name__ == "__main__":
    sys.exit(standalone.main(__doc__, test))
