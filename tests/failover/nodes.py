"""Nodes that tests kill, pause and restart, on default settings except for `sip.answer`."""
import http.server
import json
import os
import random
import re
import subprocess
import threading
import time
import urllib.request
from pathlib import Path

import node

TANDEM = os.path.abspath(os.environ.get("TANDEM", "target/release/tandem"))
ECHO, MEETING = "+49300", "+49301"


def until(what, condition, seconds=30):
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except OSError:
            pass
        time.sleep(0.02)
    raise AssertionError(f"not within {seconds} s: {what}")


class Gateway(node.Node):
    def __init__(self, nodes, number, in_cluster):
        self.folder, self.name, self.ip = nodes.folder, f"n{number}", f"{nodes.network}.{number}"
        self.http, self.sip = f"http://{self.ip}:7880", dict.fromkeys(("udp", "tcp"), f"{self.ip}:5060")
        nodes.tandem("cluster", "cert", "node", self.name, "--dir", ".")
        cluster = (f'[cluster]\nname = "test"\nlisten = "{self.ip}:7883"\n'
                   f'[cluster.tls]\nca = "ca.pem"\ncert = "{self.name}.pem"\nkey = "{self.name}.key"\n')
        listeners = "".join(f'[[sip.listeners]]\ntransport = "{name}"\naddress = "{address}"\n' for name, address in self.sip.items())
        (self.folder / f"{self.name}.toml").write_text(
            f'[node]\nid = {number}\nregion = "{self.name}"\n{cluster if in_cluster else ""}[http]\nlisten = "{self.ip}:7880"\n'
            f'[grpc]\nlisten = "{self.ip}:7882"\n[webrtc]\nlisten = "{self.ip}:7885"\n[sip]\nanswer = "at-once"\n{listeners}'
            f'[sip.tls]\nlisten = ["{self.ip}:5061"]\ncert = "sip.pem"\nkey = "sip.key"\nca = "sip.pem"\n'
            f'[storage]\ndir = "{self.name}"\n[secrets]\nkey_file = "vault.key"\n[api.keys]\n{node.KEY} = "{node.SECRET}"\n'
            f'[webhooks]\nurls = ["http://127.0.0.1:{nodes.receiver.server_port}/"]\nallowed_networks = ["127.0.0.0/8"]\n')

    def start(self):
        with open(self.folder / f"{self.name}.log", "a") as log:
            self.process = subprocess.Popen([TANDEM, "serve", "--config", f"{self.name}.toml"], cwd=self.folder, stdout=log, stderr=log)
        until(f"{self.name} starts", lambda: self.metric('tandem_failover_protected{place="disk"}'))

    def kill(self):
        self.process.kill()
        self.process.wait()

    def call_out(self, address, transport, room, number, **more):
        trunk = {"address": address, "transport": f"SIP_TRANSPORT_{transport.upper()}", "numbers": ["+49302"],
                 "auth_username": "tandem", "auth_password": "password"}
        trunk = self.api("CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]
        self.api("CreateSIPParticipant", {"sip_trunk_id": trunk, "sip_call_to": number, "room_name": room, **more})

    def metric(self, name):
        with urllib.request.urlopen(self.http + "/metrics", timeout=5) as page:
            found = re.search(f"^{re.escape(name)} (.*)", page.read().decode(), re.M)
        return float(found[1]) if found else 0

    def expect_copies(self, holder, count):
        until(f"{self.name} is {holder} of {count} calls", lambda: self.metric(f'tandem_failover_copies{{holder="{holder}"}}') == count)


class Nodes(list):
    """The first node leads, and each node stands by for the one before it. `events` has the webhooks by their ids."""

    def __init__(self, folder):
        self.folder, self.network = Path(folder), f"127.{random.randrange(200, 250)}.{random.randrange(256)}"
        self.folder.mkdir()
        events = self.events = {}

        class Receiver(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                events[event["id"]] = event
                self.send_response_only(204)
                self.end_headers()

        self.receiver = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
        threading.Thread(target=self.receiver.serve_forever, daemon=True).start()

    def start(self, count):
        self.tandem("cluster", "cert", "ca", "--dir", ".")
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=sip -keyout sip.key -out sip.pem "
                       "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE".split(), cwd=self.folder, check=True, capture_output=True)
        (self.folder / "vault.key").touch(0o600)
        (self.folder / "vault.key").write_text(os.urandom(32).hex())
        for number in range(1, count + 1):
            self.append(Gateway(self, number, count > 1))
            self[-1].start()
            if count > 1:
                self.tandem("cluster", *(["init"] if number == 1 else ["join", self[-1].http]), "--url", self[0].http)
        trunk = {"numbers": [ECHO, MEETING], "allowed_addresses": ["127.0.0.0/8"], "media_encryption": "SIP_MEDIA_ENCRYPT_ALLOW"}
        self[0].api("CreateSIPInboundTrunk", {"trunk": trunk})
        for number, room in (ECHO, "echo"), (MEETING, "meeting"):
            self[0].api("CreateSIPDispatchRule", {"dispatch_rule": {"numbers": [number], "rule": {"dispatchRuleDirect": {"roomName": room}}}})
        return self

    def tandem(self, *arguments):
        keys = {"LIVEKIT_API_KEY": node.KEY, "LIVEKIT_API_SECRET": node.SECRET}
        subprocess.run([TANDEM, *arguments], cwd=self.folder, env={**os.environ, **keys}, check=True, stdout=subprocess.DEVNULL)

    def call_ends(self):
        return sorted(event["call"]["reason"] for event in list(self.events.values()) if event["event"] == "call_ended")

    def close(self):
        for gateway in self:
            gateway.kill()
        self.receiver.shutdown()
