"""Adds to api.rs the Rust code that uses the whole public API of a release, and removes nothing.

Usage: generate_api.py target/doc/kafscope.json (see README.md).
"""

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Json = Any

API = Path(__file__).with_name("api.rs")
# A pin is one line, or the implementation of a trait with a line for each method.
PIN = re.compile(r"^const _.* for T \{\n(?:    .*\n)*\} \};$|^.+$", re.MULTILINE)

# Rustdoc names the module that defines a foreign item, which is often private.
PUBLIC_PATHS = [
    (r"^(core|alloc)::", "std::"),
    (r"^std::sync::poison::\w+::", "std::sync::"),
    (r"^std::(io|ops|iter|net|ffi|panic|num|str|collections|sync|time)::.*::", r"std::\1::"),
    (r"^(serde_json|uuid|bytes|bytemuck|jiff|anstyle|chrono)::.*::", r"\1::"),
    (r"^serde_core::(ser|de)::", "serde::"),
    (r"^ratatui_core::terminal::\w+::", "ratatui::"),
    (r"^ratatui_core::(\w+)::(.*::)?", r"ratatui::\1::"),
]
# The placeholder for a type that has no public path.
UNNAMEABLE = re.compile(r"(?<![\w'])_\b")
UNSTABLE_TRAITS = {"Freeze", "StructuralPartialEq", "UnsafeUnpin", "TrivialClone", "Drop"}


class Generator:
    """Prints rustdoc's items as Rust source."""

    def __init__(self, doc: Json) -> None:
        self.doc = doc
        self.exports = list(self.walk(self.item(doc["root"]), "k"))
        self.paths = {item["id"]: path for path, item in reversed(self.exports)}
        self.self_type = "Self"

    def item(self, item_id: int) -> Json:
        """Looks up an item by id."""
        return self.doc["index"][str(item_id)]

    def walk(self, module: Json, prefix: str) -> Iterator[tuple[str, Json]]:
        """Yields the path and item of everything that a module exports."""
        for item in map(self.item, module["inner"]["module"]["items"]):
            name = item["name"]
            if use := item["inner"].get("use"):
                name, item = use["name"], self.item(use["id"])
            if use and use["is_glob"]:
                yield from self.walk(item, prefix)
            elif "module" in item["inner"]:
                yield from self.walk(item, f"{prefix}::{name}")
            else:
                yield f"{prefix}::{name}", item

    def path(self, path: Json) -> str:
        """A public path for a type or trait, with its arguments."""
        name = self.paths.get(path["id"])
        if name is None:
            summary = self.doc["paths"].get(str(path["id"]))
            if summary is None or summary["crate_id"] == 0:
                return "_"  # Appears in the API, but has no public path.
            name = "::".join(summary["path"])
            for pattern, replacement in PUBLIC_PATHS:
                name = re.sub(pattern, replacement, name)
        return name + self.arguments(path["args"] or {})

    def arguments(self, args: Json) -> str:
        """Generic arguments, in angle brackets or parentheses."""
        if call := args.get("parenthesized"):
            return self.parameters(call["inputs"], call["output"])
        angle = args.get("angle_bracketed", {"args": [], "constraints": []})
        parts = [arg.get("lifetime") or self.type(arg["type"]) for arg in angle["args"]]
        for constraint in angle["constraints"]:
            bound_to = self.type(constraint["binding"]["equality"]["type"])
            parts.append(f"{constraint['name']} = {bound_to}")
        return f"<{', '.join(parts)}>" if parts else ""

    def parameters(self, inputs: list[Json], output: Json) -> str:
        """The signature of a function type."""
        return f"({', '.join(map(self.type, inputs))})" + self.returns(output)

    def returns(self, output: Json) -> str:
        """The return clause, if any."""
        return f" -> {self.type(output)}" if output else ""

    def type(self, node: Json) -> str:
        """A type in Rust syntax."""
        ((kind, value),) = node.items()
        match kind:
            case "resolved_path":
                return self.path(value)
            case "primitive" | "generic":
                return self.self_type if value == "Self" else str(value)
            case "tuple":
                return f"({''.join(self.type(element) + ',' for element in value)})"
            case "slice":
                return f"[{self.type(value)}]"
            case "array":
                return f"[{self.type(value['type'])}; {value['len']}]"
            case "borrowed_ref":
                lifetime = f"{value['lifetime']} " if value["lifetime"] else ""
                target = self.type(value["type"])
                target = f"({target})" if re.match("(impl|dyn) .*[+]", target) else target
                return f"&{lifetime}{'mut ' * value['is_mutable']}{target}"
            case "impl_trait":
                return f"impl {self.bounds(value)}"
            case "dyn_trait":
                return "dyn " + " + ".join(self.path(each["trait"]) for each in value["traits"])
            case "function_pointer":
                inputs = [each for _, each in value["sig"]["inputs"]]
                return "fn" + self.parameters(inputs, value["sig"]["output"])
        raise ValueError(f"unsupported type: {node}")

    def bounds(self, bounds: list[Json]) -> str:
        """A list of trait and lifetime bounds."""

        def bound(node: Json) -> str:
            trait = node["trait_bound"]
            return ("?" if trait["modifier"] == "maybe" else "") + self.path(trait["trait"])

        return " + ".join(
            node.get("outlives") or bound(node) for node in bounds if "use" not in node
        )

    def generics(self, *scopes: Json) -> tuple[str, str]:
        """The parameter list and the where clause of nested generic scopes."""
        lifetimes, types, clauses = [], [], []
        for scope in scopes:
            for parameter in scope["params"]:
                kind = parameter["kind"].get("type")
                if constant := parameter["kind"].get("const"):
                    types.append(f"const {parameter['name']}: {self.type(constant['type'])}")
                elif kind is None:
                    lifetimes.append(parameter["name"])
                elif not kind["is_synthetic"]:
                    types.append(f"{parameter['name']}: {self.bounds(kind['bounds'])}")
            for clause in (each["bound_predicate"] for each in scope["where_predicates"]):
                clauses.append(f"{self.type(clause['type'])}: {self.bounds(clause['bounds'])}")
        names = ", ".join(lifetimes + types)
        return f"<{names}>" if names else "", f" where {', '.join(clauses)}" if clauses else ""

    def function(self, path: str, function: Json, *outer: Json) -> str:
        """A wrapper that calls the function with its released signature."""
        generics, where = self.generics(*outer, function["generics"])
        inputs, output = function["sig"]["inputs"], function["sig"]["output"]
        parameters = ", ".join(f"a{n}: {self.type(each)}" for n, (_, each) in enumerate(inputs))
        if UNNAMEABLE.search(parameters):
            return f"const _: () = {{ fn f() {{ let _ = {path}; }} }};"
        call = f"{path}({', '.join(f'a{n}' for n in range(len(inputs)))})"
        result = self.type(output) if output else "()"
        if item := re.fullmatch(r"impl std::iter::\w*Iterator<Item = (.*)>( \+ .*)?", result):
            body = f"yields::<{item[1]}>({call})"
        else:
            body = f"std::mem::forget::<{'_' if 'impl ' in result else result}>({call})"
        const = "const " * function["header"]["is_const"]
        return f"const _: () = {{ {const}fn f{generics}({parameters}){where} {{ {body} }} }};"

    def arm(self, path: str, kind: Json, *, is_exhaustive: bool = True) -> str:
        """A match arm that names every field, exhaustively unless some are private."""
        if isinstance(kind, str):
            return f"{path} => {{}}"
        named = kind.get("plain") or kind.get("struct")
        ids = named["fields"] if named else kind["tuple"]
        fields = [self.item(each) for each in ids if each is not None]
        patterns = [f"{field['name']}: f{n}" for n, field in enumerate(fields)]
        if not is_exhaustive or None in ids or (named and named["has_stripped_fields"]):
            patterns.append("..")
        types = [self.type(field["inner"]["struct_field"]) for field in fields]
        checks = "".join(f"let _: &{each} = f{n}; " for n, each in enumerate(types))
        return f"{path} {{ {', '.join(patterns)} }} => {{ {checks}}}"

    def data_type(self, path: str, definition: Json, *, is_exhaustive: bool) -> Iterator[str]:
        """Checks for a struct or enum, its traits and its associated items."""
        if "variants" in definition:
            variants = map(self.item, definition["variants"])
            arms = [
                self.arm(f"{path}::{variant['name']}", variant["inner"]["variant"]["kind"])
                for variant in variants
            ]
            arms += [] if is_exhaustive else ["_ => {}"]
        else:
            arms = [self.arm(path, definition["kind"], is_exhaustive=is_exhaustive)]
        generics, where = self.generics(definition["generics"])
        names = [parameter["name"] for parameter in definition["generics"]["params"]]
        value = f"{path}<{', '.join(names)}>" if names else path
        body = f"match v {{ {' '.join(arms)} }}"
        yield f"const _: () = {{ fn f{generics}(v: &{value}){where} {{ {body} }} }};"
        impls = [self.item(each)["inner"]["impl"] for each in definition["impls"]]
        yield from self.trait_impls(impls)
        for impl in (each for each in impls if each["trait"] is None):
            self.self_type = self.type(impl["for"])
            for member in map(self.item, impl["items"]):
                name = f"<{self.self_type}>::{member['name']}"
                if function := member["inner"].get("function"):
                    yield self.function(name, function, impl["generics"])
                else:
                    yield self.constant(name, member["inner"]["assoc_const"])

    def constant(self, path: str, constant: Json) -> str:
        """A check of a constant's type."""
        line = f"const _: () = {{ fn f() {{ let _: {self.type(constant['type'])} = {path}; }} }};"
        return re.sub(r"'\w+", "'static", line)

    def trait_impls(self, impls: list[Json]) -> Iterator[str]:
        """Checks that a type still implements its traits."""
        traits: dict[str, list[str]] = {}
        for impl in impls:
            is_generic = any("type" in each["kind"] for each in impl["generics"]["params"])
            if not impl["trait"] or impl["is_negative"] or impl["blanket_impl"] or is_generic:
                continue
            if impl["trait"]["path"].split("::")[-1] not in UNSTABLE_TRAITS:
                self.self_type = self.type(impl["for"])
                implementor = re.sub(r"'\w+", "'static", self.self_type)
                bound = re.sub(r"'\w+", "'static", self.path(impl["trait"]))
                if "<_>" not in bound:
                    traits.setdefault(implementor, []).append(re.sub("&(?!')", "&'static ", bound))
        for implementor, bounds in traits.items():
            yield f"implements!({implementor}: {' + '.join(bounds)});"

    def trait(self, path: str, trait: Json) -> Iterator[str]:
        """Implements the trait twice: with only its required methods, and with all of them."""
        self.self_type = "Self"
        members = [self.item(each) for each in trait["items"]]
        declared, _ = self.generics(trait["generics"])
        names = ", ".join(parameter["name"] for parameter in trait["generics"]["params"])
        for with_defaults in (False, True):
            header = f"impl{declared} {path}<{names}> for T"
            yield f"const _: () = {{ #[derive(Debug)] struct T; {header} {{"
            for member in members:
                function = member["inner"]["function"]
                if with_defaults or not function["has_body"]:
                    generics, where = self.generics(function["generics"])
                    inputs = (f"{n}: {self.type(t)}" for n, t in function["sig"]["inputs"])
                    result = self.returns(function["sig"]["output"])
                    signature = f"{generics}({', '.join(inputs)}){result}{where}"
                    if not UNNAMEABLE.search(signature):
                        yield f"    fn {member['name']}{signature} {{ loop {{}} }}"
            yield "} };"

    def lines(self) -> Iterator[str]:
        """The lines of every pin."""
        for path, item in sorted(self.exports, key=lambda export: export[0]):
            ((kind, definition),) = item["inner"].items()
            if path != self.paths[item["id"]] and kind != "function":
                yield f"use {path} as _;"
            elif kind in ("struct", "enum"):
                is_exhaustive = "non_exhaustive" not in item["attrs"]
                yield from self.data_type(path, definition, is_exhaustive=is_exhaustive)
            elif kind == "function":
                yield self.function(path, definition)
            elif kind == "trait":
                yield from self.trait(path, definition)
            elif kind == "constant":
                yield self.constant(path, definition)
            else:
                yield f"use {path} as _;"


def add_pins(pinned: str, code: str) -> str:
    """Appends the pins of `code` that `pinned` lacks."""
    known = set(PIN.findall(pinned))
    pins = dict.fromkeys(PIN.findall(code))
    return pinned + "".join(f"{pin}\n" for pin in pins if pin not in known)


if __name__ == "__main__":
    generator = Generator(json.loads(Path(sys.argv[1]).read_text()))
    API.write_text(add_pins(API.read_text(), "\n".join(generator.lines())))
