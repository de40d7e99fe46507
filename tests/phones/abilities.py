"""Checks the abilities of other projects' phones in calls with a node, and prints a table. README.md describes them."""
import argparse
import itertools
import os
import shutil
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

import phones
from node import Node

ECHO, ECHO_WITH_PIN, PIN = "+49300", "+49301", "1234"
LOOPBACK = ["127.0.0.0/8", "::1/128"]
# Frequencies that telephone codecs carry, and of which none is a multiple of another. Twinkle skips frames of its
# microphone, so the first two have whole periods in 10 ms.
TONES = 700, 1000, 440
# The reasons in the records of calls that ended as expected.
EXPECTED_REASONS = {"caller-hangup", "callee-hangup", "removed", "room-deleted", "transferred", "other-party-hangup"}


class Bench:
    """One check of one kind of phone, with its phones and its own room."""

    def __init__(self, node, kind, name, folder, ports, options):
        self.node, self.kind, self.folder, self.ports, self.options = node, kind, folder, ports, options
        self.room = f"{kind.__name__}-{name}".lower().replace(" ", "-")
        self.phones = []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for phone in self.phones:
            phone.close()

    def phone(self, kind=None, port=None, **options):
        hertz = TONES[len(self.phones)]
        phone = (kind or self.kind)(self.folder, port or next(self.ports), hertz, transport=self.options.transport, **options)
        self.phones.append(phone)
        return phone

    def registered_phone(self):
        """Creates an account, and returns its phone once that has registered."""
        port = next(self.ports)
        account = {"user": phones.number_of(port), "password": phones.PASSWORD}
        self.node.api("CreateSIPAccount", {"account": account}, "tandem.admin.v1.Admin")
        phone = self.phone(port=port, registrar=self.node.sip["udp" if self.kind is phones.PyVoip else self.options.transport])
        phone.expect("registered")
        return phone

    def number(self, **trunk):
        """Creates a trunk and a rule that lead into the room, and returns their number."""
        number = f"+4931{next(self.ports)}"
        self.node.api("CreateSIPInboundTrunk", {"trunk": {"name": number, "numbers": [number], "allowed_addresses": LOOPBACK, **trunk}})
        self.node.api("CreateSIPDispatchRule", {"dispatch_rule": {
            "name": number, "numbers": [number], "rule": {"dispatchRuleDirect": {"roomName": self.room}}}})
        return number

    def trunk_to(self, phone):
        """Returns an outbound trunk whose calls reach the phone."""
        transport = f"SIP_TRANSPORT_{phone.transport.upper()}"
        trunk = {"name": phone.number, "address": phone.address, "transport": transport, "numbers": ["+49302"]}
        return self.node.api("CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]

    def call_phone(self, phone):
        """The node calls the phone into the room."""
        self.node.api("CreateSIPParticipant", {
            "sip_trunk_id": self.trunk_to(phone), "sip_call_to": phone.number, "room_name": self.room,
            "participant_identity": phone.number, "wait_until_answered": True})
        phone.expect("established")

    def call_node(self, phone, number):
        """The phone calls the node."""
        phone.command("call", self.node.uri(number, phone.transport))
        phone.expect("established")

    def expect_release(self, phone):
        """Waits until the node's call with the phone has ended. Not every phone reports the end if it hangs up itself."""
        deadline = time.monotonic() + phones.TIMEOUT_SECONDS
        while not any(phone.number in (call.get("from"), call.get("to")) for call in self.node.calls("ended")):
            assert time.monotonic() < deadline, f"the call with {phone.number} goes on"
            time.sleep(0.2)

    def expect_conversation(self, one, other):
        one.expect_tone(other.hertz)
        other.expect_tone(one.hertz)


def call(bench):
    """The phone calls, hears itself in the room `echo`, and hangs up."""
    phone = bench.phone()
    bench.call_node(phone, ECHO)
    phone.expect_tone(phone.hertz)
    phone.command("hangup")
    phone.expect("ended")


def be_called(bench):
    """The phone is called, talks with another one, and sees the node hang up."""
    caller, callee = bench.phone(), bench.phone()
    bench.call_node(caller, bench.number())
    bench.call_phone(callee)
    bench.expect_conversation(caller, callee)
    bench.node.api("DeleteRoom", {"room": bench.room}, "livekit.RoomService")
    caller.expect("ended")
    callee.expect("ended")


def hold(bench):
    """Caller and callee hold at the same time, keep their calls, and talk again."""
    # If the phone does not record after a hold, use another callee, which can show that it hears the phone.
    partner = bench.kind if bench.kind.records_after_hold else phones.Diago
    both = caller, callee = bench.phone(), bench.phone(partner)
    bench.call_node(caller, bench.number())
    bench.call_phone(callee)
    bench.expect_conversation(caller, callee)
    for phone in both:
        phone.command("hold")
    end = time.monotonic() + bench.options.hold
    for phone in both:
        phone.expect_no_end(max(end - time.monotonic(), 0))
    for phone in both:
        phone.command("resume")
    callee.expect_tone(caller.hertz)
    if caller.records_after_hold:
        caller.expect_tone(callee.hertz)


def dial_pin(bench, **options):
    """The phone dials the PIN of a room and hears itself there."""
    phone = bench.phone(**options)
    bench.call_node(phone, ECHO_WITH_PIN)
    phone.dial(PIN + "#")
    phone.expect_tone(phone.hertz)


def dial_pin_by_info(bench):
    dial_pin(bench, sends_info=True)


def transfer(bench):
    """The phone transfers the room to another phone (REFER), and is released."""
    other, phone, target = bench.phone(), bench.phone(), bench.phone()
    bench.call_node(other, bench.number())
    bench.call_node(phone, bench.number(refer_trunk_id=bench.trunk_to(target)))
    phone.command("transfer", bench.node.uri(target.number, phone.transport))
    target.expect("established")
    bench.expect_release(phone)
    bench.expect_conversation(other, target)


def be_transferred(bench):
    """The node transfers the phone to another number (REFER), and the phone calls that number."""
    phone = bench.phone()
    bench.call_phone(phone)
    answer = bench.node.api("TransferSIPParticipant", {
        "room_name": bench.room, "participant_identity": phone.number, "transfer_to": bench.node.uri(ECHO, phone.transport)})
    assert answer["status"] == "STS_TRANSFER_SUCCESSFUL", answer
    phone.expect("established")
    phone.expect_tone(phone.hertz)


def register(bench):
    """Two phones register. One calls the other, they talk, and the callee's hang-up ends both calls."""
    caller, callee = bench.registered_phone(), bench.registered_phone()
    bench.call_node(caller, callee.number)
    callee.expect("established")
    bench.expect_conversation(caller, callee)
    callee.command("hangup")
    # A node that has not accepted the caller's ACK sends its BYE only after 32 s.
    caller.expect("ended", seconds=20)


ABILITIES = {"register": register, "call": call, "be called": be_called, "hold": hold, "PIN": dial_pin, "PIN by INFO": dial_pin_by_info,
             "transfer": transfer, "be transferred": be_transferred}


def check(node, kind, folder, ports, options):
    """Returns the result of each ability: `pass`, `FAIL`, or `-` if the phone lacks it."""
    results = {}
    for name, ability in ABILITIES.items():
        if name in kind.lacks or (kind.needs_account and ability is not register) or options.only not in (None, name):
            results[name] = "-"
            continue
        begin = time.monotonic()
        try:
            with Bench(node, kind, name, folder, ports, options) as bench:
                ability(bench)
            results[name] = "pass"
        except (phones.PhoneError, AssertionError, OSError) as error:
            results[name] = "FAIL"
            print(f"{kind.__name__} cannot {name}: {error}", file=sys.stderr, flush=True)
        print(f"{kind.__name__}: {name}: {results[name]} in {time.monotonic() - begin:.1f} s", flush=True)
    return results


def print_table(results):
    width = max(map(len, results))
    print("\n" + " " * width, *ABILITIES, sep="  ")
    for phone, abilities in results.items():
        print(phone.ljust(width), *(abilities[name].ljust(len(name)) for name in ABILITIES), sep="  ")


def installed(names):
    """Returns the phones whose programs are installed. A missing one is an error in CI."""
    missing = {name: phones.ALL[name].missing() for name in names}
    for name, part in missing.items():
        if part:
            print(f"SKIPPED: {name} needs {part}; tests/setup installs it", flush=True)
    if any(missing.values()) and os.environ.get("CI"):
        sys.exit(1)
    return [phones.ALL[name] for name in names if not missing[name]]


def unexpected_ends(node):
    """Returns the calls that ended for an unexpected reason."""
    return [call for call in node.calls("ended") if call["reason"] not in EXPECTED_REASONS]


def main():
    parser = argparse.ArgumentParser(prog="tests/phones/run", description=__doc__)
    parser.add_argument("phones", nargs="*", help=f"phones to check: {', '.join(phones.ALL)}; all by default")
    parser.add_argument("--hold", type=float, default=120, metavar="SECONDS", help="how long calls are held; 120 by default")
    parser.add_argument("--only", choices=ABILITIES, help="check one ability")
    parser.add_argument("--transport", choices=["udp", "tcp"], default="udp")
    parser.add_argument("--port", type=int, default=27000, help="the first of 3,000 ports that are used; 27000 by default")
    options = parser.parse_args()
    if unknown := set(options.phones) - set(phones.ALL):
        parser.error(f"phones: {', '.join(unknown)} is unknown; known are {', '.join(phones.ALL)}")
    kinds = installed(options.phones or phones.ALL)
    folder = tempfile.mkdtemp(prefix="tandem-phones-")
    # The media timeout must be able to end a held call, if holding does not stop it.
    media_timeout = max(1, min(15, int(options.hold / 3)))
    node = Node(folder, f"{options.port}-{options.port + 999}", media_timeout)
    ports = itertools.count(options.port + 1000, phones.PORTS)
    try:
        node.api("CreateSIPInboundTrunk", {"trunk": {"name": "phones", "numbers": [ECHO, ECHO_WITH_PIN], "allowed_addresses": LOOPBACK}})
        for number, pin in ((ECHO, ""), (ECHO_WITH_PIN, PIN)):
            node.api("CreateSIPDispatchRule", {"dispatch_rule": {
                "name": number, "numbers": [number], "rule": {"dispatchRuleDirect": {"roomName": "echo", "pin": pin}}}})
        with ThreadPoolExecutor(len(kinds) or 1) as pool:
            checks = [pool.submit(check, node, kind, folder, ports, options) for kind in kinds]
            results = {kind.__name__: result.result() for kind, result in zip(kinds, checks)}
        unexpected = unexpected_ends(node)
    finally:
        node.close()
    if results:
        print_table(results)
    for ended in unexpected:
        print(f"The node ended a call of {ended.get('from')} to {ended.get('to')}: {ended['reason']} ({ended.get('cause')})")
    if unexpected or any("FAIL" in abilities.values() for abilities in results.values()):
        sys.exit(f"Logs and recordings: {folder}")
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
