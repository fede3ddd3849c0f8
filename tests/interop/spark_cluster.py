"""A disposable Spark standalone cluster on loopback, with two executors per application."""

import json
import re
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

from cluster import HOST
from process import SetupError, service

EXECUTORS = 2
APPLICATION_TIMEOUT_S = 600
JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
SETTINGS = {
    "spark.cores.max": EXECUTORS,
    "spark.executor.cores": 1,
    "spark.executor.memory": "512m",
    "spark.driver.memory": "512m",
    "spark.driver.host": HOST,
    "spark.ui.enabled": "false",
    # Otherwise the executor that starts first can take every task.
    "spark.scheduler.minRegisteredResourcesRatio": 1,
    "spark.scheduler.maxRegisteredResourcesWaitingTime": "300s",
    "spark.eventLog.enabled": "true",
    "spark.eventLog.compress": "false",
    "spark.eventLog.rolling.enabled": "false",
}


class Application(NamedTuple):
    """A finished run of spark-submit."""

    status: int
    # Standard output and standard error.
    output: str
    # The executor of each successful task, from Spark's event log.
    executors: list[str]


@dataclass(frozen=True)
class Spark:
    """A running cluster."""

    programs: Path
    directory: Path
    env: dict[str, str]
    url: str

    def submit(self, name: str, *arguments: str | Path) -> Application:
        """Runs spark-submit to its end, and leaves its output in NAME.log."""
        events, log = self.directory / f"{name}-events", self.directory / f"{name}.log"
        events.mkdir()
        settings = {**SETTINGS, "spark.eventLog.dir": events.as_uri()}
        options = [word for key, value in settings.items() for word in ("--conf", f"{key}={value}")]
        submit = self.programs / "spark-submit"
        command = [submit, "--master", self.url, *options, *arguments]
        with service(command, log, signal.SIGTERM, self.env) as driver:
            status = driver.process.wait(APPLICATION_TIMEOUT_S)
        lines = [line for file in events.glob("[!.]*") for line in file.read_text().splitlines()]
        if not lines:
            raise SetupError(f"the application did not start; see {log}")
        executors = [
            event["Task Info"]["Executor ID"]
            for event in map(json.loads, lines)
            if event.get("Task End Reason") == {"Reason": "Success"}
        ]
        return Application(status, log.read_text(), executors)


@contextmanager
def running(programs: Path, directory: Path) -> Iterator[Spark]:
    """Starts a master and a worker on free ports. `programs` is where pip installed PySpark's."""
    env = {
        "JAVA_TOOL_OPTIONS": JVM_OPTIONS,
        "PYSPARK_DRIVER_PYTHON": str(programs / "python"),
        "PYSPARK_PYTHON": str(programs / "python"),
        "SPARK_DAEMON_MEMORY": "256m",
        "SPARK_HOME": str(next(programs.parent.glob("lib/*/site-packages/pyspark"))),
        "SPARK_LOCAL_DIRS": str(directory / "scratch"),
        "SPARK_LOCAL_HOSTNAME": HOST,
        "SPARK_LOCAL_IP": HOST,
        "SPARK_MASTER_OPTS": "-Dspark.master.rest.enabled=false",
        "SPARK_WORKER_DIR": str(directory / "worker"),
    }
    launcher = programs / "spark-class"
    listen = ["--host", HOST, "--port", "0", "--webui-port", "0"]
    command: list[str | Path] = [launcher, "org.apache.spark.deploy.master.Master", *listen]
    with service(command, directory / "master.log", signal.SIGTERM, env) as master:
        master.wait_for("New state: ALIVE")
        url = re.findall(r"spark://[\d.]+:\d+", master.log.read_text())[0]
        resources = ["--cores", str(EXECUTORS), "--memory", "2g"]
        command = [launcher, "org.apache.spark.deploy.worker.Worker", *listen, *resources, url]
        with service(command, directory / "worker.log", signal.SIGTERM, env) as worker:
            worker.wait_for("Successfully registered with master")
            yield Spark(programs, directory, env, url)
