"""Three nodes on free loopback addresses, and phones that measure the gaps in their audio."""
import base64
import hmac
import json
import os
import random
import re
import socket
import struct
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TANDEM = os.path.abspath(os.environ.get("TANDEM", ROOT / "target/release/tandem"))
NODES = 1, 2, 3
os.environ.update(LIVEKIT_API_KEY="devkey", LIVEKIT_API_SECRET="secret")


def until(what, attempt, seconds=40):
    deadline = time.monotonic() + seconds
    while not (found := attempt()):
        assert time.monotonic() < deadline, f"{what}: not within {seconds} s"
        time.sleep(0.02)
    return found


def token(room):
    def encoded(octets):
        return base64.urlsafe_b64encode(octets).rstrip(b"=")

    grants = dict.fromkeys(["roomJoin", "roomList", "roomCreate", "roomAdmin"], True) | {"room": room}
    claims = {"iss": "devkey", "sub": "client", "exp": int(time.time()) + 600, "sip": {"admin": True}, "video": grants}
    signed = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (signed + b"." + encoded(hmac.digest(b"secret", signed, "sha256"))).decode()


class Cluster:
    def __init__(self, settings=""):
        """`settings` are further lines of each node's configuration."""
        self.settings = settings

    def __enter__(self):
        self.folder, self.net, self.processes = tempfile.TemporaryDirectory(), f"127.79.{random.randrange(256)}", {}
        return self

    def __exit__(self, *_):
        for node in list(self.processes):
            self.kill(node)
        self.folder.cleanup()

    def create(self, binary):
        for node in NODES:
            self.start(node, binary, "healthz")
        self.command(1, "cluster", "init")
        for node in NODES[1:]:
            self.command(1, "cluster", "join", self.url(node))
        self.write("CreateSIPInboundTrunk", {"trunk": {"name": "phones", "allowed_addresses": ["127.0.0.0/8"]}})
        self.write("CreateSIPDispatchRule", {"rule": {"dispatchRuleCallee": {}}})
        self.await_revision()

    def url(self, node):
        return f"http://{self.net}.{node}:7880"

    def start(self, node, binary=TANDEM, page="readyz"):
        ip, config = f"{self.net}.{node}", Path(self.folder.name, f"{node}.toml")
        config.write_text(f"""
            node.id = {node}
            cluster = {{name = "test", listen = "{ip}:7883"}}
            http.listen = "{ip}:7880"
            grpc.listen = "{ip}:7882"
            webrtc.listen = "{ip}:7885"
            sip.answer = "at-once"
            sip.listeners = [{{transport = "udp", address = "{ip}:5060"}}]
            storage.dir = "{self.folder.name}/data-{node}"
            secrets.key_env = "VAULT_KEY"
            api.keys.devkey = "secret"
            {self.settings}
        """)
        self.processes[node] = subprocess.Popen(
            [binary, "serve", "--config", config], env=os.environ | {"VAULT_KEY": "ab" * 32},
            stdout=subprocess.DEVNULL, stderr=None if os.environ.get("VERBOSE") else subprocess.DEVNULL)
        until(f"node {node} starts", lambda: self.request(node, page)[0] == 200)

    def kill(self, node, signal=9):
        self.processes[node].send_signal(signal)
        self.processes.pop(node).wait()

    def command(self, node, *arguments):
        return subprocess.check_output([TANDEM, *arguments, "--url", self.url(node)], text=True)

    def request(self, node, path, body=None):
        headers = {"Authorization": f"Bearer {token((body or {}).get('room', ''))}", "Content-Type": "application/json"}
        request = urllib.request.Request(f"{self.url(node)}/{path}", None if body is None else json.dumps(body).encode(), headers)
        try:
            return 200, urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=20).read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError as error:
            return 0, str(error)

    def ask(self, node, method, body):
        status, text = self.request(node, f"twirp/{method}", body)
        assert status == 200, f"{method}: {text}"
        return json.loads(text)

    def write(self, method, body):
        return self.ask(min(self.processes), f"livekit.SIP/{method}", body)

    def await_revision(self):
        def revisions():
            return {self.ask(node, "tandem.admin.v1.Admin/ClusterStatus", {})["revision"] for node in self.processes}

        until("all nodes have the same revision", lambda: len(revisions()) == 1)

    def lead(self, node):
        path = "twirp/tandem.admin.v1.Admin/ClusterTransferLeader"
        until(f"node {node} leads", lambda: self.request(node, path, {"node_id": node})[0] == 200)


class Phone:
    """Calls the room that is named like `number`, and sends a loud square wave."""

    def __init__(self, cluster, node, user, number):
        self.sip, self.rtp = (socket.socket(type=socket.SOCK_DGRAM) for _ in range(2))
        self.sip.connect((f"{cluster.net}.{node}", 5060))
        self.sip.settimeout(10)
        ip, port = self.sip.getsockname()
        self.rtp.bind((ip, 0))
        self.uri, self.own = f"sip:{number}@{cluster.net}.{node}", f"{ip}:{port}"
        self.user, self.to, self.heard_at, self.is_over = user, f"<{self.uri}>", 0, False
        self.send("INVITE", 1, f"v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\nm=audio {self.rtp.getsockname()[1]} RTP/AVP 0\r\n")
        while (answer := self.sip.recv(4096).decode()).startswith("SIP/2.0 1"):
            pass
        assert answer.startswith("SIP/2.0 200"), answer
        self.to = re.search(r"\nTo: (.*)\r", answer)[1]
        self.media = re.search(r"c=IN IP4 (\S+)", answer)[1], int(re.search(r"m=audio (\d+)", answer)[1])
        self.send("ACK", 1)
        for work in self.talk, self.listen:
            threading.Thread(target=work, daemon=True).start()

    def send(self, method, cseq, body=""):
        self.sip.send((
            f"{method} {self.uri} SIP/2.0\r\nVia: SIP/2.0/UDP {self.own};branch=z9hG4bK{random.getrandbits(64)}\r\nMax-Forwards: 70\r\n"
            f"From: <sip:{self.user}@phone>;tag=1\r\nTo: {self.to}\r\nCall-ID: {self.own}\r\nCSeq: {cseq} {method}\r\n"
            f"Contact: <sip:{self.own}>\r\nContent-Type: application/sdp\r\nContent-Length: {len(body)}\r\n\r\n{body}").encode())

    def talk(self):
        begun, count = time.monotonic(), 0
        while not self.is_over:
            self.rtp.sendto(struct.pack("!BBHII", 0x80, 0, count, count * 160, 1) + (b"\x20" * 8 + b"\xa0" * 8) * 10, self.media)
            count += 1
            time.sleep(max(0, begun + count * 0.02 - time.monotonic()))

    def listen(self):
        while not self.is_over:
            if any(octet & 0x7F < 0x50 for octet in self.rtp.recv(2048)[12:]):
                self.heard_at = time.monotonic()

    def hang_up(self):
        self.is_over = True
        self.send("BYE", 2)


def audio_returns(phones):
    """Returns the seconds from now until the end of the last gap, once all phones have heard audio for a second."""
    begun = last_gap = time.monotonic()
    while (now := time.monotonic()) < last_gap + 1:
        assert now < begun + 40, "the audio does not return"
        if any(now - phone.heard_at > 0.1 for phone in phones):
            last_gap = now
        time.sleep(0.005)
    return last_gap - begun
