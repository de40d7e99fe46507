"""Stand-ins for the services that tell a host its public address. Host 10.0.0.N has the address 203.0.113.N."""

import socket
import struct
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from socketserver import BaseRequestHandler, UDPServer

from release import BRIDGE, GATEWAY, ip

METADATA = "169.254.169.254"
STUN = f"{GATEWAY}:3478"
AWS_TOKEN = "AQAEAFoo_bar-1=="
GCP_PATH = "/computeMetadata/v1/instance/network-interfaces/0/access-configs/0/external-ip"


def public_ip(host):
    return host.replace("10.0.0.", "203.0.113.")


class Metadata(BaseHTTPRequestHandler):
    def do_PUT(self):
        if self.path == "/latest/api/token" and self.headers["X-aws-ec2-metadata-token-ttl-seconds"]:
            self._respond(AWS_TOKEN)
        else:
            self.send_error(400)

    def do_GET(self):
        is_aws = self.path == "/latest/meta-data/public-ipv4" and self.headers["X-aws-ec2-metadata-token"] == AWS_TOKEN
        is_gcp = self.path == GCP_PATH and self.headers["Metadata-Flavor"] == "Google"
        if is_aws or is_gcp or self.path == "/plain":
            self._respond(public_ip(self.client_address[0]))
        elif self.path == "/page":
            self._respond("<html>Sign in</html>")
        else:
            self.send_error(401)

    def _respond(self, text):
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


class Stun(BaseRequestHandler):
    """Answers with XOR-MAPPED-ADDRESS (RFC 8489 §14.2)."""

    def handle(self):
        request, server = self.request
        host, port = self.client_address
        cookie = int.from_bytes(request[4:8])
        address = int.from_bytes(socket.inet_aton(public_ip(host)))
        attribute = struct.pack("!HHHHI", 0x0020, 8, 1, port ^ (cookie >> 16), address ^ cookie)
        server.sendto(struct.pack("!HH", 0x0101, len(attribute)) + request[4:20] + attribute, self.client_address)


def start():
    """The servers run until the test's process ends."""
    ip(f"address add {METADATA}/32 dev {BRIDGE}")
    for server in [HTTPServer((METADATA, 80), Metadata), UDPServer((GATEWAY, 3478), Stun)]:
        threading.Thread(target=server.serve_forever, daemon=True).start()
