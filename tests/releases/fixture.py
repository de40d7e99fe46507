"""Writes the fixture of a release: a node's configuration, its data directory, a backup, and the answers of its API.

The fixtures of earlier releases contain the numbers and passwords below, so these must not change.
"""
import json
import shutil
import subprocess
import sys
import time

from kit import rtp
from kit.api import ApiKey
from kit.node import Node, binary
from kit.resources import work_folder
from kit.sip import FixedStatusPhone, FollowingPhone, Phone, TalkingPhone
from kit.wait import until

CONFIG, DATA, BACKUP, ANSWERS = "node.toml", "data.tar.xz", "tandem.backup", "answers.json"
NUMBER = "+15105550100"
MENU_NUMBER = "+15105550102"
CALLEE_NUMBER = "+15105550193"
TRUNK_USER, TRUNK_PASSWORD = "carrier", "password of the trunk"
ACCOUNT_USER, ACCOUNT_PASSWORD = "anna", "password of the account"
# As in node.toml. Nothing listens there while a fixture is written.
WEBHOOK_ADDRESS = "127.0.0.1", 8000
# The file in the data directory by which a drain outlasts a restart.
KEPT_DRAIN = "drained"
UNDELIVERED = {"filter": {"state": "failed"}}
WITH_NOTICE = {"which": "ended", "reason": "prompt-failed"}
AUDIO_PACKETS = 25
# Makes an object so large that its changes are stored as deltas.
LONG_TEXT = " ".join(f"word{index}" for index in range(200))
# From this length on, the delta of a project's numbers is computed in another way.
LONG_LIST_LEN = 1000
# Fields of answers that depend on the time of the request, or on the node's folder. A registration lasts a day at most.
VOLATILE = {
    "Admin/Export": {"revision"},
    "Admin/GetCallFeed": {"cursor"},
    "Admin/ListCalls": {"listed_at"},
    "Admin/ListHistory": {"revision"},
    "Admin/ListKeys": {"last_used_at"},
    "Admin/ListSIPPresence": {"state", "registered", "contacts"},
    "Egress/ListEgress": {"download_url", "location"},
}
# Sentences for people, which a release may improve.
PROSE = {"cause", "remedy", "text", "detail", "msg"}


class ReleaseNode(Node):
    """The only voter of a cluster, with the configuration in the folder `source`."""

    def __init__(self, folder, source):
        super().__init__(folder, ip="127.0.0.1")
        self.storage = folder / "data"
        self.config_file = shutil.copy(source / CONFIG, folder)

    def configure(self):
        """Leaves the release's file as it is."""

    def arguments(self):
        return [*super().arguments(), "--init", "--bind", self.ip]

    def await_ready(self):
        """Ends a drain that the release has kept, after checking that it still holds."""
        if (self.storage / KEPT_DRAIN).exists():
            until("the node starts drained", lambda: "drain" in self.get("/readyz").text)
            assert self.status()["is_drain_kept"]
            self.insist("Admin/Undrain", dict)
        super().await_ready()


def ask(node, method, request, key=None, headers=None, status=200):
    """Returns the answer to a request that must get this status. `key` is the name and the secret of another key than the operator's."""
    answer = node.ask(method, request, key=key and ApiKey(*key), headers=headers)
    assert answer.status == status, f"{method}: {answer}"
    return answer.json()


def call(node, password=TRUNK_PASSWORD, status=200, before_hang_up=lambda: None):
    """Calls over the trunk with a password, and talks briefly if the call is answered."""
    with Phone(TRUNK_USER, node.sip_address) as phone, rtp.udp_socket() as udp:
        stream = rtp.Stream(udp)
        phone.sdp = stream.sdp
        dialog = phone.dialog_to(NUMBER)
        response = dialog.authorized("INVITE", {}, password, status=407).final()
        assert response.status == status, response
        if status == 200:
            for _ in range(AUDIO_PACKETS):
                stream.send(TalkingPhone.TONE, response.media_address())
                time.sleep(rtp.PACKET_SECONDS)
            before_hang_up()
            dialog.hang_up()


def register(node):
    with Phone(ACCOUNT_USER, node.sip_address) as phone:
        phone.dialog_to(ACCOUNT_USER).authorized("REGISTER", {}, ACCOUNT_PASSWORD).ends_with(200)


def undelivered_webhooks(node):
    return node.api("Admin/ListWebhookEvents", UNDELIVERED)["events"]


def await_guards(node):
    until("the guards end", lambda: all(guard["state"] != "running" for guard in node.api("Admin/ListGuards", {})["guards"]))


def add_unchanged_request(node, idempotency_key):
    """Sends an update that changes nothing, and then a real one. Returns the first with its headers, whose repeat must not undo the second."""
    trunk = node.write()
    first, second = ({"sip_trunk_id": trunk, "update": {"metadata": text}} for text in ("first", "second"))
    headers = {"Idempotency-Key": idempotency_key}
    node.api("SIP/UpdateSIPInboundTrunk", first)
    revision = node.revision()
    ask(node, "SIP/UpdateSIPInboundTrunk", first, headers=headers)
    assert node.revision() == revision
    node.api("SIP/UpdateSIPInboundTrunk", second)
    return first, headers


def add_compacted_history(node):
    """Leaves a base with a large trunk, a large and a closed project, a guard, and deltas on top of it. Returns the oldest revision."""
    numbers = [f"+1510556{index:04}" for index in range(10)]
    trunk = {"name": "large", "numbers": numbers, "metadata": LONG_TEXT, "auth_username": TRUNK_USER, "auth_password": TRUNK_PASSWORD}
    large = node.api("SIP/CreateSIPInboundTrunk", {"trunk": trunk})["sip_trunk_id"]
    reserved = [f"+1510557{index:04}" for index in range(LONG_LIST_LEN)]
    node.api("Admin/CreateProject", {"settings": {"name": "large", "numbers": {"values": reserved}}})
    project = node.api("Admin/CreateProject", {"settings": {"name": "former customer"}})["project"]["id"]
    node.api("Admin/UpdateProject", {"id": project, "settings": {"state": "closed"}})
    # A compaction forgets the guards that have ended before its revision. This one runs in the base, and has ended in the snapshot.
    guarded = node.try_write(headers={"Tandem-Guard": "10m"})["sip_trunk_id"]
    oldest = str(node.revision())
    node.api("SIP/DeleteSIPTrunk", {"sip_trunk_id": guarded})
    await_guards(node)
    node.api("Admin/CompactHistory", {"before": oldest})
    until("the node takes a snapshot", lambda: any((node.storage / "log/snapshot").iterdir()), 120)
    for update in {"metadata": f"{LONG_TEXT} more"}, {"numbers": {"add": ["+15105569999"], "remove": [numbers[4]]}}:
        node.api("SIP/UpdateSIPInboundTrunk", {"sip_trunk_id": large, "update": update})
    node.api("Admin/UpdateProjectNumbers", {"project": "large", "add": ["+1510558*"]})
    return oldest


def add_call_flow(node, outbound):
    """Creates rules that lead to each other and one that dials out, and returns a policy test of the menu."""
    def rule(name, attributes, **fields):
        return {"dispatch_rule": {"name": name, "attributes": attributes, "rule": {"dispatch_rule_individual": {"room_prefix": "call"}}, **fields}}

    def trunk_ids(**trunk):
        return [node.api("SIP/CreateSIPInboundTrunk", {"trunk": trunk})["sip_trunk_id"]]

    menu = {
        "tandem.hours.open": "Mo-Fr 09:00-17:00; Dec 25 off",
        "tandem.hours.time_zone": "Europe/Berlin",
        "tandem.hours.closed": "rule:assistant",
        # The fixture's call must reach the menu at any time of day.
        "tandem.hours.override": "open",
        "tandem.menu.prompt": "http://%s:%d/menu.wav?token=sealed" % WEBHOOK_ADDRESS,
        "tandem.menu.timeout": "1s",
        "tandem.menu.key.1": "rule:team",
        "tandem.menu.key.2": "rule:goodbye",
        "tandem.menu.otherwise": "rule:goodbye",
    }
    target = {"tandem.target_only": "true"}
    ringing = {"tandem.ring.accounts": ACCOUNT_USER, "tandem.ring.fallback": "rule:assistant", "tandem.headers.pass": "User-to-User"}
    waiting = {"tandem.wait.timeout": "10s", "tandem.wait.fallback": "rule:goodbye", "tandem.info.types": "text/plain"}
    node.apply([
        rule("goodbye", target | {"tandem.voice.twiml": "<Response><Hangup/></Response>"}),
        rule("assistant", target | waiting, room_config={"agents": [{"agent_name": "assistant"}]}),
        rule("team", target | ringing),
        rule("menu", menu, trunk_ids=trunk_ids(name="menu", numbers=[MENU_NUMBER], info_types="none", early_media=False)),
        rule("second number", {"tandem.route.forward": "rule:menu"}, trunk_ids=[node.write()]),
        rule("dial-out", {"tandem.route.forward": "number:dialled", "tandem.route.trunk": outbound},
             trunk_ids=trunk_ids(name="pbx", allowed_addresses=["192.0.2.4"])),
    ])
    caller = {"to": MENU_NUMBER, "at": "2027-03-01T10:00:00+01:00", "keys": "2"}
    return {"name": "key 2 ends the call", "call": caller, "expect": {"target": "rule:goodbye"}}


def add_lists_and_split(node):
    """Creates two trunks with the same number, and rules with each form of a list's entry. Returns policy tests of their meanings."""
    number = "+15105550103"
    main, spare = (
        node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": name, "numbers": [number], "allowed_addresses": [address]}})["sip_trunk_id"]
        for name, address in (("main", "192.0.2.5"), ("spare", "192.0.2.6"))
    )

    def rule(name, trunk_ids, **fields):
        return {"dispatch_rule": {"name": name, "trunk_ids": trunk_ids, "rule": {"dispatch_rule_direct": {"room_name": name}}, **fields}}

    def test(name, expect, caller="+15105550192", source="192.0.2.5", **call):
        return {"name": name, "call": {"from": caller, "to": number, "source": source, **call}, "expect": expect}

    node.apply([
        rule("listed", [main], inbound_numbers=["+4930*", "+4940123400..+4940123449", "anonymous"]),
        rule("emptied", [main], inbound_numbers=["none"], priority=9),
        rule("split", [main, spare], attributes={"tandem.route.forward": "rule:assistant=1,assistant=0@eu,goodbye=1@eu"}),
    ])
    return [
        test("a prefix matches", {"rule": "listed"}, "+4930123456"),
        test("a range matches", {"rule": "listed"}, "+4940123425"),
        test("a withheld number matches", {"rule": "listed"}, private=True),
        test("the source chooses the trunk", {"trunk": "spare"}, source="192.0.2.6"),
        test("a region has its own shares", {"rule": "split", "target": "rule:goodbye"}, region="eu"),
    ]


def add_objects(node):
    """Creates objects of every kind, changes one, and deletes one."""
    credentials = {"numbers": [NUMBER], "auth_username": TRUNK_USER, "auth_password": TRUNK_PASSWORD}
    inbound = node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": "in", **credentials}})["sip_trunk_id"]
    outbound = node.api("SIP/CreateSIPOutboundTrunk", {"trunk": {"name": "out", "address": "192.0.2.1", **credentials}})["sip_trunk_id"]
    node.apply([
        {"dispatch_rule": {"name": "recorded", "trunk_ids": [inbound], "attributes": {"sip.recording": "true"},
                           "rule": {"dispatch_rule_individual": {"room_prefix": "call"}}}},
        {"dispatch_rule": {"name": "conference", "trunk_ids": [node.write()], "priority": 2, "room_config": {"agents": [{"agent_name": "notes"}]},
                           "rule": {"dispatch_rule_direct": {"room_name": "conference", "pin": "4711"}}}},
        {"inbound_trunk": {"name": "over TLS", "numbers": ["+15105550101"], "tls_name": "sip.example.com"}},
        {"outbound_trunk": {"name": "fixed", "address": "192.0.2.3", "numbers": [NUMBER], "source_ip": "192.0.2.100", "info_types": "text/plain"}},
        {"outbound_trunk": {"name": "resting", "address": "192.0.2.7", "numbers": [NUMBER], "paused": True}},
        {"route_set": {"name": "carriers", "routes": [{"prefix": "+49", "targets": [{"trunk_id": outbound}]}]}},
        {"country_route": {"country": "DE", "regions": ["eu"]}},
        {"webhook": {"url": "https://example.com/calls?token=sealed", "events": ["call-transferred"]}},
    ])
    account = node.api("Admin/CreateSIPAccount", {"account": {"user": ACCOUNT_USER, "password": ACCOUNT_PASSWORD, "number": "201"}})
    node.api("Admin/SetMessageWaiting", {"sip_account_id": account["sip_account_id"], "messages": {"new": 2, "old": 1}})
    # The guard counts the calls that follow.
    ask(node, "SIP/UpdateSIPInboundTrunk", {"sip_trunk_id": inbound, "update": {"metadata": "changed"}}, headers={"Tandem-Guard": "10s"})
    node.api("SIP/DeleteSIPTrunk", {"sip_trunk_id": node.write()})
    test = {"name": "the carrier gets in", "call": {"to": NUMBER, "authenticated": True}, "expect": {"trunk": "in"}}
    node.api("Admin/RequirePolicyTests", {"tests": [test, add_call_flow(node, outbound), *add_lists_and_split(node)]})
    node.api("Admin/CreateJoinToken", {"role": "gateway"})


def add_keys(node):
    """Creates API keys and a project, and returns the keys that stay valid."""
    editor = node.api("Admin/CreateKey", {"role": "editor", "limits": {"calls_per_day": 100}})
    node.api("Admin/RevokeKey", {"id": node.api("Admin/CreateKey", {"role": "viewer"})["key"]["id"]})
    limits = {"object_megabytes": 2, "log_megabytes_per_day": 3, "rule_work": 4000, "webhook_megabytes": 5, "metadata_megabytes": 6,
              "concurrent_recordings": 7, "recording_megabytes": 800, "transcription_minutes_per_day": 9, "speech_characters_per_day": 10_000}
    settings = {"name": "customer", "own_trunks": "operator-carriers", "carriers": {"values": ["carriers", "over TLS"]}, "limits": limits,
                "transcription": "forbidden", "speech_server": "forbidden"}
    project = node.api("Admin/CreateProject", {"settings": settings})
    project_key = project["project"]["first_key"], project["secret"]
    trunk = {"name": "of the customer", "numbers": ["+15105550199"], "allowed_addresses": ["192.0.2.2"]}
    ask(node, "SIP/CreateSIPInboundTrunk", {"trunk": trunk}, project_key)
    ask(node, "SIP/CreateSIPOutboundTrunk", {"trunk": {"address": "sip.example.com", "numbers": trunk["numbers"]}}, project_key)
    rule = {"name": "of the operator", "numbers": ["+15105550194"], "rule": {"dispatch_rule_direct": {"room_name": "desk"}}}
    numbers = {"project": "customer", "add": rule["numbers"]}
    node.api("Admin/Apply", {"draft": {"objects": [{"dispatch_rule": rule, "in_project": "customer"}], "project_numbers": [numbers]}})
    return [(editor["key"]["id"], editor["secret"]), project_key]


def add_key_for_all_projects(node):
    viewer = node.api("Admin/CreateKey", {"role": "viewer", "all_projects": True})
    return viewer["key"]["id"], viewer["secret"]


def add_callee(node):
    """Calls a phone into the room of the live call, over a route set whose first trunk fails. The recording gets its voice."""
    (caller,) = node.calls("live")
    with FixedStatusPhone("503 Service Unavailable") as failing, FollowingPhone("callee", node.sip_address) as callee:
        trunks = [{"name": name, "address": phone.address, "numbers": [NUMBER]} for name, phone in (("failing", failing), ("working", callee))]
        ids = [node.api("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"] for trunk in trunks]
        targets = [{"trunk_id": trunk, "priority": priority} for priority, trunk in enumerate(ids)]
        route_set = node.api("Admin/CreateRouteSet", {"route_set": {"name": "failover", "routes": [{"targets": targets}]}})["id"]
        request = {"sip_trunk_id": route_set, "sip_call_to": CALLEE_NUMBER, "room_name": caller["room_name"], "wait_until_answered": True}
        node.api("SIP/CreateSIPParticipant", request)
        until("the recording has the callee's voice", lambda: node.api("Egress/ListEgress", {"phone_number": CALLEE_NUMBER})["items"])
        callee.dialog.hang_up()


def call_failing_application(node, callers):
    """Leaves records with a caller's name, a diversion, and the timeline and status callback of an application that cannot be reached."""
    server = "http://%s:%d" % WEBHOOK_ADDRESS
    status = {"tandem.voice.status_url": f"{server}/status?token=sealed#rc=0", "tandem.voice.status_method": "GET"}
    number = node.add_route({"tandem.voice.url": f"{server}/voice", **status})["name"]
    for caller in callers:
        with Phone(caller, node.sip_address) as phone:
            shown = f'"Anna" <sip:{caller};verstat=TN-Validation-Passed@example.com;user=phone>'
            dialog = phone.call(number, shown, Diversion="<sip:+15105550196@example.com>")
            if dialog.final().status == 200:
                dialog.gets("BYE")


def call_menu(node):
    """Leaves a record with a path, and with a notice that is not its reason."""
    with Phone("+15105550195", node.sip_address) as phone:
        phone.call(MENU_NUMBER).ends_with(200).gets("BYE")
    (record,) = until("the call is found by its notice", lambda: node.api("Admin/ListCalls", WITH_NOTICE)["calls"])
    assert record["path"], record


def add_calls(node):
    """Leaves a registration, records with traces, a recording, an undelivered webhook, a tombstone in the feed, and an audit entry."""
    register(node)
    call(node, "wrong password", status=403)
    call(node, before_hang_up=lambda: add_callee(node))
    call_failing_application(node, ["+15105550197", "+15105550198"])
    call_menu(node)
    until("six webhooks and two status callbacks fail", lambda: len(undelivered_webhooks(node)) == 8)
    until("the recording ends", lambda: node.api("Egress/ListEgress", {})["items"][0]["status"] == "EGRESS_COMPLETE")
    assert node.api("Admin/EraseCalls", {"number": "+15105550198"})["call_ids"]


def without(names, value):
    if isinstance(value, dict):
        return {name: without(names, item) for name, item in value.items() if name not in names}
    return [without(names, item) for item in value] if isinstance(value, list) else value


def read_answers(node, keys, key_for_all, oldest_revision, unchanged_requests):
    """Returns requests with their answers: under `log` and `records` those that a backup covers, and under `node` the others."""
    def exchange(method, key=None, headers=None, status=200, **request):
        answer = without(PROSE | VOLATILE.get(method, set()), ask(node, method, request, key, headers, status))
        return {"method": method, "request": request, "key": key, "headers": headers, "status": status, "answer": answer}

    def search(**request):
        found = exchange("Admin/ListCalls", **request)
        assert found["answer"]["calls"], request
        return found

    def repeat(request, headers, status):
        repeated = exchange("SIP/UpdateSIPInboundTrunk", headers=headers, status=status, **request)
        stored = exchange("SIP/GetSIPInboundTrunk", sip_trunk_id=request["sip_trunk_id"])
        assert stored["answer"]["trunk"]["metadata"] == "second", stored
        return repeated, stored

    (menu_call,) = node.api("Admin/ListCalls", WITH_NOTICE)["calls"]
    (outbound_call,) = node.api("Admin/ListCalls", {"which": "ended", "number": CALLEE_NUMBER})["calls"]
    traces = [exchange("Admin/TraceCall", call=record["call_id"]) for record in node.calls("ended")]
    # Statistics and usage are not asked for, because they expire after 400 days, whatever the settings.
    of_records = [
        search(which="all"),
        search(**WITH_NOTICE),
        search(which="ended", rule_id=menu_call["path"][0]["next_rule_id"]),
        search(which="ended", trunk_id=outbound_call["attempts"][0]["trunk_id"]),
        # A backup does not have the recordings on a node's disk.
        *(trace for trace in traces if not trace["answer"]["call"]["recording_ids"]),
    ]
    of_node = [
        *(trace for trace in traces if trace not in of_records),
        exchange("Admin/GetCallFeed"),
        # A billing program keeps its cursor during an upgrade.
        exchange("Admin/GetCallFeed", cursor=node.api("Admin/GetCallFeed", {"limit": 1})["cursor"]),
        exchange("Admin/ListSIPPresence"),
        exchange("Admin/ListWebhookEvents", **UNDELIVERED),
        exchange("Egress/ListEgress"),
        exchange("Egress/ListEgress", phone_number=CALLEE_NUMBER),
        exchange("Egress/ReadEgress", egress_id=node.api("Egress/ListEgress", {})["items"][0]["egress_id"]),
        *(one for unchanged in unchanged_requests for one in repeat(*unchanged)),
    ]
    (spanning,) = (entry["revision"] for entry in node.api("Admin/ListHistory", {})["entries"] if entry.get("other_projects"))
    of_log = [
        exchange("Admin/Export"),
        exchange("Admin/ListHistory", until=str(node.revision()), limit=node.revision()),
        exchange("Admin/ListHistory", key_for_all, {"Tandem-Project": "customer"}, until=str(node.revision())),
        exchange("Admin/ListHistory", key_for_all, after=str(int(spanning) - 1), until=spanning, all_projects=True),
        exchange("Admin/ListGuards"),
        exchange("Admin/GetObjects", at=oldest_revision),
        exchange("Admin/ListKeys", include_revoked=True),
        exchange("Admin/ListProjects"),
        exchange("SIP/ListSIPDispatchRule", key_for_all, {"Tandem-Project": "customer"}),
        *(exchange("SIP/ListSIPInboundTrunk", key) for key in keys),
        *(exchange("SIP/ListSIPOutboundTrunk", key) for key in keys),
    ]
    return {"log": of_log, "records": of_records, "node": of_node}


def write(releases):
    """Creates the folder of the binary's version in `releases`, and returns it."""
    release = releases / subprocess.check_output([binary(), "--version"], text=True).split()[1]
    if release.exists():
        sys.exit(f"{release} exists. Delete it only if that version is not released yet.")
    with work_folder() as folder, ReleaseNode(folder, releases) as node:
        # A snapshot stores an unchanged request in another form than the log. The compaction drops this one's answer, so its repeat is refused.
        unchanged_requests = [(*add_unchanged_request(node, "in-snapshot"), 409)]
        # Early, so that the history keeps the events of all later steps.
        oldest_revision = add_compacted_history(node)
        unchanged_requests.append((*add_unchanged_request(node, "in-log"), 200))
        add_objects(node)
        keys = add_keys(node)
        key_for_all = add_key_for_all_projects(node)
        add_calls(node)
        await_guards(node)
        # After a restart, the answers come from the disk.
        node.stop()
        node.start()
        node.await_ready()
        answers = read_answers(node, keys, key_for_all, oldest_revision, unchanged_requests)
        (folder / ANSWERS).write_text(json.dumps(answers, indent=1) + "\n")
        node.run("backup", BACKUP)
        backup = (folder / BACKUP).read_bytes()
        assert backup.count(LONG_TEXT.encode()) == 1, "the changes of the large trunk are not stored as deltas"
        assert backup.count(b"+15105570500") == 1, "the change of the large project is not stored as a delta"
        node.api("Admin/Drain", {"keep": True})
        node.stop()
        assert (node.storage / KEPT_DRAIN).exists()
        subprocess.run(["tar", "-caf", DATA, node.storage.name], cwd=folder, check=True)
        release.mkdir()
        for name in CONFIG, DATA, BACKUP, ANSWERS:
            shutil.copyfile(folder / name, release / name)
    return release
