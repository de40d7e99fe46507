"""Checks the abilities of other projects' phones in calls with a node, and prints a table. README.md describes them."""
import argparse
import itertools
import time
from concurrent.futures import ThreadPoolExecutor

import phones
from kit.node import Node, use_build
from kit.resources import log_tails, work_folder
from kit.runner import Runner, isolate, matching, note_skipped, say
from kit.wait import until

ECHO, ECHO_WITH_PIN, PIN = "+49300", "+49301", "1234"
LOOPBACK = ["127.0.0.0/8", "::1/128"]
# Frequencies that telephone codecs carry, and of which none is a multiple of another. Twinkle skips frames of its
# microphone, so the first two have whole periods in 10 ms.
TONES = 700, 1000, 440
# The reasons in the records of calls that ended as expected.
EXPECTED_REASONS = {"caller-hangup", "callee-hangup", "removed", "room-deleted", "transferred", "other-party-hangup"}
END_REASONS = "calls_end_for_expected_reasons"
# The node's RTP ports lie below. All ports are free, because the suite has a network of its own.
FIRST_PHONE_PORT = 28000


class Bench:
    """One check of one kind of phone, with its phones and its own room."""

    def __init__(self, node, kind, name, ports, options):
        self.node, self.kind, self.folder, self.ports, self.options = node, kind, node.folder, ports, options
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
        self.node.api("Admin/CreateSIPAccount", {"account": account})
        phone = self.phone(port=port, registrar=self.node.sip)
        phone.expect("registered")
        return phone

    def number(self, **trunk):
        """Creates a trunk and a rule that lead into the room, and returns their number."""
        number = f"+4931{next(self.ports)}"
        self.node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": number, "numbers": [number], "allowed_addresses": LOOPBACK, **trunk}})
        self.node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": {
            "name": number, "numbers": [number], "rule": {"dispatchRuleDirect": {"roomName": self.room}}}})
        return number

    def trunk_to(self, phone):
        """Returns an outbound trunk whose calls reach the phone."""
        transport = f"SIP_TRANSPORT_{phone.transport.upper()}"
        trunk = {"name": phone.number, "address": phone.address, "transport": transport, "numbers": ["+49302"]}
        return self.node.api("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]

    def call_phone(self, phone):
        """The node calls the phone into the room."""
        self.node.api("SIP/CreateSIPParticipant", {
            "sip_trunk_id": self.trunk_to(phone), "sip_call_to": phone.number, "room_name": self.room,
            "participant_identity": phone.number, "wait_until_answered": True})
        phone.expect("established")

    def call_node(self, phone, number):
        """The phone calls the node."""
        phone.command("call", self.node.uri(number, phone.transport))
        phone.expect("established")

    def expect_release(self, phone):
        """Waits until the node's call with the phone has ended. Not every phone reports the end if it hangs up itself."""
        def has_ended():
            return any(phone.number in (call.get("from"), call.get("to")) for call in self.node.calls("ended"))

        until(f"the call with {phone.number} ends", has_ended, phones.TIMEOUT_SECONDS)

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
    bench.node.api("RoomService/DeleteRoom", {"room": bench.room})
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
    answer = bench.node.api("SIP/TransferSIPParticipant", {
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


def call_with_password(bench):
    """The phone calls a trunk that has a password, and the default settings otherwise."""
    phone = bench.phone() if bench.kind.has_one_realm else bench.registered_phone()
    number = bench.number(auth_username=phone.number, auth_password=phones.PASSWORD)
    phone.command("call", bench.node.uri(number, phone.transport))
    until("the trunk admits the call", lambda: any(
        call["to"] == number and call.get("trunk_id") and call.get("room_name") and not call.get("sip_account_id")
        for call in bench.node.calls("live")), phones.TIMEOUT_SECONDS)
    bench.node.api("RoomService/DeleteRoom", {"room": bench.room})


ABILITIES = {"register": register, "password": call_with_password, "call": call, "be called": be_called, "hold": hold, "PIN": dial_pin, "PIN by INFO": dial_pin_by_info,
             "transfer": transfer, "be transferred": be_transferred}


def test_name(phone, ability):
    return f"{phone}::{ability.lower().replace(' ', '_')}"


# The phone and the ability of each test.
TESTS = {
    test_name(phone, ability): (phone, ability)
    for phone, kind in phones.ALL.items()
    for ability in ABILITIES
    if ability not in kind.lacks and (ability in ("register", "password") or not kind.needs_account)
}


def check(node, phone, ability, ports, options):
    try:
        with Bench(node, phones.ALL[phone], ability, ports, options) as bench:
            ABILITIES[ability](bench)
    except Exception as error:
        error.add_note(log_tails(node.folder))
        raise


def check_end_reasons(node):
    unexpected = [f"{call.get('from')} to {call.get('to')}: {call['reason']} ({call.get('cause')})"
                  for call in node.calls("ended") if call["reason"] not in EXPECTED_REASONS]
    assert not unexpected, f"the node has ended the calls of {unexpected}\n{log_tails(node.folder)}"


def print_table(checked, results):
    """Prints the result of each ability: `pass`, `FAIL`, or `-` if it was not checked."""
    width = max(map(len, checked), default=0)
    rows = [[" " * width, *ABILITIES]]
    for phone in checked:
        cells = {ability: {"ok": "pass", "FAILED": "FAIL"}.get(results.get(test_name(phone, ability)), "-") for ability in ABILITIES}
        rows.append([phone.ljust(width), *(cell.ljust(len(ability)) for ability, cell in cells.items())])
    say("\n".join("  ".join(row) for row in rows))


def select(filters):
    """Returns the names of the selected tests by phone. Phones whose programs are not installed are skipped."""
    names = matching([*TESTS, END_REASONS], filters)
    by_phone = {}
    # The reasons are checked after any selection. Their own name selects all calls.
    for name in TESTS if END_REASONS in names else names:
        by_phone.setdefault(TESTS[name][0], []).append(name)
    for phone in list(by_phone):
        if part := phones.ALL[phone].missing():
            note_skipped(f"{phone} needs {part}; tests/setup installs it")
            del by_phone[phone]
    return by_phone


def main():
    parser = argparse.ArgumentParser(prog="tests/phones/run", description=__doc__)
    parser.add_argument("filters", nargs="*", help="parts of the names of tests, such as diago or ::hold; all by default")
    parser.add_argument("--hold", type=float, default=120, metavar="SECONDS", help="how long calls are held; 120 by default")
    parser.add_argument("--transport", choices=["udp", "tcp"], default="udp")
    options = parser.parse_args()
    use_build("debug")
    # Some phones bind their ports on all addresses.
    isolate()
    by_phone = select(options.filters)
    if not by_phone:
        return
    # The media timeout must be able to end a held call, if holding does not stop it.
    settings = {"rtp.media_timeout": f"{max(1, min(15, int(options.hold / 3)))}s"}
    ports = itertools.count(FIRST_PHONE_PORT, phones.PORTS)
    command = f"{parser.prog} --hold {options.hold:g}" + " --transport tcp" * (options.transport == "tcp")
    names = [*itertools.chain(*by_phone.values()), END_REASONS]
    with Runner(command, names, filters=[]) as runner, work_folder() as folder, Node(folder, settings, ip="127.0.0.1") as node:
        node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": "phones", "numbers": [ECHO, ECHO_WITH_PIN], "allowed_addresses": LOOPBACK}})
        for number, pin in ((ECHO, ""), (ECHO_WITH_PIN, PIN)):
            node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": {
                "name": number, "numbers": [number], "rule": {"dispatchRuleDirect": {"roomName": "echo", "pin": pin}}}})

        def check_phone(phone):
            for name in by_phone[phone]:
                runner.run(name, check, node, *TESTS[name], ports, options)

        with ThreadPoolExecutor(len(by_phone)) as pool:
            list(pool.map(check_phone, by_phone))
        runner.run(END_REASONS, check_end_reasons, node)
        print_table(by_phone, runner.results)


if __name__ == "__main__":
    main()
