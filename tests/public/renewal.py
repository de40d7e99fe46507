"""The time of a certificate's renewal, against a CA that advises by ARI and refuses every order."""
import base64
import http.server
import json
import os
import re
import ssl
import subprocess
import threading

from cas import ACME_PORT, FileCa
from internet import DOMAIN, OUTSIDE_IP, simulated_internet
from kit.wait import until
from public_node import NOBODY, PublicNode

URL = f"https://{OUTSIDE_IP}:{ACME_PORT}"
PAST_WINDOW = {"start": "2020-01-01T00:00:00Z", "end": "2020-01-02T00:00:00Z"}


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, status, body, **fields):
        self.server.user_agents.add(self.headers["User-Agent"])
        content = json.dumps(body).encode() if body else b""
        self.send_response(status)
        for name, value in {"Replay_Nonce": "AAAA", "Content_Length": len(content), **fields}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        self.wfile.write(content)

    def do_HEAD(self):
        self.respond(200, None)

    def do_GET(self):
        if self.path == "/dir":
            self.respond(200, {name: f"{URL}/{name}" for name in ("newNonce", "newAccount", "newOrder", "renewalInfo")})
        else:
            self.server.asked_about.append(self.path.rpartition("/")[2])
            self.respond(200, {"suggestedWindow": PAST_WINDOW}, Retry_After="21600")

    def do_POST(self):
        payload = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["payload"]
        if self.path == "/newAccount":
            self.respond(201, {"status": "valid"}, Location=f"{URL}/account")
        else:
            self.server.orders.append(json.loads(base64.urlsafe_b64decode(payload + "==")))
            self.respond(429, {"type": "urn:ietf:params:acme:error:rateLimited", "detail": "too many"}, Retry_After="7200")

    def log_message(self, *_):
        pass


def start_ca(internet, files):
    with internet.outside.inside():
        server = internet.cleanup.enter_context(http.server.HTTPServer((OUTSIDE_IP, ACME_PORT), Handler))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*files.issue(f"IP:{OUTSIDE_IP}"))
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.orders, server.asked_about, server.user_agents = [], [], set()
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.1}, daemon=True).start()
    internet.cleanup.callback(server.shutdown)
    return server


def ari_id(certificate):
    """RFC 9773 §4.1."""
    text = subprocess.check_output(["openssl", "x509", "-in", certificate, "-noout", "-serial", "-ext", "authorityKeyIdentifier"], text=True)
    serial = int(re.search(r"serial=(\w+)", text)[1], 16)
    key = bytes.fromhex(re.search(r"(\w\w:){19}\w\w", text)[0].replace(":", ""))
    parts = key, serial.to_bytes(serial.bit_length() // 8 + 1, "big")
    return ".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)


def early_renewal_obeys_retry_after_across_a_restart():
    def next_orders():
        return re.findall(r"too many.*the next order is at ([\w:-]+)", node.log_file.read_text())

    with simulated_internet() as internet:
        files = FileCa(internet.folder)
        ca = start_ca(internet, files)
        node = PublicNode(internet, files, "--init", "--acme-directory", f"{URL}/dir", "--acme-ca", files.root)
        certificate, key = files.issue(f"DNS:{DOMAIN}")
        store = node.storage / "acme" / re.sub(r"\W", "-", f"{OUTSIDE_IP}:{ACME_PORT}/dir")
        store.mkdir(parents=True)
        (store / f"{DOMAIN}.pem").write_text(certificate.read_text() + key.read_text())
        for folder in node.storage, store.parent, store:
            os.chown(folder, NOBODY, NOBODY)

        node.launch()
        until("the order fails", next_orders)
        node.kill()
        node.launch()
        until("the node reports its pause again", lambda: len(next_orders()) == 2)

        assert len(set(next_orders())) == 1, next_orders()
        assert [order.get("replaces") for order in ca.orders] == [ari_id(certificate)], ca.orders
        assert set(ca.asked_about) == {ari_id(certificate)}
        assert all(agent.startswith("tandem/") for agent in ca.user_agents), ca.user_agents


TESTS = [early_renewal_obeys_retry_after_across_a_restart]
