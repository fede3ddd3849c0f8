"""A disposable Apicurio Registry on loopback, which keeps its schemas in memory."""

import re
import signal
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager

from cluster import HOST
from paths import WORK
from process import run, service
from release import JVM_OPTIONS

VERSION = "2.3.1.Final"
NAME = f"apicurio-registry-app-{VERSION}"
DIRECTORY = WORK / "apicurio"
SETTINGS = {
    "quarkus.http.host": HOST,
    "quarkus.http.port": 0,
    "quarkus.oidc.tenant-enabled": "false",
}


@contextmanager
def running() -> Iterator[str]:
    """Starts the registry on a free port and yields the URL of its Confluent-compatible API."""
    _install()
    settings = [f"-D{name}={value}" for name, value in SETTINGS.items()]
    command = [
        "java",
        *JVM_OPTIONS,
        *settings,
        "-jar",
        str(DIRECTORY / NAME / f"{NAME}-runner.jar"),
    ]
    with service(command, DIRECTORY / "registry.log", signal.SIGKILL) as registry:
        registry.wait_for("Installed features")
        address = re.findall(r"Listening on: (\S+)", registry.log.read_text())[0]
        yield f"{address}/apis/ccompat/v6"


def _install() -> None:
    if (DIRECTORY / NAME).exists():
        return
    DIRECTORY.mkdir(parents=True, exist_ok=True)
    artifact = f"-Dartifact=io.apicurio:apicurio-registry-app:{VERSION}:tar.gz:all"
    run(["mvn", "-q", "-B", artifact, "-DoutputDirectory=.", "dependency:copy"], cwd=DIRECTORY)
    with tarfile.open(DIRECTORY / f"{NAME}-all.tar.gz") as archive:
        archive.extractall(DIRECTORY / "partial", filter="data")
    (DIRECTORY / "partial").rename(DIRECTORY / NAME)
