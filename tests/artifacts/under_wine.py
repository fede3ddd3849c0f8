"""Checks what the Windows binary does differently, under Wine."""

import json
import os
import shlex
import shutil
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from installed import CHECKOUT, TIMEOUT, Installed, expect

MINGW = "x86_64-w64-mingw32-gcc"


@contextmanager
def wine(binary: Path, directory: Path) -> Iterator[Installed]:
    """Runs `binary` in a new Wine prefix, with `directory` as the root of drive D."""
    prefix = directory.with_name("prefix")
    environment = {
        "PATH": os.defpath,
        "HOME": str(prefix),
        "LC_ALL": "C.UTF-8",
        "WINEPREFIX": str(prefix),
        "WINEDEBUG": "-all",
        # Otherwise Wine offers to download Mono and Gecko.
        "WINEDLLOVERRIDES": "mscoree,mshtml=",
    }
    installed = Installed("Windows under Wine", ["wine", binary], directory, environment)
    prefix.mkdir()
    # A server that is started on demand would hold the pipes of the first command open.
    subprocess.run(["wineserver", "--persistent"], env=environment, check=True)
    try:
        subprocess.run(["wineboot", "-i"], env=environment, check=True, stderr=subprocess.DEVNULL)
        (prefix / "dosdevices/d:").symlink_to(directory)
        # Rust's standard library needs this library, which Wine 8 lacks.
        library = prefix / "drive_c/windows/system32/bcryptprimitives.dll"
        if not library.exists():
            exports = Path(__file__).with_name("bcryptprimitives.def")
            subprocess.run([MINGW, "-shared", "-o", library, exports], check=True)
        yield installed
    finally:
        # Ends the processes of this prefix only.
        subprocess.run(["wineserver", "--kill"], env=environment, check=False)
        subprocess.run(["wineserver", "--wait"], env=environment, check=False)


def check_files(windows: Installed, linux: Installed) -> None:
    """Wildcards, drive letters, pipes and exports."""
    for on_windows, on_linux in [
        (r"list samples\*.PCAP", "list samples/*.pcap"),
        (r"decode D:\samples\wrong*", "decode samples/wrong-size.txt"),
    ]:
        ours, theirs = windows.run(*on_windows.split()), linux.run(*on_linux.split())
        expect(ours[1] and ours[:2] == theirs[:2], f"`{on_windows}` gives {ours}")

    schemas = windows.directory / "schemas"
    (schemas / "shop").mkdir(parents=True)
    (schemas / "shop/id.proto").write_text('syntax = "proto3"; message Id { int32 number = 1; }')
    (schemas / "order.proto").write_text(
        'syntax = "proto3"; import "shop/id.proto"; message Other {} message Order { Id id = 1; }'
    )
    for schema in [r"D:\schemas\order.proto:Order", "D:schemas/order.proto:Order"]:
        options = ["--as", "RecordValue", "--value-schema", schema]
        tree = windows.output("decode", *options, stdin=b"0a 02 08 2a")
        expect("number" in tree and "42" in tree, f"{schema} gives\n{tree}")

    capture = (CHECKOUT / "samples/cluster.pcap.zst").read_bytes()
    piped = [it.output("stats", "-", "--json", stdin=capture) for it in (windows, linux)]
    expect(piped[0] == piped[1], "a pipe is read differently")

    for name in ["out.csv", "out.html", "out.parquet", "out.pcapng"]:
        for system in (windows, windows, linux):
            system.output("export", "samples/topics.pcap", "--force", "-o", name)
        files = [(it.directory / name).read_bytes() for it in (windows, linux)]
        expect(files[0] == files[1], f"{name} differs")
    windows.output("export", "samples/topics.pcap", "--format", "csv", "-o", "NUL")
    status, _, err = windows.run("export", "samples/topics.pcap", "-o", r"D:\SAMPLES\TOPICS.pcap")
    expect(status == 2 and "same file" in err, f"an input was not protected: {err}")
    print(f"{windows.name}: wildcards, drive letters, a pipe and exports")


def check_ending(windows: Installed) -> None:
    """Ctrl-C ends live input in good order, and so does a reader that closes the pipe."""
    with windows.start("list", "samples/topics.pcap", "--follow") as process:
        first_line = process.stdout.readline() if process.stdout else b""
        process.send_signal(signal.SIGINT)
        expect(first_line and process.wait(TIMEOUT) == 0, "Ctrl-C did not end `list --follow`")
    with windows.start("show", "samples/cluster.pcap.zst", "--filter", "true") as process:
        if process.stdout:
            process.stdout.close()
        expect(process.wait(TIMEOUT) == 0, "a closed pipe is an error")
    print(f"{windows.name}: Ctrl-C and a closed pipe")


def check_live_capture(windows: Installed, linux: Installed) -> None:
    """A stand-in for dumpcap is found in Wireshark's directory, read, and ended."""
    wireshark = Path(windows.environment["WINEPREFIX"], "drive_c/Program Files/Wireshark")
    wireshark.mkdir()
    target, build = "x86_64-pc-windows-gnu", windows.directory / "build"
    command = ["cargo", "build", "-q", "--locked", f"--target={target}", f"--target-dir={build}"]
    subprocess.run(command, cwd=Path(__file__).with_name("dumpcap"), check=True)
    shutil.copy(build / target / "debug/dumpcap.exe", wireshark)
    rows = windows.output("list", "-i", "samples/topics.pcap", "--duration", "3", "-w", "live.pcap")
    n_rows = linux.output("list", "samples/topics.pcap").count("\n")
    expect(rows.count("\n") == n_rows, f"live capture lists\n{rows}")
    written = (windows.directory / "live.pcap").read_bytes()
    expect(written == (CHECKOUT / "samples/topics.pcap").read_bytes(), "live.pcap differs")
    print(f"{windows.name}: live capture with a stand-in for dumpcap")


def check_tui(windows: Installed) -> None:
    """Opens a capture in the TUI, filters it, pastes a dump and quits."""
    user = next(Path(windows.environment["WINEPREFIX"]).glob("drive_c/users/*/AppData/Roaming"))
    (user / "kafscope").mkdir()
    (user / "kafscope/config.toml").write_text('[keys]\nbottom = "M"\n')

    def tmux(*arguments: str | Path) -> str:
        command = ["tmux", "-u", "-f", os.devnull, "-S", windows.directory / "tmux", *arguments]
        return subprocess.check_output(
            command, cwd=windows.directory, env=windows.environment, text=True, timeout=TIMEOUT
        )

    def wait_for(*texts: str) -> None:
        is_shown = wait_until(lambda: all(it in tmux("capture-pane", "-p") for it in texts))
        expect(is_shown, f"the TUI does not show {texts}:\n{tmux('capture-pane', '-p')}")

    command = shlex.join([*map(str, windows.command), r"samples\cluster.pcap.zst"])
    tmux("new-session", "-d", "-x", "120", "-y", "40", f"{command}; echo status $?; sleep 60")
    try:
        wait_for(" cluster.pcap.zst: exchange 1 of 74", "0000  00 00 00 2f 00 12 00 05")
        tmux("send-keys", "M")
        wait_for("exchange 74 of 74")
        tmux("send-keys", "f")
        tmux("send-keys", "n == 5", "Enter")
        wait_for("1 of 1 (74 total)")
        tmux("load-buffer", "samples/delete-topics-request.hex")
        tmux("paste-buffer", "-p")
        wait_for("DeleteTopicsRequest", '"kafscope-1"', "0000  00 00 00 33 00 14 00 06")
        tmux("send-keys", "g", "j", "j", "y", "Enter")
        wait_for("nothing was copied")
        tmux("send-keys", ":quit", "Enter")
        wait_for("status 0")
    finally:
        tmux("kill-server")
    history = json.loads((user.parent / "Local/kafscope/history.json").read_text())
    expect("n == 5" in json.dumps(history), f"the history is {history}")
    print(f"{windows.name}: the TUI with a capture, its files and a paste")


def wait_until(is_done: Callable[[], bool]) -> bool:
    """Polls for up to 30 seconds."""
    deadline = time.monotonic() + 30
    while not is_done():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)
    return True
