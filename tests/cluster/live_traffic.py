"""Calls of two projects that go on while nodes restart, and the checks that nothing of them is lost."""
import base64
import collections
import contextlib
import http.server
import io
import itertools
import threading
import urllib.parse
import wave

from kit.api import Api, ApiKey
from kit.resources import free_port
from kit.sip import FollowingPhone, Phone
from kit.wait import until
from kit.webhooks import Webhooks

SETTINGS = {
    "webhooks.allowed_networks": ["127.0.0.0/8"],
    # The customer's phones are on the loopback, and need not send before they hear.
    "sip.outbound.allowed_networks": ["127.0.0.0/8"],
    # Release 0.2.0 would give a webhook up after a minute, and a busy machine takes longer for an upgrade.
    "webhooks.attempts": 1000,
    # A busy machine must cause neither elections nor failovers. The end of a process is still noticed at once.
    "cluster.timing": "regions",
    "failover.silence_timeout": "5s",
}
# The pause between two attempts grows to a minute.
WEBHOOK_SECONDS = 120
# Allows for a busy machine. tests/regions/rolling-restart checks the gap that the guide promises.
MAX_GAP_SECONDS = 5
# A crash may lose the last second of a file.
MAX_UNRECORDED_SECONDS = 1.5
NORMAL_ENDS = {"caller-hangup", "other-party-hangup"}
OWN_ROOM = {"dispatch_rule_individual": {"room_prefix": "call-"}}

Flow = collections.namedtuple("Flow", "project caller callee")

_serials = itertools.count()


class Menu(http.server.BaseHTTPRequestHandler):
    """A phone menu with two levels. Its server has the path and the digits of each request in `visits`, by called number."""

    DOCUMENTS = {
        "/main": '<Gather numDigits="1" timeout="600" action="/sales"><Say>Main</Say></Gather>',
        "/sales": '<Gather numDigits="1" timeout="600" action="/choice"><Say loop="0">Sales</Say></Gather>',
        "/choice": '<Say loop="0">Thanks</Say>',
    }

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.server.visits[form["To"]].append((self.path, form.get("Digits")))
        self.send_response_only(200)
        self.send_header("Content-Type", "text/xml")
        self.end_headers()
        self.wfile.write(f"<Response>{self.DOCUMENTS[self.path]}</Response>".encode())


class FailingCarrier(FollowingPhone):
    """Gives every INVITE a status after which a route set tries its next trunk."""

    def react(self, message):
        Phone.react(self, message)
        if message.method == "INVITE":
            self.respond(message, 503)


class Project(Api):
    """A project whose receiver of webhooks is down. `phones` has one phone for each of its calls."""

    def __init__(self, node, key, receiver_ip, project_id=None):
        super().__init__(node.url)
        self.key = key
        self.id = project_id
        self.phones = []
        self.pending_ids = set()
        self.receiver_address = receiver_ip, free_port()
        self.apply([{"webhook": {"url": "http://%s:%d/" % self.receiver_address, "events": ["livekit"]}}])

    def webhook_ids(self, state):
        request = {"filter": {"state": state}, "limit": 1000}
        return {event["id"] for event in self.api("Admin/ListWebhookEvents", request)["events"]}

    def path(self, phone):
        """Returns the exits by which a phone's call has left its rules."""
        return [hop["exit"] for call in self.calls("all") if call["sip_call_id"] == phone.dialog.call_id for hop in call.get("path", [])]

    def recordings(self):
        return self.api("Egress/ListEgress", {})["items"]

    def audible_seconds(self, recording):
        """Downloads a recording, and returns for how long both of its channels have sound."""
        octets = b""
        request = {"egress_id": recording["egress_id"]}
        while request.get("position") != "0":
            part = self.api("Egress/ReadEgress", request)
            octets += base64.b64decode(part["data"])
            request["position"] = part["next_position"]
        with wave.open(io.BytesIO(octets)) as file:
            tenths = (memoryview(tenth).cast("h") for tenth in iter(lambda: file.readframes(file.getframerate() // 10), b""))
            return sum(min(max(samples[0::2]), max(samples[1::2])) > 1000 for samples in tenths) / 10

    def expect_records(self, nodes):
        """Every node lists each call once, with a normal end, and no call of another project. Returns the records by Call-ID."""
        expected = sorted(phone.dialog.call_id for phone in self.phones)
        for node in nodes:
            self.url = node.url
            until(f"{node} lists all calls as ended", lambda: not self.calls("live") and len(self.calls("ended")) >= len(expected))
            records = self.calls("ended")
            assert sorted(record["sip_call_id"] for record in records) == expected, records
            for record in records:
                assert record["reason"] in NORMAL_ENDS and record["answered_at"] and not record["end_is_estimated"], record
        return {record["sip_call_id"]: record for record in records}

    def expect_distinct_file_names(self):
        """In a bucket, one part of a recording would replace another with its name."""
        names = [recording["file"]["filename"] for recording in self.recordings()]
        assert len(set(names)) == len(names), names

    def expect_feed(self):
        def feed():
            return {item["call"]["sip_call_id"] for item in self.api("Admin/GetCallFeed", {})["items"]}

        until("the feed has every call", lambda: feed() == {phone.dialog.call_id for phone in self.phones})

    def expect_webhooks(self, receiver):
        until("no webhook is pending", lambda: not self.webhook_ids("pending"), WEBHOOK_SECONDS)
        # A repeated delivery has the same id.
        events = {event["id"]: event for event in receiver.events}
        assert self.pending_ids <= events.keys(), f"lost webhooks: {self.pending_ids - events.keys()}"

        def subjects(name, field, key):
            return sorted(event[field][key] for event in events.values() if event["event"] == name)

        calls = sorted(record["call_id"] for record in self.calls("ended"))
        for name in "call_started", "call_answered", "call_ended":
            assert subjects(name, "call", "callId") == calls, f"{name}: {subjects(name, 'call', 'callId')}, and not {calls}"
        files = sorted(recording["egress_id"] for recording in self.recordings())
        for name in "egress_started", "egress_ended":
            assert subjects(name, "egressInfo", "egressId") == files, f"{name}: {subjects(name, 'egressInfo', 'egressId')}, and not {files}"
        assert subjects("participant_joined", "participant", "sid") == subjects("participant_left", "participant", "sid")
        return len(events)


class Traffic(contextlib.ExitStack):
    """For a `with` block. `node` takes the requests, so it must run whenever a method is called.

    The phones, the menu and the receivers of webhooks are at `ip`. Forwarded calls leave from `source_ip`, if that is set.
    """

    def __init__(self, cluster, node, ip="127.0.0.1", source_ip=None):
        super().__init__()
        self.cluster = cluster
        self.ip = ip
        self.trunk_fields = {"source_ip": source_ip} if source_ip else {}
        created = node.api("Admin/CreateProject", {"settings": {"name": "customer"}})
        cluster.await_same_revision()
        self.operator = Project(node, node.key, ip)
        self.customer = Project(node, ApiKey(created["project"]["first_key"], created["secret"]), ip, created["project"]["id"])
        self.projects = [self.operator, self.customer]
        self.lent = {"numbers": {"values": []}, "carriers": {"values": []}}
        self.menu = self.enter_context(http.server.ThreadingHTTPServer((ip, 0), Menu))
        self.menu.visits = collections.defaultdict(list)
        threading.Thread(target=self.menu.serve_forever, daemon=True).start()
        self.callback(self.menu.shutdown)
        self.callers = []
        self.callees = []
        self.in_menu = {}
        self.flows = []
        self.failing_carriers = []
        self.recorded = []

    def lend(self, project, kind, value):
        if project is self.customer:
            self.lent[kind]["values"].append(value)
            self.operator.api("Admin/UpdateProject", {"id": project.id, "settings": self.lent})

    def new_number(self, project, attributes=None, rooms=None):
        """Returns a number whose callers get these attributes. They meet in one room, unless `rooms` has another kind of rule."""
        number = f"+1510555{next(_serials):04}"
        self.lend(project, "numbers", number)
        project.api("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [number], "allowed_addresses": [self.ip]}})
        rule = {"numbers": [number], "attributes": attributes or {}, "rule": rooms or {"dispatch_rule_callee": {}}}
        project.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule})
        self.cluster.await_same_revision()
        return number

    def new_phone(self, project, node):
        phone = self.enter_context(FollowingPhone(f"+1415555{next(_serials):04}", node.sip_address, self.ip))
        project.phones.append(phone)
        return phone

    def add_conversation(self, project, nodes, attributes=None):
        number = self.new_number(project, attributes)
        phones = [self.new_phone(project, node).dial(number) for node in nodes]
        self.callers += phones
        return phones

    def new_trunk(self, phone):
        trunk = {"address": phone.address, "numbers": ["+15105559999"], **self.trunk_fields}
        return self.operator.api("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]

    def new_route_set(self, callee):
        """Returns a route set whose first trunk fails, and whose second one leads to `callee`."""
        failing = self.enter_context(FailingCarrier("failing-carrier", None, self.ip))
        self.failing_carriers.append(failing)
        targets = [{"trunk_id": self.new_trunk(phone), "priority": priority} for priority, phone in enumerate([failing, callee])]
        return self.operator.api("Admin/CreateRouteSet", {"route_set": {"routes": [{"targets": targets}]}})["id"]

    def add_forwarded_call(self, project, node, new_carrier):
        callee = self.new_phone(project, node)
        carrier = new_carrier(callee)
        self.lend(project, "carriers", carrier)
        # The account has no registered phone, so the call goes to the fallback at once.
        user = f"absent{next(_serials)}"
        project.api("Admin/CreateSIPAccount", {"account": {"user": user, "password": "password of the account"}})
        ringing = {"tandem.ring.accounts": user, "tandem.ring.fallback": f"number:{callee.user}", "tandem.ring.trunk": carrier}
        self.add_conversation(project, [node], ringing)
        self.callees.append(callee)

    def add_caller_in_menu(self, project, node):
        number = self.new_number(project, {"tandem.voice.url": "http://%s:%d/main" % self.menu.server_address})
        phone = self.in_menu[number] = self.new_phone(project, node).dial(number)
        until("the menu speaks", lambda: phone.heard_at)
        phone.press(1)
        until("the caller is at the second level", lambda: len(self.menu.visits[number]) == 2)

    def add_caller_in_flow(self, project, node):
        """The caller waits at the second rule of a call flow, whose key 2 forwards it through a route set."""
        callee = self.new_phone(project, node)
        carrier = self.new_route_set(callee)
        self.lend(project, "carriers", carrier)
        name = f"sales{next(_serials)}"
        menu = {"tandem.menu.prompt": "Press a key", "tandem.menu.timeout": "1h"}
        sales = menu | {"tandem.target_only": "true", "tandem.menu.key.2": f"number:{callee.user}", "tandem.route.trunk": carrier}
        project.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": {"name": name, "attributes": sales, "rule": OWN_ROOM}})
        number = self.new_number(project, menu | {"tandem.menu.key.1": f"rule:{name}"}, OWN_ROOM)
        caller = self.new_phone(project, node).dial(number)
        until("the first rule speaks", lambda: caller.heard_at)
        caller.press(1)
        until("the caller is at the second rule", lambda: project.path(caller) == ["key-1"])
        self.flows.append(Flow(project, caller, callee))

    def add_calls(self, project, node, other):
        """Starts a call of each kind at `node`. The partners of its callers are at the node `other`."""
        self.add_caller_in_menu(project, node)
        self.add_caller_in_flow(project, node)
        self.add_forwarded_call(project, node, self.new_trunk)
        self.add_forwarded_call(project, node, self.new_route_set)
        # A room is at the node of its first caller, so there is one at each.
        self.add_conversation(project, [other, node])
        self.recorded += self.add_conversation(project, [node, other], {"sip.recording": "true"})

    def add_ended_calls(self, node):
        for project in self.projects:
            with self.new_phone(project, node) as phone:
                phone.dial(self.new_number(project)).dialog.hang_up()

    def note_pending_webhooks(self):
        for project in self.projects:
            project.pending_ids |= until("webhooks are pending", lambda: project.webhook_ids("pending"))

    def expect_audio(self):
        """Waits until each party has heard so much more that the loss of this part of a recording would fail the test."""
        goals = {phone: phone.heard_seconds + 2 * MAX_UNRECORDED_SECONDS for phone in self.callers + self.callees}
        for phone, seconds in goals.items():
            until(f"{phone.user} hears its partner after {phone.unread}", lambda: phone.heard_seconds > seconds)
        for phone in self.in_menu.values():
            phone.await_audio()

    def live_phones(self):
        return [*self.callers, *self.callees, *self.in_menu.values(), *(flow.caller for flow in self.flows)]

    def expect_calls_to_leave(self, node):
        until(f"all calls have left {node}", lambda: all(phone.dialog.peer != node.sip_address for phone in self.live_phones()))
        self.expect_audio()

    def hang_up(self):
        """Every call still works, and ends when its caller hangs up."""
        self.expect_audio()
        for number, phone in self.in_menu.items():
            phone.press(2)
            visits = self.menu.visits[number]
            until("the menu gets the choice", lambda: len(visits) > 2)
            assert visits == [("/main", None), ("/sales", "1"), ("/choice", "2")], visits
            phone.await_audio()
        for _, caller, callee in self.flows:
            caller.press(2)
            until("the call flow reaches its callee", lambda: callee.heard_at)
            caller.await_audio()
        for carrier in self.failing_carriers:
            assert any(message.method == "INVITE" for message in carrier.unread), "a route set has skipped its first trunk"
        for phone in [*self.callers, *self.in_menu.values(), *(flow.caller for flow in self.flows)]:
            phone.dialog.hang_up()
            phone.close()
        for phone in [*self.callees, *(flow.callee for flow in self.flows)]:
            phone.dialog.gets("BYE")
            phone.close()

    def unrecorded_seconds(self, project, records):
        """Yields for each recorded call how much of the conversation its files lack."""
        until("the recordings end", lambda: all(int(recording["ended_at"]) for recording in project.recordings()))
        for phone in set(self.recorded) & set(project.phones):
            record = project.api("Admin/GetCall", {"call_id": records[phone.dialog.call_id]["call_id"]})
            files = [recording for recording in project.recordings() if recording["sip_call_id"] == record["call_id"]]
            assert sorted(file["egress_id"] for file in files) == sorted(record["recording_ids"]), (files, record)
            assert files and all(file["status"] == "EGRESS_COMPLETE" for file in files), files
            yield phone.heard_seconds - sum(map(project.audible_seconds, files))

    def finish(self):
        """Starts the receivers, ends the calls, checks that nothing is lost, and returns a summary."""
        receivers = [self.enter_context(Webhooks(project.receiver_address)) for project in self.projects]
        self.hang_up()
        unrecorded = 0
        webhooks = 0
        for project, receiver in zip(self.projects, receivers):
            records = project.expect_records(self.cluster.running())
            unrecorded = max(unrecorded, *self.unrecorded_seconds(project, records))
            webhooks += project.expect_webhooks(receiver)
        for project, caller, _ in self.flows:
            assert project.path(caller) == ["key-1", "key-2"], project.path(caller)
        gap = max(phone.longest_gap for phone in self.callers + self.callees)
        calls = sum(len(project.phones) for project in self.projects)
        summary = f"{calls} calls, {webhooks} webhooks, longest gap {gap:.1f} s, at most {unrecorded:.1f} s of a call not recorded"
        assert gap < MAX_GAP_SECONDS and unrecorded < MAX_UNRECORDED_SECONDS, summary
        return summary
