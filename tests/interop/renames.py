"""Names that Kafka changed between releases, from renames.json (former name to current name)."""

import json

from paths import SOURCES

_CURRENT: dict[str, str] = {
    former.lower(): current.lower()
    for former, current in json.loads((SOURCES / "renames.json").read_text()).items()
}


def canonical(name: str, path: str = "") -> str:
    """The current name in lower case, because Kafka's JSON converters change the case.

    A common name is listed with the `path` of its struct, as in `Struct.Name`.
    """
    return _CURRENT.get((path + name).lower()) or _CURRENT.get(name.lower(), name.lower())
