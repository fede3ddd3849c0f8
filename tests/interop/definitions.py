"""Compares src/protocol/schema/messages with the JSON definitions in Kafka's jars.

Each version that the release supports is compared by its layout, so an older release passes too.
"""

import json
import re
from collections.abc import Iterator
from zipfile import ZipFile

from kafscope import Json
from paths import INPUTS, REPOSITORY
from process import SetupError
from release import Release
from renames import canonical
from report import Difference

DEFINITION_PATH = re.compile(r"(common/)?(message|metadata)/\w+\.json")
STRING_OR_COMMENT = re.compile(r'("(?:\\.|[^"\\])*")|//[^\n]*|/\*.*?\*/', re.DOTALL)
MAX_VERSION = 0x7FFF
# Drafts of KIP-932 that Kafka 3 marks as unstable. They changed later without a new version.
KAFKA_3_DRAFTS = {
    "ReadShareGroupStateSummaryResponse",
    "ShareGroupMetadataValue",
    "ShareGroupPartitionMetadataValue",
}


def load(release: Release) -> list[Json]:
    """Reads the definitions in the release's jars, except for known drafts."""
    definitions = []
    for path in sorted(release.libs.glob("kafka*.jar")):
        with ZipFile(path) as jar:
            names = sorted(filter(DEFINITION_PATH.fullmatch, jar.namelist()))
            definitions += [_parse(jar.read(name).decode()) for name in names]
    if not definitions:
        raise SetupError(f"no message definitions in {release.libs}")
    return [
        each for each in definitions if release.major >= 4 or each["name"] not in KAFKA_3_DRAFTS
    ]


def compare(expected: list[Json]) -> Iterator[Difference]:
    """Yields what to change in src/protocol/schema/messages to support these definitions."""
    files = (REPOSITORY / INPUTS["definitions"]).glob("*.json")
    carried = {canonical(file.stem): _parse(file.read_text()) for file in files}
    for theirs in expected:
        if ours := carried.get(canonical(theirs["name"])):
            yield from _compare_definition(theirs, ours)
        else:
            yield Difference(f"{theirs['name']}.json", "add this definition")


def _parse(text: str) -> Json:
    text = STRING_OR_COMMENT.sub(lambda match: match[1] or "", text)
    definition: Json = json.JSONDecoder().raw_decode(text.lstrip())[0]
    return definition


def _compare_definition(theirs: Json, ours: Json) -> Iterator[Difference]:
    file = f"{ours['name']}.json"
    if "apiKey" in theirs and theirs["apiKey"] != ours.get("apiKey"):
        yield Difference(f"{file} apiKey", f"change to {theirs['apiKey']}")
    # Before 4.0 a coordinator key's version was its record type; now every key has version 0.
    version_is_type = ours["type"] == "coordinator-key" and "apiKey" not in theirs
    valid = _versions(ours["validVersions"])
    for version in _versions(theirs["validVersions"]):
        our_version = 0 if version_is_type else version
        if our_version not in _versions(ours.get("allVersions") or ours["validVersions"]):
            yield Difference(file, f"add version {version}")
            continue
        if valid and our_version > valid[-1]:
            yield Difference(f"{file} validVersions", f"extend to {version}")
        for path, detail in _compare_layouts(_layout(theirs, version), _layout(ours, our_version)):
            yield Difference(f"{file} {path}", f"{detail} in version {version}")


def _compare_layouts(theirs: list[Json], ours: list[Json], path: str = "") -> Iterator[Difference]:
    unmatched = {canonical(field["name"]): field for field in ours}
    for field in theirs:
        name = path + field["name"]
        attributes = {key: field[key] for key in field if key not in ("name", "fields")}
        if (our_field := unmatched.pop(canonical(field["name"], path), None)) is None:
            yield Difference(name, f"add {json.dumps(attributes)}")
            continue
        for key, value in attributes.items():
            if value != our_field[key]:
                yield Difference(f"{name} {key}", f"change {our_field[key]!r} to {value!r}")
        yield from _compare_layouts(field["fields"], our_field["fields"], f"{name}.")
    # A later release may add a tagged field to an existing version.
    for field in unmatched.values():
        if field["tag"] is None:
            yield Difference(path + field["name"], "Kafka has no such field")


def _layout(definition: Json, version: int, struct: Json | None = None) -> list[Json]:
    """The fields of one version, reduced to the attributes that affect decoding and encoding."""
    common = {each["name"]: each for each in definition.get("commonStructs", [])}
    layout: list[Json] = []
    for field in (struct or definition).get("fields", []):
        if version not in _versions(field.get("versions") or field["taggedVersions"]):
            continue
        element = field["type"].removeprefix("[]")
        nested = field if "fields" in field else common.get(element)
        tagged = version in _versions(field.get("taggedVersions", "none"))
        flexible = field.get("flexibleVersions", definition["flexibleVersions"])
        layout.append(
            {
                "name": field["name"],
                "type": field["type"].replace(element, "struct") if nested else field["type"],
                "position": None if tagged else sum(each["tag"] is None for each in layout),
                "tag": int(field["tag"]) if tagged else None,
                "nullable": version in _versions(field.get("nullableVersions", "none")),
                "flexible": version in _versions(flexible),
                "default": _default(field),
                "fields": _layout(definition, version, nested) if nested else [],
            }
        )
    return layout


def _default(field: Json) -> object:
    text = str(field.get("default", ""))
    if field["type"].startswith(("int", "uint")):
        return int(text or "0", 0)
    return text.lower() == "true" if field["type"] == "bool" else text


def _versions(text: str) -> range:
    if text == "none":
        return range(0)
    low, _, high = text.replace("+", f"-{MAX_VERSION}").partition("-")
    return range(int(low), int(high or low) + 1)
