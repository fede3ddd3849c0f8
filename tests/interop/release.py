"""The jars of one Apache Kafka release, and our Java programs compiled against them."""

import os
from dataclasses import dataclass
from pathlib import Path

from paths import SOURCES, WORK
from process import Command, run

JAVA = SOURCES / "java"
# Short-lived JVMs start faster without the optimising compiler and parallel collectors.
JVM_OPTIONS = ("-Xmx400m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")


@dataclass(frozen=True)
class Release:
    """A Kafka version as Maven names it, such as 4.4.0."""

    version: str
    jvm_options: tuple[str, ...] = JVM_OPTIONS

    @property
    def major(self) -> int:
        """The first component of the version."""
        return int(self.version.partition(".")[0])

    @property
    def directory(self) -> Path:
        """Holds the release's jars, classes, logs and recordings."""
        return WORK / self.version

    @property
    def libs(self) -> Path:
        """Holds Kafka's jars and their dependencies."""
        return self.directory / "libs"

    def install(self) -> None:
        """Downloads the jars unless they are present, and compiles the Java programs."""
        if not self.libs.exists():
            partial = self.libs.with_suffix(".partial")
            options = [f"-Dkafka.version={self.version}", f"-DoutputDirectory={partial}"]
            options.append(f"-DmarkersDirectory={self.directory / 'markers'}")
            run(["mvn", "-q", "-B", *options, "dependency:copy-dependencies"], cwd=JAVA)
            partial.rename(self.libs)
        self.compile(JAVA)

    def compile(self, directory: Path) -> None:
        """Compiles the Java programs in a directory, so that `java` can run them."""
        javac = ["javac", "-proc:none", *(f"-J{option}" for option in JVM_OPTIONS)]
        classes = self.directory / "classes"
        run([*javac, "-cp", self.libs / "*", "-d", classes, *directory.glob("*.java")])

    def java(self, main_class: str, *arguments: str | Path) -> Command:
        """The command that runs one of Kafka's classes or one of ours."""
        classpath = os.pathsep.join(map(str, [JAVA, self.directory / "classes", self.libs / "*"]))
        return ["java", *self.jvm_options, "-cp", classpath, main_class, *arguments]
