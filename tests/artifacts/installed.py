"""An installed binary, and the checks that it must pass on every system."""

import json
import re
import shlex
import shutil
import socket
import struct
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
TIMEOUT = 120


def expect(condition: object, failure: str) -> None:
    """Ends the run unless `condition` holds."""
    if not condition:
        raise SystemExit(f"FAILED: {failure}")


@dataclass
class Installed:
    """A way to run kafscope, in a directory that has a copy of the samples."""

    name: str
    command: list[str | Path]
    directory: Path
    environment: dict[str, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        """Copies the samples."""
        shutil.copytree(CHECKOUT / "samples", self.directory / "samples")

    @contextmanager
    def start(self, *arguments: str) -> Iterator[subprocess.Popen[bytes]]:
        """Runs the binary with pipes, and kills it if it outlives the block."""
        pipe, command = subprocess.PIPE, [*self.command, *arguments]
        with subprocess.Popen(
            command, cwd=self.directory, env=self.environment, stdin=pipe, stdout=pipe, stderr=pipe
        ) as process:
            try:
                yield process
            finally:
                process.kill()

    def run(self, *arguments: str, stdin: bytes = b"") -> tuple[int, str, str]:
        """Returns the exit status, standard output and standard error."""
        with self.start(*arguments) as process:
            out, err = process.communicate(stdin, TIMEOUT)
        return process.returncode, out.decode(), err.decode()

    def output(self, *arguments: str, stdin: bytes = b"") -> str:
        """Returns the standard output of a command that must succeed."""
        status, out, err = self.run(*arguments, stdin=stdin)
        expect(status == 0, f"{self.name}: {arguments} has status {status}: {err}")
        return out

    def check_readme(self) -> None:
        """Runs the transcripts of the README, in which `...` stands for any lines."""
        readme = (CHECKOUT / "README.md").read_text()
        examples = re.findall(r"^\$ kafscope (.*)\n((?:.+\n)*?)```", readme, re.M)
        expect(0 < len(examples) == readme.count("\n$ "), "cannot read the README's examples")
        for line, wanted in examples:
            warns = line.startswith("check ") and not wanted.startswith("note ")
            status, out, err = self.run(*shlex.split(line))
            pattern = ".*".join(map(re.escape, re.split(r"(?m)^\.\.\.\n", wanted)))
            is_same = status == int(warns) and re.fullmatch(pattern, out + err, re.S)
            expect(is_same, f"{self.name}: `{line}` has status {status} and prints\n{out}{err}")
        print(f"{self.name}: {len(examples)} examples of the README")

    def check_proxy(self, host: str) -> None:
        """Sends a Heartbeat to a mock broker under the name `host`. Then the client resets."""
        request = struct.pack(">ihhih h1sih1s", 20, 12, 0, 7, -1, 1, b"g", 1, 1, b"m")
        response = struct.pack(">iih", 6, 7, 27)
        socket.setdefaulttimeout(20)
        with socket.create_server(("127.0.0.1", 0)) as server:
            options = f"--proxy {host}:{server.getsockname()[1]} --listen 127.0.0.1:0 --duration 8"
            with self.start("list", "--json", *options.split()) as proxy:
                notice = proxy.stderr.readline().decode() if proxy.stderr else ""
                ports = re.findall(r"127\.0\.0\.1:(\d+)", notice)
                expect(ports, f"{self.name}: the proxy did not start: {notice}")
                client = socket.create_connection(("127.0.0.1", int(ports[0])))
                with client, server.accept()[0] as broker:
                    client.sendall(request)
                    expect(broker.recv(100) == request, f"{self.name}: the request differs")
                    broker.sendall(response)
                    expect(client.recv(100) == response, f"{self.name}: the response differs")
                    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                    client.close()
                    expect(is_closed(broker), f"{self.name}: the broker's connection stays open")
                out, _ = proxy.communicate(timeout=TIMEOUT)
        expect(json.loads(out)["api"] == "Heartbeat", f"{self.name}: the proxy lists {out!r}")
        print(f"{self.name}: the proxy to {host}")


def is_closed(connection: socket.socket) -> bool:
    """Whether the peer closes well before the proxy ends. Wine sends a FIN for a RST."""
    connection.settimeout(3)
    try:
        return not connection.recv(1)
    except OSError as error:
        return isinstance(error, ConnectionResetError)
