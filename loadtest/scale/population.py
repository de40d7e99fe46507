"""Fills a node with a catalog and call records, for the benchmarks that compare a small node with a large one."""
from typing import Any

from call_rows import fill_sqlite, first_row
from kit.node import Node
from kit.sip import Phone
from width_requests import CALLER, NUMBER

SMALL_RULES = 10
SMALL_RECORDS = 100
MAX_RATIO = 3
TIMEOUT_SECONDS = 300
OBJECTS_PER_CHANGE = 1000
# For each this many rules, the catalog has one trunk of each direction, one account and one rule with a menu.
RULES_PER_TRUNK = 10


def catalog(rules: int) -> list[dict[str, Any]]:
    objects: list[dict[str, Any]] = [{"inbound_trunk": {"name": "carrier", "allowed_addresses": ["127.0.0.0/8"]}}]
    for index in range(rules):
        rule: dict[str, Any] = {"name": f"r{index}", "numbers": [f"+1444{index:07}"], "rule": {"dispatch_rule_individual": {"room_prefix": "call"}}}
        if index % RULES_PER_TRUNK == RULES_PER_TRUNK - 1:
            serial = index // RULES_PER_TRUNK
            number = f"+1333{serial:07}"
            objects += [
                {"inbound_trunk": {"name": f"in{serial}", "numbers": [number], "allowed_addresses": ["127.0.0.0/8"]}},
                {"outbound_trunk": {"name": f"out{serial}", "numbers": [number], "address": "127.0.0.1:9", "health_interval": "0s"}},
                {"account": {"user": f"user{serial}", "password": f"a long password {serial}"}},
            ]
            rule["attributes"] = {"tandem.menu.prompt": "Press 1.", "tandem.menu.key.1": f"rule:r{index - 1}"}
        objects.append({"dispatch_rule": rule})
    return objects


def populate(node: Node, rules: int, records: int) -> dict[str, Any]:
    """Returns the row of the one real call, of which the other records are copies."""
    objects = catalog(rules)
    for first in range(0, len(objects), OBJECTS_PER_CHANGE):
        node.api("Admin/Apply", {"draft": {"objects": objects[first:first + OBJECTS_PER_CHANGE]}}, TIMEOUT_SECONDS)
    with Phone(CALLER, node.sip_address) as phone:
        assert phone.try_call(NUMBER) == 200
    row: dict[str, Any] = first_row(node)
    fill_sqlite(node, row, records)
    return row
