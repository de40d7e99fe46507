"""Reads fields.toml. As a program, prints docs/reference/compatibility.md."""
import tomllib
from dataclasses import dataclass
from pathlib import Path

import versions

SECTIONS = {
    "sip": "SIP",
    "rooms": "RoomService",
    "dispatch": "AgentDispatchService",
    "egress": "Egress",
    "signalling": "Signalling and data channels",
    "workers": "Agent workers",
    "webhooks": "Webhooks",
}
STATUSES = {"used": "used", "noted": "used", "refused": "refused", "listed": "no effect", "own": "Tandem's own"}

INTRODUCTION = """\
# Compatibility with LiveKit's protocol

<!-- Generated from tests/compatibility/fields.toml and the tests' lock files by `tests/compatibility/run --write`. -->

Search this page for a field, an enum value or a method to see what Tandem does with it.

| Status | Meaning |
|---|---|
| used | Tandem acts on it in requests, or sets it in responses |
| refused | The request fails, and the error names the field and a remedy |
| no effect | Tandem accepts it in requests and does not act on it, or never sends it. The row gives the reason |
| Tandem's own | LiveKit does not have it |

A message that is only found in refused fields, or in fields without effect, has no rows. Signalling, agent workers and
webhooks are listed by their kinds of messages. Unknown fields are skipped, and so are unknown names of enum values in JSON.

These parts of LiveKit are not supported: the services `Ingress` and `Connector`, the services of LiveKit Cloud, and the HTTP
endpoints of agents (`/agents/…`), whose workers connect by WebTransport. Requests to them get 404.

A test compares this page and `proto/livekit` with LiveKit's Go module and its packages for Python and Node.js, in the versions that
`tests/setup` names. It fails for each field that has no row.

## Tested versions of SDKs and frameworks

Tandem's tests run these releases, unmodified, against real nodes.
"""


@dataclass
class Row:
    section: str
    # The message, enum or service.
    owner: str
    names: list[str]
    # A key of STATUSES.
    status: str
    explanation: str = ""


@dataclass
class Table:
    rows: list[Row]
    # Tandem's names for types of LiveKit, and for fields as `Message.field`.
    renamed: dict[str, str]

    def status(self, owner, name):
        """None if the member has no row."""
        return next((row.status for row in self.rows if row.owner == owner and name in row.names), None)


def read():
    content = tomllib.loads(Path(__file__).with_name("fields.toml").read_text())
    renamed = content.pop("renamed")
    rows = []
    for section, owners in content.items():
        for owner, statuses in owners.items():
            for status, value in statuses.items():
                explained = value if isinstance(value, dict) else {value: ""}
                rows += [Row(section, owner, names.split(), status, text) for names, text in explained.items()]
    return Table(rows, renamed)


def markdown(table):
    lines = [INTRODUCTION, versions.markdown()]
    for section in dict.fromkeys(row.section for row in table.rows):
        lines += [f"## {SECTIONS[section]}", "", "| In | Names | Status | Explanation |", "|---|---|---|---|"]
        for row in table.rows:
            if row.section == section:
                names = ", ".join(f"`{name}`" for name in row.names)
                lines.append(f"| {row.owner} | {names} | {STATUSES[row.status]} | {row.explanation} |")
        lines.append("")
    return "\n".join(lines)


if __name__ == "__main__":
    print(markdown(read()), end="")
