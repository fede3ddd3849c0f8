"""Moments and waits. A moment is a Unix time in seconds, as in captures and ledgers."""

import time
from collections.abc import Callable
from datetime import datetime


def unix_time(text: str) -> float:
    """Converts a time in kafscope's JSON."""
    return datetime.fromisoformat(text).timestamp()


def sleep_until(moment: float) -> None:
    """Returns at once if the moment has passed."""
    time.sleep(max(0, moment - time.time()))


def wait_until(what: str, condition: Callable[[], bool], timeout_s: float = 120) -> None:
    """Polls the condition, and raises `TimeoutError` if it does not come true in time."""
    deadline = time.monotonic() + timeout_s
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {timeout_s} s for {what}")
        time.sleep(0.1)
