"""A node for tests with phones of other projects: it starts `tandem serve` and calls its API."""
import base64
import hashlib
import hmac
import json
import os
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path

KEY, SECRET = "devkey", "secret"


class Api:
    def __init__(self, http):
        self.http = http

    def api(self, method, body, service="livekit.SIP"):
        def part(value):
            return base64.urlsafe_b64encode(value).rstrip(b"=").decode()

        room = body.get("room_name") or body.get("room") or ""
        claims = {"iss": KEY, "exp": int(time.time()) + 600, "sip": {"admin": True, "call": True},
                  "video": {"roomCreate": True, "roomList": True, "roomAdmin": True, "room": room}}
        token = part(b'{"alg":"HS256","typ":"JWT"}') + "." + part(json.dumps(claims).encode())
        token += "." + part(hmac.new(SECRET.encode(), token.encode(), hashlib.sha256).digest())
        request = urllib.request.Request(f"{self.http}/twirp/{service}/{method}", json.dumps(body).encode(),
                                         {"Content-Type": "application/json", "Authorization": "Bearer " + token})
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                return json.loads(answer.read() or b"{}")
        except urllib.error.HTTPError as error:
            raise AssertionError(f"{method}: {error.code} {error.read().decode()}") from None

    def calls(self, which):
        return self.api("ListCalls", {"which": which, "limit": 1000}, "tandem.admin.v1.Admin").get("calls", [])


class Node(Api):
    def __init__(self, folder, rtp_ports, media_timeout, host="127.0.0.1", answer="at-once", sections="", rtp="", sip=""):
        self.folder = Path(folder)
        program = os.environ.get("TANDEM") or Path(__file__).parents[2] / "target/debug/tandem"
        bracketed = f"[{host}]" if ":" in host else host
        listeners = "".join(f'[[sip.listeners]]\ntransport = "{transport}"\naddress = "{bracketed}:0"\n' for transport in ("udp", "tcp"))
        config = self.folder / "node.toml"
        config.write_text(
            f'[http]\nlisten = "127.0.0.1:0"\n[grpc]\nlisten = "127.0.0.1:0"\n[storage]\ndir = "{self.folder}/data"\n[api.keys]\n{KEY} = "{SECRET}"\n'
            f'[rtp]\n{rtp}ports = "{rtp_ports}"\nmedia_timeout = "{media_timeout}s"\n[sip]\n{sip}answer = "{answer}"\n{listeners}{sections}', encoding="utf-8")
        log = open(self.folder / "node.log", "w", encoding="utf-8")
        self.process = subprocess.Popen([str(program), "serve", "--config", str(config)], stdout=subprocess.PIPE, stderr=log, text=True)
        self.sip = {}
        for line in self.process.stdout:
            words = line.split()
            if words[:1] == ["HTTP"]:
                super().__init__(words[1])
            if words[:1] == ["gRPC"]:
                self.grpc = words[1]
            if words[:1] == ["SIP"]:
                self.sip[words[1].lower()] = words[2]
            if words[:1] == ["RTP"]:
                break

    def uri(self, number, transport="udp"):
        return f"sip:{number}@{self.sip[transport]}" + (f";transport={transport}" if transport != "udp" else "")

    def close(self):
        self.process.terminate()
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
