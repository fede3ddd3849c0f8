"""Locations of the sources and of everything that is downloaded, built or recorded."""

from pathlib import Path

SOURCES = Path(__file__).resolve().parent
REPOSITORY = SOURCES.parent.parent
WORK = REPOSITORY / "target" / "interop"
