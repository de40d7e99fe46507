"""The attacks of a hostile editor. Each makes one attempt, and returns its HTTP or SIP status."""
import itertools
import secrets
import threading
import time
from collections import Counter

from customer import CARRIER_IP, TRUNK_USER

ACCOUNTS = 60
# The Python threads would otherwise take more of the machine than the node.
PAUSE_SECONDS = 0.1


def square_rule(area, count):
    numbers = [f"+1{area}555{index:04}" for index in range(count)]
    rule = {"dispatch_rule_direct": {"room_name": "desk"}}
    return {"dispatch_rule": {"name": str(area), "numbers": numbers, "inbound_numbers": numbers, "rule": rule}}


class Attacker:
    """Attacks as the customer `bob`. `forbidden` has the addresses that he must not reach, and `server` that of his own."""

    def __init__(self, bob, victims_number, forbidden, server):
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
        }
        deadline = time.monotonic() + seconds
        statuses = {attack.__name__: [] for attack in threads_by_attack}

        def repeat(attack):
            while time.monotonic() < deadline:
                try:
                    statuses[attack.__name__].append(attack())
                except AssertionError:
                    # The node has not even challenged a SIP request.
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
