"""Rebuilds the members and epochs of a group from the lines that its coordinator logged."""

import re
from dataclasses import dataclass, field
from typing import NamedTuple

from process import SetupError

MEMBER = r"[Mm]ember (\S+) (?:with instance id \S+ )?"
CLASSIC_JOIN = r"Pending dynamic member with id (\S+) joins|new member id (\S+) for this member"
CLASSIC_REJOIN = r"reason: (?:Leader|Updating metadata for (?:static )?member) (\S+)"
EVICTION = "fenced from the group|has failed, removing it|who haven't (joined|sent)"


class Cause(NamedTuple):
    """A change to a group: "joined", "left", "rejoined" or "metadata"."""

    kind: str
    member: str | None


@dataclass
class Epoch:
    """A generation of a classic group, or an epoch of another group."""

    members: set[str]
    causes: list[Cause]  # Every change since the previous one, since several often come at once.
    is_assigned: bool = False  # Some member was given this epoch.
    waited: float = 0.0  # How long the coordinator waited for the members of a generation.


@dataclass
class Group:
    """The history of one group, according to the lines that it has read."""

    is_classic: bool
    epochs: dict[int, Epoch] = field(default_factory=dict)
    left: set[str] = field(default_factory=set)
    evictions: list[str] = field(default_factory=list)
    _members: set[str] = field(default_factory=set)
    _causes: list[Cause] = field(default_factory=list)
    _prepared_at: float = 0.0

    def read(self, time: float, line: str) -> None:
        """Applies the next line that names this group."""
        if self.is_classic:
            self._read_classic(time, line)
        else:
            self._read_heartbeats(line)
        if re.search(EVICTION, line):
            self.evictions.append(line)

    def causes_of(self, number: int) -> list[Cause]:
        """Unlike a generation, an epoch also carries out those that no member was given."""
        causes = list(self.epochs[number].causes)
        if self.is_classic:
            return causes
        for earlier in sorted((each for each in self.epochs if each < number), reverse=True):
            if self.epochs[earlier].is_assigned:
                break
            causes += self.epochs[earlier].causes
        return causes

    def _read_classic(self, time: float, line: str) -> None:
        if found := re.search(CLASSIC_JOIN, line):
            self._join(found[1] or found[2])
        elif found := re.search(r"[Mm]ember (\S+) .*has left group", line):
            self._leave(found[1])
        elif "Preparing to rebalance" in line:
            self._prepared_at = time
            if found := re.search(CLASSIC_REJOIN, line):
                self._causes.append(Cause("rejoined", found[1]))
        elif found := re.search(r"Stabilized group \S+ generation (\d+) with (\d+) members", line):
            if not self.evictions and int(found[2]) != len(self._members):
                raise SetupError(f"the broker's log was misread at: {line}")
            self.epochs[int(found[1])] = Epoch(
                set(self._members), self._causes, is_assigned=True, waited=time - self._prepared_at
            )
            self._causes = []

    def _read_heartbeats(self, line: str) -> None:
        if found := re.search(f"{MEMBER}joins the", line):
            self._join(found[1])
        elif found := re.search(r"new member (\S+) to replace the existing member (\S+)\.", line):
            # A static member returns, which causes no epoch.
            self._members.discard(found[2])
            self._members.add(found[1])
        elif found := re.search(f"{MEMBER}temporarily left the", line):
            self.left.add(found[1])
        elif found := re.search(f"{MEMBER}left the", line):
            self._leave(found[1])
        elif found := re.search(r"Bumped group epoch to (\d+)", line):
            causes = self._causes or [Cause("metadata", None)]
            self.epochs[int(found[1])] = Epoch(set(self._members), causes)
            self._causes = []
        elif found := re.search(r"new assignment state: epoch=(\d+)", line):
            unlogged = Epoch(set(self._members), list(self._causes))
            self.epochs.setdefault(int(found[1]), unlogged).is_assigned = True

    def _join(self, member: str) -> None:
        self._members.add(member)
        self._causes.append(Cause("joined", member))

    def _leave(self, member: str) -> None:
        self._members.discard(member)
        self.left.add(member)
        self._causes.append(Cause("left", member))
