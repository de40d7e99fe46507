"""Compares LiveKit's schema with Tandem's schema and with the table of compatibility."""
from collections import Counter
from dataclasses import dataclass, replace

from table import Table

# Each member of these needs a row, and so do the members of all types that their used members lead to.
DEEP_ROOTS = ["SIP", "SIPTransferError", "SensitiveInputError", "RoomService", "AgentDispatchService", "Egress"]
# Only the members of these messages themselves need rows.
SHALLOW_ROOTS = ["SignalRequest", "SignalResponse", "DataPacket", "WorkerMessage", "ServerMessage", "WebhookEvent"]
# Tandem writes these as JSON, without a definition in proto/.
UNDECLARED = ["WebhookEvent"]

USED = ("used", "noted")
# The type that may stand for a message or an enum where only the protobuf encoding matters.
OPAQUE_TYPES = {"message": "bytes", "enum": "int32"}


@dataclass
class Comparison:
    livekit: dict
    tandem: dict
    table: Table

    def problems(self):
        return [*self.unexplained(), *self.mismatches(), *self.wrong_rows()]

    def unexplained(self):
        for owner in self.covered():
            for member in self.livekit[owner].members.values():
                status = self.table.status(owner, member.name)
                # A refusal needs the declaration too: without it the field is skipped before any code sees it.
                needs_declaration = status in (*USED, "refused") and owner not in UNDECLARED
                if status is None:
                    yield f"{owner}.{member.name} has no row: use, refuse or list it in fields.toml"
                elif needs_declaration and not self.counterpart(owner, member):
                    yield f"{owner}.{member.name} is {status}, but proto/livekit does not declare it"

    def covered(self):
        """The types whose members need rows."""
        names = list(DEEP_ROOTS)
        # The loop also visits the names that it appends.
        for owner in names:
            for member in self.livekit[owner].members.values():
                if self.table.status(owner, member.name) in USED:
                    names += [name for name in dict.fromkeys(member.types) if name in self.livekit and name not in names]
        return names + SHALLOW_ROOTS

    def mismatches(self):
        for owner, theirs in self.livekit.items():
            ours = self.definition(owner)
            if ours is None:
                continue
            matched = set()
            for member in theirs.members.values():
                own = self.counterpart(owner, member)
                if own is None:
                    continue
                matched.add(own.name)
                if own not in self.accepted_forms(owner, member):
                    yield f"{owner} has `{own}` in proto/livekit, and `{member}` in LiveKit"
            for name in sorted(ours.members.keys() - matched):
                if self.table.status(owner, name) != "own":
                    yield f"{owner}.{name} is unknown to LiveKit: correct it, or list it as `own` in fields.toml"

    def definition(self, name):
        """Tandem's definition for a type of LiveKit, or None."""
        return self.tandem.get(name) or self.tandem.get(self.table.renamed.get(name))

    def counterpart(self, owner, member):
        """Tandem's member with the same name, or else with the same number; None if there is neither."""
        ours = self.definition(owner)
        if ours is None:
            return None
        numbered = (own for own in ours.members.values() if own.number is not None and own.number == member.number)
        return ours.members.get(member.name) or next(numbered, None)

    def accepted_forms(self, owner, member):
        renamed = self.table.renamed
        names = [member.name]
        types = [member.types, tuple(renamed.get(name, name) for name in member.types)]
        if not self.definition(owner).has_json:
            names.append(renamed.get(f"{owner}.{member.name}"))
            types += [(OPAQUE_TYPES[self.livekit[name].kind],) for name in member.types if name in self.livekit]
        return [replace(member, name=name, types=one) for name in names for one in types]

    def wrong_rows(self):
        covered = self.covered()
        for row in self.table.rows:
            if row.status in ("noted", "refused", "listed") and not row.explanation.strip():
                yield f"{row.owner} has a row without an explanation: {row.names}"
            if row.owner not in covered:
                yield f"{row.owner} has rows, but no used field leads to it: remove them"
                continue
            source = self.definition(row.owner) if row.status == "own" else self.livekit[row.owner]
            for name in row.names:
                if name not in source.members:
                    yield f"{row.owner}.{name} does not exist: remove it from fields.toml"
        counts = Counter(f"{row.owner}.{name}" for row in self.table.rows for name in row.names)
        yield from (f"{name} has {count} rows" for name, count in counts.items() if count > 1)
