"""Reads definitions of LiveKit's protocol from four sources into one form.

A schema maps the name of each message, enum and service to its definition. Names have no package, because Tandem keeps
the messages of signalling in another one.
"""
import importlib
import json
import subprocess
import tempfile
from dataclasses import dataclass, field
from importlib.resources import files
from pathlib import Path

from google.protobuf.descriptor_pb2 import FieldDescriptorProto, FileDescriptorProto, FileDescriptorSet
from grpc_tools import protoc

MODULES = ["agent", "agent_dispatch", "egress", "models", "room", "rtc", "sip", "webhook"]


@dataclass(frozen=True)
class Member:
    """A field, an enum value or a method."""

    name: str
    # None for a method.
    number: int | None = None
    # The type of a field, or the request and the response of a method.
    types: tuple[str, ...] = ()
    # "repeated", or "map from KEY to".
    label: str = ""

    def __str__(self):
        number = "" if self.number is None else f" = {self.number}"
        return " ".join(filter(None, [self.label, *self.types, self.name])) + number


@dataclass
class Definition:
    # "message", "enum" or "service".
    kind: str
    members: dict[str, Member] = field(default_factory=dict)
    # Tandem's package `livekit_rtc` is only sent as protobuf, so its fields may have any type with the same encoding.
    has_json: bool = True

    def add(self, member):
        self.members[member.name] = member


def of_protos(folder):
    """Tandem's schema, from the folder that contains livekit/*.proto."""
    return of_descriptors(compiled(folder, sorted(folder.glob("livekit/*.proto"))))


def of_go_module(folder):
    """The schema of github.com/livekit/protocol, from its folder `protobufs`."""
    return of_descriptors(compiled(folder, [folder / f"livekit_{name}.proto" for name in MODULES]))


def compiled(folder, sources):
    with tempfile.NamedTemporaryFile() as output:
        well_known = files("grpc_tools") / "_proto"
        if protoc.main(["protoc", f"-I{folder}", f"-I{well_known}", f"-o{output.name}", *map(str, sources)]) != 0:
            raise SystemExit(f"{folder} does not compile")
        return FileDescriptorSet.FromString(output.read()).file


def python_descriptors():
    """The files of the package livekit-protocol that Python imports."""
    modules = [importlib.import_module(f"livekit.protocol.{name}") for name in MODULES]
    return [FileDescriptorProto.FromString(module.DESCRIPTOR.serialized_pb) for module in modules]


def of_descriptors(descriptors):
    schema = {}
    for file in descriptors:
        types = {}
        add_types(types, "", file.message_type, file.enum_type)
        for definition in types.values():
            definition.has_json = file.package != "livekit_rtc"
        schema.update(types)
        for service in file.service:
            definition = schema[service.name] = Definition("service")
            for method in service.method:
                definition.add(Member(method.name, types=(type_name(method.input_type), type_name(method.output_type))))
    return schema


def add_types(schema, prefix, messages, enums):
    for enum in enums:
        definition = schema[prefix + enum.name] = Definition("enum")
        for value in enum.value:
            definition.add(Member(value.name, value.number))
    for message in messages:
        name = prefix + message.name
        entries = {f"{name}.{one.name}": one for one in message.nested_type if one.options.map_entry}
        definition = schema[name] = Definition("message")
        for one in message.field:
            definition.add(field_member(one, entries))
        nested = [one for one in message.nested_type if not one.options.map_entry]
        add_types(schema, f"{name}.", nested, message.enum_type)


def field_member(descriptor, map_entries):
    content = type_name(descriptor.type_name or descriptor.type)
    label = "repeated" if descriptor.label == FieldDescriptorProto.LABEL_REPEATED else ""
    if content in map_entries:
        key, value = map_entries[content].field
        content = type_name(value.type_name or value.type)
        label = map_label(key.type)
    return Member(descriptor.name, descriptor.number, (content,), label)


def of_npm(folder):
    """The schema of the package @livekit/protocol in `folder`/node_modules. The package has no services."""
    script = Path(__file__).with_name("npm_schema.mjs")
    printed = subprocess.run(["node", script, folder], check=True, stdout=subprocess.PIPE).stdout
    schema = {}
    for name, content in json.loads(printed).items():
        definition = schema[type_name(name)] = Definition(content["kind"])
        for one in content["members"]:
            types = (type_name(one["type"]),) if "type" in one else ()
            label = "repeated" if one.get("repeated") else ""
            if "key" in one:
                label = map_label(one["key"])
            definition.add(Member(one["name"], one["number"], types, label))
    return schema


def union(first, second):
    """All members of both schemas. `second` decides about a member that both have."""
    schema = {}
    for name, definition in [*first.items(), *second.items()]:
        schema.setdefault(name, Definition(definition.kind)).members.update(definition.members)
    return schema


def map_label(key_type):
    return f"map from {type_name(key_type)} to"


def type_name(reference):
    """The name for the number of a scalar type, or for the full name of a message or enum."""
    if isinstance(reference, int):
        return FieldDescriptorProto.Type.Name(reference).removeprefix("TYPE_").lower()
    return reference.lstrip(".").removeprefix("livekit.").removeprefix("livekit_rtc.")
