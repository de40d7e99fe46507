"""A node whose WebRTC clients send to a proxy."""
import contextlib
import json
import os
import secrets
import socket
import subprocess
import tempfile
import urllib.request
from pathlib import Path

from livekit import api

from link import Proxy
from phone import until

HOST = "127.0.0.1"
PROXY_HOST = "127.0.0.2"
KEY = "quality"
SECRET = secrets.token_hex(16)


def free_port():
    while True:
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp, contextlib.suppress(OSError):
            tcp.bind((HOST, 0))
            udp.bind(tcp.getsockname())
            return tcp.getsockname()[1]


def token(room):
    grants = api.VideoGrants(room_join=True, room=room)
    return api.AccessToken(KEY, SECRET).with_identity("agent").with_grants(grants).to_jwt()


class Node:
    """A context manager. A call enters the room that is named like the called number."""

    def __init__(self, binary):
        self.binary = os.path.abspath(binary)
        self.http_port = free_port()
        self.url = f"http://{HOST}:{self.http_port}"
        self.sip = (HOST, free_port())
        self.webrtc_port = free_port()
        self.proxy = Proxy((HOST, self.webrtc_port))

    async def __aenter__(self):
        with contextlib.ExitStack() as cleanup:
            folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
            (folder / "node.toml").write_text(self.config(folder))
            command = [self.binary, "serve", "--config", "node.toml"]
            process = cleanup.enter_context(subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL))
            cleanup.callback(process.kill)
            await self.proxy.listen((PROXY_HOST, self.webrtc_port))
            await until("the node is ready", self.is_ready)
            self.create(["trunk", "in"], {"trunk": {"name": "callers", "allowed_addresses": ["127.0.0.0/8"]}})
            self.create(["rule"], {"dispatch_rule": {"rule": {"dispatchRuleCallee": {}}}})
            self.cleanup = cleanup.pop_all()
        return self

    async def __aexit__(self, *_):
        self.cleanup.close()

    def config(self, folder):
        return f"""
            api.keys.{KEY} = "{SECRET}"
            storage.dir = "{folder}/data"
            telemetry.log = "warn"
            http.listen = "{HOST}:{self.http_port}"
            grpc.listen = "{HOST}:0"
            sip.listeners = [{{transport = "udp", address = "{HOST}:{self.sip[1]}"}}]
            webrtc = {{listen = "{HOST}:{self.webrtc_port}", advertised_ip = "{PROXY_HOST}", tcp_port = 0}}
        """

    def is_ready(self):
        with contextlib.suppress(OSError), urllib.request.urlopen(f"{self.url}/readyz"):
            return True

    def create(self, command, request):
        environment = {"LIVEKIT_URL": self.url, "LIVEKIT_API_KEY": KEY, "LIVEKIT_API_SECRET": SECRET}
        subprocess.run([self.binary, *command, "create", "-"], input=json.dumps(request).encode(), env=environment,
                       stdout=subprocess.DEVNULL, check=True)
