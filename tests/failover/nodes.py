"""Nodes that tests kill, pause and restart, on default settings except for `sip.answer` and `limits.thread_load`."""
import functools
import subprocess

from kit import wait
from kit.cluster import Cluster
from kit.node import Node
from kit.resources import own_network
from kit.webhooks import Webhooks

ECHO, MEETING = "+49300", "+49301"
TLS_PORT = 5061

until = functools.partial(wait.until, seconds=30)


class Gateway(Node):
    """A node in a region of its own, with SIP over TLS."""

    def default_settings(self):
        tls = {"listen": [f"{self.ip}:{TLS_PORT}"], "cert": "sip.pem", "key": "sip.key", "ca": "sip.pem"}
        return super().default_settings() | {"node.region": f"n{self.number}", "sip.tls": tls}

    def await_start(self):
        super().await_start()
        until(f"{self} keeps its calls on disk", lambda: self.metric('tandem_failover_protected{place="disk"}'))

    def call_out(self, address, transport, room, number, **more):
        trunk = {"address": address, "transport": f"SIP_TRANSPORT_{transport.upper()}", "numbers": ["+49302"],
                 "auth_username": "tandem", "auth_password": "password"}
        trunk = self.api("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]
        self.api("SIP/CreateSIPParticipant", {"sip_trunk_id": trunk, "sip_call_to": number, "room_name": room, **more})

    def has_copies(self, holder, count):
        return self.is_running() and (self.metric(f'tandem_failover_copies{{holder="{holder}"}}') or 0) == count

    def expect_copies(self, holder, count):
        until(f"{self} is {holder} of {count} calls", lambda: self.has_copies(holder, count))


class Gateways(Cluster):
    """The first node leads. A single node has no cluster."""

    has_tls = True

    def __init__(self, count):
        super().__init__(range(1, count + 1))

    def create_nodes(self):
        self.webhooks = self.cleanup.enter_context(Webhooks())
        settings = {"webhooks.urls": [self.webhooks.url], "webhooks.allowed_networks": ["127.0.0.0/8"]}
        # The callers share the cores, so a node on a small machine would reject some of 1,000 calls.
        settings["limits.thread_load"] = 100
        network = own_network()
        return [Gateway(self.folder, settings, number, f"{network}.{number}") for number in self.numbers]

    def create_cluster(self):
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=sip -keyout sip.key -out sip.pem "
                       "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE".split(), cwd=self.folder, check=True, capture_output=True)
        first = self[1]
        if len(self.nodes) > 1:
            super().create_cluster()
        else:
            self.cleanup.enter_context(first)
        trunk = {"numbers": [ECHO, MEETING], "allowed_addresses": ["127.0.0.0/8"], "media_encryption": "SIP_MEDIA_ENCRYPT_ALLOW"}
        first.api("SIP/CreateSIPInboundTrunk", {"trunk": trunk})
        for number, room in (ECHO, "echo"), (MEETING, "meeting"):
            first.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": {"numbers": [number], "rule": {"dispatchRuleDirect": {"roomName": room}}}})

    def holder_of_copies(self, holder, count):
        """Waits for a node that is "owner" or "standby" of this many calls. Of equally distant nodes, either may stand by."""
        return until(f"a node is {holder} of {count} calls", lambda: next((node for node in self.nodes if node.has_copies(holder, count)), None))

    def call_ends(self):
        """Returns the reason of each call's end. A repeated delivery counts once."""
        events = {event["id"]: event for event in list(self.webhooks.events)}
        return sorted(event["call"]["reason"] for event in events.values() if event["event"] == "call_ended")
