"""Calls that continue at other rules, in a cluster of three: `call_flows.py [TEST…]`. TANDEM names the binary.

Node 1 has the phones of accounts and the agent's worker. Node 2 has no rooms, so its calls are relayed. Node 3 is killed."""
import contextlib
import http.server
import itertools
import json
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from agents.workers import worker_environment
from kit import ROOT
from kit.cluster import Cluster
from kit.node import use_build
from kit.resources import program
from kit.runner import Runner
from kit.sip import FollowingPhone, Phone
from kit.wait import until
from kit.webhooks import Webhooks

COMPANY_FILE = ROOT / "examples/company/routing.yaml"
COMPANY = "+14155550100"
PASSWORD = "correct-horse-battery"
POUND_KEY = 11
WORKER_START_SECONDS = 120
# Longer than a failover and the pause between two rings.
SHORT_WAIT = "12s"

numbers = (f"+4931{index}" for index in itertools.count(1000))


class World(Cluster):
    def __init__(self):
        super().__init__(settings={"sip.answer": "when-heard", "webhooks.allowed_networks": ["127.0.0.0/8"]})

    def create_nodes(self):
        first, relaying, last = nodes = super().create_nodes()
        first.environment = {f"{user}_PASSWORD": PASSWORD for user in ("ANN", "BOB", "CAT")}
        relaying.settings["node.roles"] = ["voter", "gateway"]
        last.settings["node.region"] = "far"
        return nodes

    def set_up(self):
        assert len(COMPANY_FILE.read_text().splitlines()) <= 60
        self.change("apply", "-f", COMPANY_FILE)
        self[1].insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": {"allowed_addresses": ["127.0.0.1"]}})
        self.team = [Phone(user, self[1].sip_address) for user in ("ann", "bob", "cat")]
        for phone in self.team:
            phone.dialog_to(phone.user).authorized("REGISTER", {}, PASSWORD).ends_with(200)

    def change(self, *arguments):
        self[1].run(*arguments, attempts=10)
        self.await_same_revision()

    def rule(self, name, *flags, **settings):
        """Creates a rule with a number, which it returns. `menu__key__1` stands for the attribute tandem.menu.key.1."""
        number = next(numbers)
        attributes = [f"--attribute=tandem.{key.replace('__', '.')}={value}" for key, value in settings.items()]
        self.change("rule", "create", "--name", name, "--numbers", number, *flags, *attributes)
        return number

    def start_worker(self):
        command = [ROOT / "target/tools/agents/bin/python", ROOT / "tests/sdks/echo_agent.py", "start"]
        environment = worker_environment(self[1].url.replace("http", "ws"), "") | {
            "AGENT_NAME": "assistant", "LIVEKIT_API_KEY": self[1].key.name, "LIVEKIT_API_SECRET": self[1].key.secret}
        self.cleanup.enter_context(program(command, self.folder / "worker.log", environment))

    def await_worker(self):
        until("the worker registers", lambda: self[1].api("Admin/ListAgents", {}).get("workers"), WORKER_START_SECONDS)

    @contextlib.contextmanager
    def caller(self, number, node=1):
        with Caller(self, number, node) as caller:
            yield caller

    @contextlib.contextmanager
    def killed_gateway(self, caller):
        """Kills node 3 once the state of its call is at a standby, and waits until the caller has moved."""
        # A call is not continued before its gateway has read the ACK.
        until("the call is active", lambda: caller.attributes()["sip.callStatus"] == "active")
        # This request is answered only when the call's copy has its change, and so everything before it.
        caller.set_attributes(saved="yes")
        self[3].kill()
        until("the call moves", lambda: caller.dialog.peer != self[3].sip_address)
        yield
        self[3].start()
        self[3].await_ready()

    def team_rings(self):
        return [phone.rings() for phone in self.team]


class Caller(FollowingPhone):
    def __init__(self, world, number, node):
        super().__init__(next(numbers), world[node].sip_address)
        self.node = world[1]
        self.dial(number)

    def __exit__(self, *error):
        self.dialog.send("BYE")
        super().__exit__(*error)

    def record(self):
        calls = until("a list", lambda: self.node.ask("Admin/ListCalls", {"which": "all", "limit": 1000})).json().get("calls", [])
        return next((call for call in calls if call["sip_call_id"] == self.dialog.call_id), {})

    def path(self):
        return [f"{hop['exit']} {hop['target']}" for hop in self.record().get("path", [])]

    def takes(self, *path):
        until(f"the call takes the path {path}", lambda: self.path() == list(path))

    def participant(self):
        record = self.record()
        place = {"room": record["room_name"], "identity": record["participant_identity"]}
        return self.node.ask("RoomService/GetParticipant", place)

    def attributes(self):
        return until("the caller is in its room", self.participant)["attributes"]

    def set_attributes(self, **attributes):
        record = self.record()
        change = {"room": record["room_name"], "identity": record["participant_identity"], "attributes": attributes}
        self.node.api("RoomService/UpdateParticipant", change)

    def choose(self, digit):
        self.await_audio()
        self.press(digit)

    def talks_with_agent(self):
        def has_agent():
            everyone = self.node.ask("RoomService/ListParticipants", {"room": self.record()["room_name"]}).json().get("participants", [])
            return any(one["kind"] == "AGENT" and one["tracks"] for one in everyone)

        until("the agent joins", has_agent, WORKER_START_SECONDS)
        # Without a pause, the sound is the echo of the caller's tone.
        until("the agent returns a second of audio", self.hears_a_second)

    def hears_a_second(self):
        before = self.heard_seconds
        time.sleep(1)
        return self.heard_seconds - before > 0.8

    def recordings(self):
        return self.node.api("Admin/GetCall", {"call_id": self.record()["call_id"]})["recording_ids"]

    def ends(self, reason):
        self.dialog.gets("BYE")
        until(f"the call ends with {reason}", lambda: self.record().get("reason") == reason)


class Callback(Webhooks):
    """A routing callback that always gives one answer."""

    def __init__(self, answer):
        super().__init__()
        self.RequestHandlerClass = CallbackHandler
        self.answer = answer


class CallbackHandler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(self.server.answer.encode())


def voicemail_while_the_agent_is_down(world):
    world.change("rule", "update", "assistant", "--attribute", "tandem.wait.timeout=1s")
    world.change("rule", "close", "main")
    with world.caller(COMPANY) as caller:
        caller.takes("closed rule:assistant", "wait rule:voicemail")
        until("the message is recorded beside the call", lambda: len(caller.recordings()) == 2)
    # A busy machine may need that long to start an agent.
    world.change("rule", "update", "assistant", "--attribute", "tandem.wait.timeout=2m")
    world.start_worker()


def targets_other_than_rules(world):
    number = world.rule("others", menu__prompt="Choose.", menu__key__1="account:ann", menu__key__2="room:echo")
    with world.caller(number) as caller:
        caller.choose(1)
        answered = world.team[0].rings().answer()
        answered.gets("ACK")
        caller.takes("key-1 account:ann")
    answered.gets("BYE")
    with world.caller(number) as caller:
        caller.choose(2)
        until("the caller is in the room", lambda: caller.record()["room_name"] == "echo")
        until("the caller hears itself", caller.hears_a_second)


def caller_of_a_missing_agent_hears_ringback_and_is_released(world):
    number = world.rule("hall", "--direct", "hall", menu__prompt="One.", menu__key__1="agent:absent")
    trunk = {"numbers": [number], "allowed_addresses": ["127.0.0.1"], "ringing_timeout": "2s"}
    world[1].insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": trunk})
    world.await_same_revision()
    with world.caller(number) as caller:
        caller.choose(1)
        caller.takes("key-1 agent:absent")
        caller.await_audio()
        caller.ends("wait-timeout")
        assert caller.record()["room_name"] != "hall"


def target_asks_for_its_pin_and_hides_the_number(world):
    rule_file = world.folder / "hiding.json"
    rule_file.write_text(json.dumps({"dispatch_rule": {"hide_phone_number": True}}))
    world.rule("board", rule_file, "--room", "board", "--pin", "12", "--attribute", "team=board")
    number = world.rule("front", "--attribute", "team=front", "--attribute", "language=de",
                        menu__prompt="Choose.", menu__key__1="rule:board")
    with world.caller(number) as intruder, world.caller(number, node=2) as member:
        member.set_attributes(customer="4711")
        for caller, pin in (intruder, [1, 3]), (member, [1, 2]):
            caller.choose(1)
            caller.takes("key-1 rule:board")
            caller.digits += [*pin, POUND_KEY]
        intruder.ends("wrong-pin")
        until("the member enters", lambda: member.record()["room_name"] == "board")
        attributes = member.attributes()
        assert (attributes["team"], attributes["language"], attributes["customer"]) == ("board", "de", "4711"), attributes
        assert member.user[1:] not in member.participant().text, attributes


def applications_name_a_rule(world):
    world.rule("mirror", "--room", "echo")
    with Callback(json.dumps({"forward": "rule:mirror"})) as callback:
        with world.caller(world.rule("asks", "--room", "unused", route__url=callback.url)) as caller:
            caller.takes("callback rule:mirror")
        number = world.rule("fetches", voice__url=callback.url)
        callback.answer = "<Response><Redirect>rule:mirror</Redirect></Response>"
        with world.caller(number) as caller:
            caller.takes("twiml rule:mirror")
        for target, reason in ("missing", "unknown-target"), ("fetches", "too-many-rules"):
            callback.answer = f"<Response><Redirect>rule:{target}</Redirect></Response>"
            with Phone("carrier", world[1].sip_address) as phone:
                phone.call(number).ends_with(480, reason)


def pin_of_a_callback_is_dialled_outside_the_former_room(world):
    with Callback(json.dumps({"pin": "12"})) as callback:
        world.rule("guarded", "--room", "echo", route__url=callback.url)
        with world.caller(world.rule("lobby", menu__prompt="Choose.", menu__key__1="rule:guarded")) as caller:
            caller.choose(1)
            until("the caller leaves the room of the menu", lambda: not caller.participant())
            caller.digits += [1, 2, POUND_KEY]
            until("the caller enters", lambda: caller.record()["room_name"] == "echo")


def regions_of_the_target_apply(world):
    world.rule("bound", "--room", "echo", "--regions", "far")
    number = world.rule("free", "--room", "unused", route__forward="rule:bound")
    with Phone("carrier", world[1].sip_address) as phone:
        phone.call(number).ends_with(503, "outside-regions")
    with world.caller(number, node=3) as caller:
        caller.takes("forward rule:bound")
    number = world.rule("waits", "--agent", "absent", wait__music="default", wait__timeout="1s", wait__fallback="rule:bound")
    with world.caller(number) as caller:
        caller.ends("outside-regions")


def unanswered_call_reaches_a_target_that_was_renamed(world):
    world.rule("before", "--room", "echo")
    number = world.rule("desk", "--phone", "ann", ring__fallback="rule:before")
    with Phone("carrier", world[1].sip_address) as phone:
        call, ringing = phone.call(number), world.team[0].rings()
        world.change("rule", "update", "before", "--name", "after")
        ringing.answer(486)
        call.ends_with(200).hang_up()


def agent_at_night(world):
    world.await_worker()
    with world.caller(COMPANY) as caller:
        caller.takes("closed rule:assistant")
        caller.talks_with_agent()
        assert len(caller.recordings()) == 1
    world.change("rule", "open", "main")


def key_2_reaches_the_agent_in_one_recording(world):
    with world.caller(COMPANY, node=2) as caller:
        recordings = until("the menu is recorded", caller.recordings)
        caller.choose(2)
        caller.takes("key-2 rule:assistant")
        caller.talks_with_agent()
        assert caller.recordings() == recordings


def gateway_dies_in_the_menu(world):
    # Without a key, the caller would soon reach the team anyway.
    world.change("rule", "update", "main", "--attribute", "tandem.menu.timeout=1m")
    with world.caller(COMPANY, node=3) as caller, world.killed_gateway(caller):
        caller.choose(1)
        for ringing in world.team_rings():
            ringing.answer(486)
        until("the caller hears music", caller.hears_a_second)
        ann, *others = world.team_rings()
        ann.answer().gets("ACK")
        for ringing in others:
            ringing.cancelled()
        caller.takes("key-1 rule:team")
        ann.hang_up()
        caller.ends("other-party-hangup")


def gateway_dies_while_a_phone_rings_once(world):
    with world.caller(world.rule("direct", menu__prompt="Choose.", menu__key__1="account:ann"), node=3) as caller:
        caller.choose(1)
        world.team[0].rings()
        with world.killed_gateway(caller):
            world.team[0].rings().answer(486)
            caller.ends("busy")


def gateway_dies_during_the_wait(world):
    world.change("rule", "update", "team", "--attribute", f"tandem.wait.timeout={SHORT_WAIT}")
    with world.caller(COMPANY, node=3) as caller:
        caller.choose(1)
        world.team_rings()
        with world.killed_gateway(caller):
            for ringing in world.team_rings():
                ringing.cancelled()
            caller.takes("key-1 rule:team", "wait rule:assistant")
            caller.talks_with_agent()
            assert caller.attributes()["sip.recording"] == "true"


# The company's tests build on each other. The others run while its agent starts.
TESTS = {test.__name__: test for test in [
    voicemail_while_the_agent_is_down,
    targets_other_than_rules,
    caller_of_a_missing_agent_hears_ringback_and_is_released,
    target_asks_for_its_pin_and_hides_the_number,
    applications_name_a_rule,
    pin_of_a_callback_is_dialled_outside_the_former_room,
    regions_of_the_target_apply,
    unanswered_call_reaches_a_target_that_was_renamed,
    agent_at_night,
    key_2_reaches_the_agent_in_one_recording,
    gateway_dies_in_the_menu,
    gateway_dies_while_a_phone_rings_once,
    gateway_dies_during_the_wait,
]}

use_build("debug")
with Runner("tests/phones/call_flows.py", TESTS) as runner, World() as world:
    world.set_up()
    for name in runner.selected:
        runner.run(name, TESTS[name], world)
