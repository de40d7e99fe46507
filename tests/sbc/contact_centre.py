"""A contact centre behind Kamailio hands over a caller with a case number, and gets the caller back with a result.

The gateway is killed in between. The application copies the case number into its transfer, so the result shows that it has read it.
"""
import contextlib
import http.server
import json
import threading
import urllib.parse
from xml.sax.saxutils import escape

import echo_agents
from agents.workers import AGENT_NAME
from behind_kamailio import LONG_SILENCE_TIMEOUT, add_outbound_trunk, start_sbc
from conversations import REGION, TWO_GATEWAYS, SbcWorld
from kit.sip import FollowingPhone
from kit.wait import DEADLINE_SECONDS, until
from kit.webhooks import Webhooks
from servers import PORTS

CASE = "00a1b2;encoding=hex"
RESULT = "solved"
QUEUE = "sip:+14155550122@centre.example.test"
BOT_PASSWORD = "password of the bot"


class Application(Webhooks):
    """A voice URL that keeps its caller waiting until `is_done` is set. `results` has the forms of the `action`."""

    def __init__(self, host):
        with host.inside():
            super().__init__((host.ip, 0))
        self.RequestHandlerClass = VoiceHandler
        self.is_done = threading.Event()
        self.results = []

    def verbs(self, path, form):
        if path == "/result":
            self.results.append(form)
            return ""
        if not self.is_done.is_set():
            return "<Say>One moment, please.</Say><Redirect/>"
        return f'<Refer action="/result"><Sip>{escape(target(form["SipHeader_User-to-User"]))}</Sip></Refer>'


class VoiceHandler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        # The gateway may be killed in the middle of a request.
        with contextlib.suppress(ConnectionError):
            form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(f"<Response>{self.server.verbs(self.path, form)}</Response>".encode())


def target(case):
    return f"{QUEUE}?{urllib.parse.urlencode({'User-to-User': case, 'X-Result': RESULT})}"


@contextlib.contextmanager
def centre():
    with SbcWorld(TWO_GATEWAYS, LONG_SILENCE_TIMEOUT | {"webhooks.allowed_networks": ["10.77.0.0/24"]}) as world:
        start_sbc(world)
        yield world


def call_with_case(world):
    return world.call_in(PORTS["udp"], "udp", {"User-to-User": CASE})


def fail_over(world):
    def have_moved():
        calls = world.standby.ask("Admin/ListCalls", {"which": "live"}).json().get("calls", [])
        return sum(any(notice["reason"] == "taken-over" for notice in call["notices"]) for call in calls) == len(world.legs)

    world.gateway.kill()
    until("the standby has taken all calls over", have_moved)


def accept_refer(world, caller):
    """Expects the REFER with the case number and the result, and reports that the queue has answered."""
    world.await_legs("the contact centre gets a REFER", lambda leg: leg.refer_to, [caller])
    assert caller.refer_to == f"<{target(CASE)}>", caller.refer_to
    fields = {"Event": "refer", "Subscription-State": "terminated", "Content-Type": "message/sipfrag"}
    assert caller.request("NOTIFY", DEADLINE_SECONDS, "SIP/2.0 200 OK\r\n", fields) == 200
    world.await_legs("the call ends", lambda leg: leg.ended_by == "tandem" and world.ends.of(leg), [caller])
    reasons = [end.call["reason"] for end in world.ends.of(caller)]
    assert reasons == ["transferred"], reasons


def agent_gives_caller_back():
    with centre() as world:
        world.start(echo_agents.worker(world, REGION, world.folder / "events"))
        agent = {"agent_name": AGENT_NAME, "metadata": json.dumps({"echo": True, "give_back": QUEUE})}
        world.add_inbound_trunk({"room_config": {"agents": [agent]}}, headers_to_attributes={"User-to-User": "case"})
        until("the worker registers", lambda: world.gateway.ask("Admin/ListAgents", {}).json().get("workers"), echo_agents.WORKER_START_SECONDS)
        with world.only_first_gateway():
            caller = call_with_case(world)
        (call,) = world.live_calls([caller])

        fail_over(world)
        change = {"room": call["room_name"], "identity": call["participant_identity"], "attributes": {"result": RESULT}}
        world.standby.insist("RoomService/UpdateParticipant", lambda: change)

        accept_refer(world, caller)


def twiml_gives_caller_back():
    with centre() as world:
        application = world.start(Application(world.host))
        world.add_inbound_trunk({"attributes": {"tandem.voice.url": application.url}})
        with world.only_first_gateway():
            caller = call_with_case(world)

        fail_over(world)
        application.is_done.set()

        accept_refer(world, caller)
        (form,) = until("the application gets the result", lambda: application.results)
        assert (form["ReferCallStatus"], form["SipCallId"]) == ("in-progress", caller.dialog.call_id), form


def registered_bot_gives_caller_back():
    """The gateway follows the REFER of an account itself, so the contact centre gets a new call."""
    with centre() as world:
        account = {"user": "bot", "password": BOT_PASSWORD, "outbound_trunk_id": add_outbound_trunk(world, "udp")}
        account["allowed_destinations"] = ["US"]
        world.voter.insist("Admin/CreateSIPAccount", lambda: {"account": account})
        world.add_inbound_trunk({"attributes": {"tandem.ring.accounts": "bot", "tandem.headers.pass": "User-to-User"}})
        host = world.phone_hosts["us"]
        with host.inside():
            bot = world.start(FollowingPhone("bot", world.gateway.sip_address, host.ip))
        bot.dialog_to("bot").authorized("REGISTER", {}, BOT_PASSWORD).ends_with(200)
        with world.only_first_gateway():
            caller = call_with_case(world)
            world.legs.append(bot)

        fail_over(world)
        bot.dialog.send("REFER", {"Refer-To": f"<{target(bot.dialog.invite['User-to-User'])}>"}).ends_with(202)

        assert bot.dialog.transfer_status() == 200
        (queue,) = (leg for leg in list(world.phones.legs.values()) if leg is not caller)
        assert (queue.dialog.invite["User-to-User"], queue.dialog.invite["X-Result"]) == (CASE, RESULT), queue.dialog.invite.text
        world.legs[:] = [caller, queue]
        world.await_audio()


TESTS = {test.__name__: test for test in [agent_gives_caller_back, twiml_gives_caller_back, registered_bot_gives_caller_back]}
