"""Guarded changes that break calls, under 20 calls a second in three regions."""
import contextlib
import hashlib
import http.server
import itertools
import json
import re
import socket
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from carrier import RegionalPhone
from kit.sip import Phone
from kit.wait import until
from world import SHIPPED, World

NUMBER = "+4930100"
PASSWORD = "the-right-password"
CALLS_PER_SECOND = 20
# The good calls before a change, with which the guard compares.
BASELINE_CALLS = 5 * CALLS_PER_SECOND
# A caller gives up after this long.
RING_SECONDS = 6
MAX_UNDO_SECONDS = 30
MAX_SPLIT_UNDO_SECONDS = 120
SETTINGS = {
    "sip.answer": "when-heard",
    "webhooks.allowed_networks": ["10.77.0.0/24"],
    "sip.outbound.allowed_networks": ["10.77.0.0/24"],
}
GREETING = "<Response><Say>Hi</Say><Pause length='30'/></Response>"


class VoiceUrl(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        # Tests kill nodes in the middle of a request.
        with contextlib.suppress(ConnectionError):
            self.send_response_only(200)
            self.send_header("Content-Type", "text/xml")
            self.end_headers()
            self.wfile.write(GREETING.encode())


class VoiceServer(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def server_bind(self):
        # The base class would look up the host's name, which takes until a timeout in a network without DNS.
        self.socket.bind(self.server_address)


class CheckingCarrier(Phone):
    """Answers the calls that have the right password, and hangs up at once."""

    def react(self, message):
        super().react(message)
        if message.method == "INVITE" and self.has_password(message):
            self.respond(message, 200, self.sdp)
        elif message.method == "INVITE":
            self.respond(message, 407, **{"Proxy-Authenticate": 'Digest realm="carrier", nonce="1"'})
        elif message.method == "ACK" and (invite := self.answered.pop(message["Call-ID"], None)):
            dialog = self.dialog_of(invite)
            dialog.follow(invite)
            dialog.send("BYE")

    def __init__(self, host):
        self.answered = {}
        super().__init__("carrier", bound=host.socket(socket.SOCK_DGRAM))

    def has_password(self, invite):
        def md5(*parts):
            return hashlib.md5(":".join(parts).encode()).hexdigest()

        sent = dict(re.findall(r'(\w+)="(.*?)"', invite["Proxy-Authorization"]))
        is_right = sent and sent["response"] == md5(md5("office", "carrier", PASSWORD), "1", md5("INVITE", sent["uri"]))
        if is_right:
            self.answered[invite["Call-ID"]] = invite
        return is_right


class Office:
    """A cluster with a number, a voice application and a carrier, and the calls that it gets or places."""

    def __init__(self, world, cleanup):
        self.world = world
        self.cleanup = cleanup
        self.is_open = True
        # The number of each call's caller, and whether it was answered.
        self.calls = []
        host = world.phone_hosts["eu"]
        with host.inside():
            server = cleanup.enter_context(VoiceServer((host.ip, 8080), VoiceUrl))
        threading.Thread(target=server.serve_forever, args=[0.1], daemon=True).start()
        cleanup.callback(server.shutdown)
        self.voice_url = f"http://{host.ip}:8080/voice"
        self.carrier = cleanup.enter_context(CheckingCarrier(host))
        addresses = ",".join(host.ip for host in world.phone_hosts.values())
        node = world.leader()
        node.run("trunk", "in", "create", "--name", "in", "--numbers", NUMBER, "--allowed-addresses", addresses)
        node.run("rule", "create", "--name", "desk", "--trunks", "in", "--twiml", self.voice_url)
        trunk = {"name": "out", "address": self.carrier.address, "numbers": [NUMBER], "auth_username": "office", "auth_password": PASSWORD}
        self.outbound_trunk = node.api("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]
        world.await_same_revision()

    def receive(self, gateway, other_party):
        with RegionalPhone(self.world, gateway.region, gateway.sip_address) as phone:
            dialog = phone.dialog_to(NUMBER, f"<sip:{other_party}@{phone.ip}>").send("INVITE")
            response = phone.take(dialog.is_concluded_by, RING_SECONDS)
            if response:
                dialog.acknowledge(response)
            is_answered = response is not None and response.status == 200
            if is_answered or not response:
                dialog.send("BYE" if is_answered else "CANCEL")
                phone.take(dialog.is_concluded_by, 1)
            return is_answered

    def place(self, gateway, other_party):
        request = {"sip_trunk_id": self.outbound_trunk, "sip_call_to": other_party, "room_name": other_party, "wait_until_answered": True}
        return bool(gateway.ask("SIP/CreateSIPParticipant", request, timeout=RING_SECONDS))

    def start_calls(self, call, parties=100_000):
        """Calls in all regions in turn until the test ends, and waits for the calls with which a guard compares."""
        def note(gateway, party):
            self.calls.append((party, call(gateway, party)))

        def pace():
            begun = time.monotonic()
            with ThreadPoolExecutor(CALLS_PER_SECOND * (RING_SECONDS + 2)) as pool:
                for count in itertools.takewhile(lambda _: self.is_open, itertools.count()):
                    time.sleep(max(0, begun + count / CALLS_PER_SECOND - time.monotonic()))
                    gateways = self.world.running()
                    pool.submit(note, gateways[count % len(gateways)], f"+49401{count % parties:05}")

        thread = threading.Thread(target=pace)
        thread.start()
        self.cleanup.callback(thread.join)
        self.cleanup.callback(setattr, self, "is_open", False)
        self.await_good_calls(BASELINE_CALLS)

    def await_good_calls(self, count):
        begun = len(self.calls)
        until("calls succeed", lambda: sum(is_answered for _, is_answered in self.calls[begun:]) >= count)

    def breaks(self, command, kills_leader, max_seconds=MAX_UNDO_SECONDS):
        """Runs a command with a guard, which must undo it. Returns the seconds that this has taken."""
        leader = self.world.leader()
        node = next(node for node in self.world.nodes if node is not leader)
        former = node.revision()
        begun = time.monotonic()
        with node.spawn([*command, "--guard", "10m", "--wait"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
            try:
                assert any("is guarded" in line for line in process.stdout), "the change is refused"
                if kills_leader:
                    self.world.power_off(leader)
                status = process.wait(max_seconds + MAX_UNDO_SECONDS)
            finally:
                process.kill()
            seconds = time.monotonic() - begun
            verdict = process.stdout.read()
        assert status == 2 and "was undone" in verdict, verdict
        assert not node.api("Admin/Diff", {"from": str(former)})["changes"]
        assert node.api("Admin/ListHistory", {"limit": 1})["entries"][0]["actor"] == "guard"
        assert ("guarded-change", "warning") in node.raised_checks()
        self.await_good_calls(CALLS_PER_SECOND)
        print(verdict.strip())
        return seconds


@contextlib.contextmanager
def office():
    with World(SHIPPED, settings=SETTINGS) as world, contextlib.ExitStack() as cleanup:
        yield Office(world, cleanup)


# Each has the direction of the calls that it breaks, and its command.
MISTAKES = {
    "misspelt_agent": (Office.receive, "rule update desk --agent recepionist"),
    "dead_voice_url": (Office.receive, "rule update desk --twiml http://10.77.0.19:9/voice"),
    "wrong_password": (Office.place, "trunk out update out --auth-user office --auth-pass a-wrong-password"),
    "wrong_address": (Office.receive, "trunk in update in --allowed-addresses 10.77.0.200"),
    "deleted_rule": (Office.receive, "rule delete desk"),
}


def undo_seconds(mistake, kills_leader):
    call, command = MISTAKES[mistake]
    with office() as site:
        site.start_calls(call.__get__(site))
        return site.breaks(command.split(), kills_leader)


def guard_outlives_its_leader():
    return f"undone after {undo_seconds('deleted_rule', kills_leader=True):.1f} s"


def reaches(node, rule_id, caller, source):
    explanation = node.api("Admin/Explain", {"from": caller, "to": NUMBER, "source": source})
    return explanation["path"][-1]["next_rule_id"] == rule_id


def broken_share_is_undone():
    with office() as site:
        node = site.world.leader()
        node.run("rule", "create", "--name", "v1", "--target-only", "--twiml", site.voice_url)
        node.run("rule", "create", "--name", "v2", "--target-only", "--agent", "recepionist")
        node.run("rule", "update", "desk", "--rule", "v1")
        site.start_calls(site.receive)
        seconds = site.breaks(["rule", "update", "desk", "--rule", "v1=19,v2=1"], False, MAX_SPLIT_UNDO_SECONDS)
        assert seconds < MAX_SPLIT_UNDO_SECONDS, seconds
        site.await_good_calls(CALLS_PER_SECOND * (RING_SECONDS + 1))

        failed = [caller for caller, is_answered in site.calls if not is_answered]
        # The dry runs need the split again, and no more calls must meet it.
        site.is_open = False
        broken = json.loads(node.run("rule", "get", "v2", "--json"))["sip_dispatch_rule_id"]
        node.run("rule", "update", "desk", "--rule", "v1=19,v2=1")
        share = {caller for caller, _ in list(site.calls) if reaches(node, broken, caller, site.carrier.ip)}
        assert share.issuperset(failed) and len(share) < len(site.calls) / 10, (share, failed)
        return f"undone after {seconds:.1f} s; {len(failed)} of {len(site.calls)} calls have failed, all in the share"


TESTS = [guard_outlives_its_leader]
