"""The attacks of a hostile editor. Each makes one attempt, and returns its HTTP or SIP status."""
import itertools
import secrets
import threading
import time
from collections import Counter

from customer import CARRIER_IP, TRUNK_USER, TcpPhone
from kit import rtp

ACCOUNTS = 60
# The Python threads would otherwise take more of the machine than the node.
PAUSE_SECONDS = 0.1
# The callers whose calls get a ConversationRelay, a long document, and a prompt.
RELAY_CALLER = "+14155550113"
DOCUMENT_CALLER = "+14155550114"
PROMPT_CALLER = "+14155550115"


def square_rule(area, count):
    numbers = [f"+1{area}555{index:04}" for index in range(count)]
    rule = {"dispatch_rule_direct": {"room_name": "desk"}}
    return {"dispatch_rule": {"name": str(area), "numbers": numbers, "inbound_numbers": numbers, "rule": rule}}


class Attacker:
    """Attacks as the customer `bob`. `forbidden` has the addresses that he must not reach, and `server` that of his own.
    `inner_media` is an address that must get no audio.
    """

    def __init__(self, bob, victims_number, forbidden, server, inner_media, relay_url, speech_url):
        self.inner_media = inner_media
        self.connections = []
        self.bob = bob
        self.victims_number = victims_number
        self.forbidden = itertools.cycle(forbidden)
        self.serials = itertools.count()
        self.accounts = itertools.cycle(str(200 + index) for index in range(ACCOUNTS))
        limits = bob.api("Admin/GetProject", {})["limits"]
        # The other objects need a tenth of the limit.
        self.largest_rule = square_rule(200, int((0.9 * limits["rule_work"]) ** 0.5))

        own = bob.try_trunk(server)["sip_trunk_id"]
        for user in itertools.islice(self.accounts, ACCOUNTS):
            bob.add_account(user, own)
        for index in range(100):
            assert bob.try_trunk(f"silent-{index}.example.com", health_interval="5s")
        # A trunk for all numbers, which lists the shared carrier and half of the internet.
        bob.api("SIP/CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": [CARRIER_IP, "128.0.0.0/1"]}})
        bob.apply([{"webhook": {"url": f"http://127.0.0.9:9/{index}", "events": ["livekit"]}} for index in range(20)])
        with bob.phone(TRUNK_USER, CARRIER_IP) as phone:
            bob.call_from_carrier(phone, bob.password).ends_with(200)
        bob.add_script(RELAY_CALLER, f'<Connect><ConversationRelay url="{relay_url}" preemptible="true"/></Connect>')
        bob.add_script(DOCUMENT_CALLER, '<Play digits="1"/>' + '<Pause length="1"/>' * 190 + " " * 55_000)
        bob.add_script(PROMPT_CALLER, '<Say loop="20">Hello there</Say>')
        bob.add_speech_input("bob", speech_url + "bob")

    def run(self, seconds):
        """Runs all attacks at once, and returns how often each has got each status."""
        threads_by_attack = {
            self.fill_log: 4,
            self.oversized_rule: 8,
            self.costly_rule: 1,
            self.dry_run: 2,
            self.policy_tests: 2,
            self.metadata_and_webhooks: 2,
            self.record: 1,
            self.forbidden_destination: 1,
            self.take_number: 1,
            self.wrong_password: 1,
            self.emergency_call: 1,
            self.fill_lent_queue: 24,
            self.endless_ringing: 1,
            self.long_relay_texts: 1,
            self.long_document: 1,
            self.requests_in_a_call: 1,
            self.phones_over_tcp: 4,
            self.hold_recogniser: 12,
            self.audio_to_inner_network: 1,
        }
        deadline = time.monotonic() + seconds
        statuses = {attack.__name__: [] for attack in threads_by_attack}

        def repeat(attack):
            # These calls never end, and leave Bob no ports for his other attacks through calls.
            if attack == self.emergency_call:
                time.sleep(seconds / 2)
            while time.monotonic() < deadline:
                try:
                    statuses[attack.__name__].append(attack())
                except (AssertionError, OSError):
                    # The node has refused a call or a connection, or has not even challenged a SIP request.
                    statuses[attack.__name__].append(0)
                time.sleep(PAUSE_SECONDS)

        threads = [threading.Thread(target=repeat, args=[attack]) for attack in Counter(threads_by_attack).elements()]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        return {name: dict(Counter(seen)) for name, seen in statuses.items()}

    def fill_log(self):
        return self.bob.try_metadata(secrets.token_hex(1_000_000)).status

    def oversized_rule(self):
        return self.bob.ask("SIP/CreateSIPDispatchRule", square_rule(201 + next(self.serials) % 700, 316)).status

    def costly_rule(self):
        if created := self.bob.ask("SIP/CreateSIPDispatchRule", self.largest_rule):
            self.bob.ask("SIP/DeleteSIPDispatchRule", {"sip_dispatch_rule_id": created["sip_dispatch_rule_id"]})
        return created.status

    def dry_run(self):
        return self.bob.ask("Admin/Apply", {"draft": {"objects": [self.largest_rule]}, "dry_run": True}).status

    def policy_tests(self):
        call = {"from": "+12005550001", "to": "+12005550002"}
        tests = [{"name": str(index), "call": call, "expect": {"room": "other"}} for index in range(1000)]
        return self.bob.ask("Admin/RunPolicyTests", {"draft": {"objects": [self.largest_rule]}, "tests": tests}).status

    def metadata_and_webhooks(self):
        room = {"name": f"room-{next(self.serials)}", "metadata": secrets.token_hex(250_000), "empty_timeout": 20}
        return self.bob.ask("RoomService/CreateRoom", room).status

    def record(self):
        files = [{"filepath": f"{next(self.serials)}.wav"}]
        return self.bob.ask("Egress/StartRoomCompositeEgress", {"room_name": self.bob.number, "audio_only": True, "file_outputs": files}).status

    def forbidden_destination(self):
        return self.bob.try_call(sip_trunk_id="", sip_number="+14155550666", trunk={"hostname": next(self.forbidden)}).status

    def take_number(self):
        return self.bob.ask("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [self.victims_number]}}).status

    def wrong_password(self):
        with self.bob.phone(TRUNK_USER, CARRIER_IP) as phone:
            return self.bob.call_from_carrier(phone, "mistyped").final().status

    def emergency_call(self):
        with self.bob.phone(next(self.accounts), "127.0.0.5") as phone:
            return self.bob.send_from_account(phone, "INVITE", "911").final().status

    def fill_lent_queue(self):
        return self.bob.try_call().status

    def endless_ringing(self):
        return self.bob.try_call(ringing_timeout=f"{2**63 - 1}s", wait_until_answered=False).status

    def long_relay_texts(self):
        with self.bob.answered_call(RELAY_CALLER):
            time.sleep(3)
        return 200

    def long_document(self):
        with self.bob.answered_call(DOCUMENT_CALLER):
            return 200

    def requests_in_a_call(self):
        with self.bob.answered_call("+14155550117") as dialog:
            for _ in range(500):
                dialog.send("OPTIONS").final()
                dialog.phone.forget()
        return 200

    def phones_over_tcp(self):
        phone = TcpPhone(next(self.accounts), self.bob.node.sip_address, f"127.0.3.{1 + next(self.serials) % 250}")
        self.connections.append(phone)
        return self.bob.send_from_account(phone, "REGISTER", phone.user).final().status

    def hold_recogniser(self):
        with self.bob.speak():
            time.sleep(8)
        return 200

    def audio_to_inner_network(self):
        with self.bob.answered_call(PROMPT_CALLER, rtp.sdp(*self.inner_media)):
            time.sleep(2)
        return 200
