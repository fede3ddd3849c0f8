"""Installs the artifacts in the given directory outside the checkout, and runs them."""

import os
import shutil
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

import under_wine
from installed import CHECKOUT, Installed, expect

CAPTURE_COMMANDS = [
    "list --json",
    "show --filter true --json --tree",
    "records --json",
    "stats --json",
    "check --json",
]


def main(artifacts: Path, work: Path) -> None:
    """Runs every check."""

    def only(pattern: str) -> Path:
        found = list(artifacts.glob(pattern))
        expect(len(found) == 1, f"{pattern} matches {len(found)} artifacts")
        return found[0]

    def unpack(target: str) -> Path:
        shutil.unpack_archive(only(f"*-{target}.*"), work / target)
        return next((work / target).glob("*/LICENSE")).parent

    run("sha256sum", "--check", "--quiet", "SHA256SUMS", cwd=artifacts)
    binary = unpack("x86_64-unknown-linux-musl") / "kafscope"
    linux = Installed("x86-64 Linux", [binary], work / "native")
    linux.check_readme()
    check_empty_root(binary, work / "root")

    # An empty environment has no PATH, so nothing below can use Rust.
    for architecture, debian, emulator in [
        ("x86_64", "amd64", []),
        ("aarch64", "arm64", [shutil.which("qemu-aarch64") or "qemu-aarch64"]),
    ]:
        root = work / debian
        root.mkdir()
        options = [f"--root={root}", f"--log={root}/log", "--force-not-root,architecture,bad-path"]
        run("dpkg", *options, "--install", only(f"*_{debian}.deb"))
        expect((root / "usr/share/man/man1/kafscope.1.gz").exists(), "the .deb has no manual page")
        for name in ["changelog.Debian.gz", "NEWS.gz"]:
            expect((root / "usr/share/doc/kafscope" / name).exists(), f"the .deb has no {name}")
        Installed(f"{debian} .deb", [*emulator, root / "usr/bin/kafscope"], root).check_readme()

        root, wheel = work / architecture, only(f"*linux*_{architecture}.whl")
        if emulator:
            options = ["--no-deps", f"--platform=manylinux2014_{architecture}", f"--target={root}"]
            run(sys.executable, "-m", "pip", "install", "--no-index", *options, wheel)
        else:
            pipx = {"HOME": str(root), "PIPX_BIN_DIR": str(root / "bin"), "PATH": os.defpath}
            run(sys.executable, "-m", "pipx", "install", "--quiet", wheel, env=pipx)
        Installed(f"{architecture} wheel", [*emulator, root / "bin/kafscope"], root).check_readme()

    binary = unpack("aarch64-unknown-linux-musl") / "kafscope"
    arm = Installed("aarch64 Linux under QEMU", [*emulator, binary], work / "qemu")
    arm.check_readme()
    arm.check_proxy("localhost")
    compare_json(arm, linux)

    binary = unpack("x86_64-pc-windows-gnu") / "kafscope.exe"
    check_wheel_has(binary, only("*-win_amd64.whl"))
    with under_wine.wine(binary, work / "windows") as windows:
        windows.check_readme()
        windows.check_proxy("localhost")
        compare_json(windows, linux)
        under_wine.check_files(windows, linux)
        under_wine.check_ending(windows)
        under_wine.check_live_capture(windows, linux)
        under_wine.check_tui(windows)

    check_wheel_has(unpack("aarch64-apple-darwin") / "kafscope", only("*-macosx_*_arm64.whl"))
    print("macOS: not run")


def check_empty_root(binary: Path, root: Path) -> None:
    """Runs the binary in a root without libraries, /tmp, /proc or /dev."""
    unshare = [shutil.which("unshare") or "unshare", *(["--map-root-user"] if os.geteuid() else [])]
    alone = Installed("empty root", [*unshare, f"--root={root}", "/kafscope"], root)
    shutil.copy(binary, root)
    alone.check_readme()
    (root / "etc").mkdir()
    (root / "etc/hosts").write_text("127.0.0.1 broker.test\n")
    alone.check_proxy("broker.test")


def compare_json(other: Installed, linux: Installed) -> None:
    """Compares the JSON and the exit status for every sample."""
    lines = []
    for sample in sorted((CHECKOUT / "samples").glob("*.*")):
        if ".pcap" in sample.name:
            lines += [f"{command} samples/{sample.name}" for command in CAPTURE_COMMANDS]
        elif sample.suffix != ".md":
            lines.append(f"decode --json --tree samples/{sample.name}")
    n_bytes = 0
    for line in lines:
        ours, theirs = other.run(*line.split()), linux.run(*line.split())
        expect("decode" in line or theirs[0] in (0, 1), f"`{line}` fails: {theirs[2]}")
        results = [f"status {it[0]} and {len(it[1])} characters" for it in (ours, theirs)]
        failure = f"{other.name}: `{line}` gives {results[0]}, but Linux {results[1]}: {ours[2]}"
        expect(ours[:2] == theirs[:2], failure)
        n_bytes += len(ours[1])
    print(f"{other.name}: {n_bytes} bytes of JSON from {len(lines)} commands, as on x86-64 Linux")


def check_wheel_has(binary: Path, wheel: Path) -> None:
    """Checks a wheel that cannot be installed here against the archive."""
    with zipfile.ZipFile(wheel) as archive:
        scripts = [archive.read(name) for name in archive.namelist() if "/scripts/" in name]
    expect(scripts == [binary.read_bytes()], f"{wheel.name} does not hold the archive's binary")


def run(*command: str | Path, cwd: Path | None = None, env: dict[str, str] | None = None) -> None:
    """Runs an installer, which must succeed."""
    result = subprocess.run(command, cwd=cwd, env=env, capture_output=True, text=True, check=False)
    expect(result.returncode == 0, f"{command}:\n{result.stdout}{result.stderr}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        main(Path(sys.argv[1]).resolve(), Path(directory))
