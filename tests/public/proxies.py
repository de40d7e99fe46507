"""Runs the files of cluster/proxies with nginx and HAProxy, on the loopback."""
import contextlib
import http.client
import json
import os
import re
import select
import socket
import ssl
import subprocess
import threading
from urllib.parse import urljoin

from kit import ROOT, TOOLS, rtp
from kit.api import ApiKey, admin_token, new_trunk
from kit.node import HTTP_PORT, Node
from kit.resources import own_network, program, work_folder
from kit.sip import Phone, TalkingPhone
from kit.wait import DEADLINE_SECONDS, until

DOMAIN = "sip.example.com"
HTTPS_PORT = 8443
SIP_TLS_PORT = 5061
SIP_LISTENER_PORT = 5062
# Linux gives this source to connections to any loopback address, so the proxies have it.
TRUSTED_IP = "127.0.0.1"
FORGED_IP = "192.0.2.66"


class ProxiedNode(Node):
    """The node of node.toml. A subclass names its proxy. `settings` are added to the file."""

    prefix = ""

    def __init__(self, folder, settings):
        network = own_network()
        super().__init__(folder, settings, ip=f"{network}.1")
        self.public_ip, self.client_ip, self.other_ip = (f"{network}.{host}" for host in (2, 3, 4))
        self.public_url = f"https://{DOMAIN}:{HTTPS_PORT}{self.prefix}"

    def default_settings(self):
        return {}

    def example(self, name):
        """Returns the text of an example file, with the addresses, ports and paths of this test."""
        text = (ROOT / "cluster/proxies" / name).read_text()
        for old, new in {
            f"https://{DOMAIN}/tandem": self.public_url,
            "127.0.0.1:": f"{self.ip}:",
            "203.0.113.7": self.public_ip,
            "0.0.0.0:": f"{self.public_ip}:",
            ":443 ": f":{HTTPS_PORT} ",
            "/run/nginx.pid": self.folder / "nginx.pid",
            "/var/log/nginx": self.folder,
            "/var/lib/tandem/data": self.storage,
            "/etc/ssl/private": self.folder,
            "/usr/lib/nginx": TOOLS / "nginx/usr/lib/nginx",
        }.items():
            text = text.replace(old, str(new))
        return text

    def configure(self):
        super().configure()
        with self.config_file.open("a") as file:
            file.write(self.example("node.toml"))

    def arguments(self):
        return [*super().arguments(), "--init", "--bind", self.ip]

    def await_ready(self):
        super().await_ready()
        file = self.storage / "admin.env"
        until("the node writes admin.env", file.exists)
        variables = dict(re.findall(r"LIVEKIT_(\w+)=(\S+)", file.read_text()))
        assert variables["URL"] == self.public_url, variables["URL"]
        self.key = ApiKey(variables["API_KEY"], variables["API_SECRET"])

    def through_proxy(self, source_ip=None, port=HTTPS_PORT):
        context = ssl.create_default_context(cafile=self.folder / "tandem.crt")
        return context.wrap_socket(connect((self.public_ip, port), source_ip or self.client_ip), server_hostname=DOMAIN)

    def fetch(self, path, body=None, headers=None, source_ip=None):
        """Sends a request through the proxy, and returns the response with its body unread."""
        return exchange(self.through_proxy(source_ip), self.prefix + path, body, headers)

    def authorization(self):
        return {"Authorization": f"Bearer {admin_token(self.key)}"}

    def recorded_source(self, connection, prefix, headers):
        """Creates a trunk over a connection, and returns the client's address in the history."""
        path = f"{prefix}/twirp/livekit.SIP/CreateSIPInboundTrunk"
        response = exchange(connection, path, new_trunk(), self.authorization() | headers)
        assert response.status == 200, response.read()
        query = {"id": json.load(response)["sip_trunk_id"]}
        return until("the history has the trunk", lambda: self.api("Admin/ListHistory", query).get("entries"))[0]["source"]


class BehindNginx(ProxiedNode):
    prefix = "/tandem"

    def proxy_command(self):
        # The default folders exist only where nginx is installed.
        paths = "".join(f"{kind}_temp_path {self.folder}/{kind};" for kind in ("client_body", "proxy", "fastcgi", "scgi", "uwsgi"))
        file = self.folder / "nginx.conf"
        file.write_text(self.example(file.name).replace("http {", "http {" + paths))
        # A single process keeps its user, and so can use the test's folder.
        return [TOOLS / "nginx/usr/sbin/nginx", "-e", "stderr", "-c", file, "-g", "daemon off; master_process off;"]


class BehindHaproxy(ProxiedNode):
    def proxy_command(self):
        file = self.folder / "haproxy.cfg"
        text = self.example(file.name)
        # Only root can change its user.
        file.write_text(text if os.getuid() == 0 else re.sub(r"(user|group) haproxy", "", text))
        # Without -n, HAProxy allocates memory for as many connections as the limit of open files allows.
        return ["/usr/sbin/haproxy", "-n", "100", "-f", file]


@contextlib.contextmanager
def running(node_class, settings=None):
    """Yields a node whose proxy accepts connections."""
    def is_listening(port):
        assert proxy.poll() is None, "the proxy has ended"
        with contextlib.suppress(ConnectionError), node.through_proxy(port=port):
            return True

    with work_folder(in_memory=True) as folder, node_class(folder, settings) as node:
        command = ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tandem.crt.key -out tandem.crt "
                   f"-subj /CN={DOMAIN} -addext subjectAltName=DNS:{DOMAIN}")
        subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
        with program(node.proxy_command(), folder / "proxy.log") as proxy:
            until("the proxy listens", lambda: is_listening(HTTPS_PORT) and is_listening(SIP_TLS_PORT))
            yield node


def connect(address, source_ip, claimed_ip=None):
    """With `claimed_ip`, the connection begins with a PROXY header."""
    connection = socket.create_connection(address, DEADLINE_SECONDS, (source_ip, 0))
    if claimed_ip:
        connection.sendall(f"PROXY TCP4 {claimed_ip} {address[0]} 4711 {address[1]}\r\n".encode())
    return connection


def exchange(connection, path, body=None, headers=None):
    client = http.client.HTTPConnection(DOMAIN, HTTPS_PORT)
    client.sock = connection
    client.request("POST" if body else "GET", path, body and json.dumps(body), {"Content-Type": "application/json", **(headers or {})})
    return client.getresponse()


class StreamPhone(Phone):
    """A phone with one connection. It has no listener, so the node's requests must use that connection too."""

    def __init__(self, connection, gateway):
        self.transport = "tls" if isinstance(connection, ssl.SSLSocket) else "tcp"
        self.buffer = b""
        # OpenSSL does not let two threads use a connection at once.
        self.lock = threading.Lock()
        connection.setblocking(False)
        super().__init__(gateway=gateway, bound=connection)

    def read(self):
        try:
            select.select([self.socket], [], [])
            with self.lock:
                octets = self.socket.recv(65535)
        except ssl.SSLWantReadError:
            return
        except (OSError, ValueError):
            octets = b""
        self.buffer += octets
        while head := re.match(rb"(?s).*?Content-Length: (\d+).*?\r\n\r\n", self.buffer):
            length = head.end() + int(head[1])
            if len(self.buffer) < length:
                break
            self.receive(self.buffer[:length], self.gateway)
            self.buffer = self.buffer[length:]
        self.is_open &= bool(octets)

    def transmit(self, octets, _destination):
        with self.lock:
            self.socket.sendall(octets)


def check_history(node):
    for headers in ({}, {"X-Forwarded-For": FORGED_IP}, {"X-Forwarded-For": f"{FORGED_IP}, {TRUSTED_IP}"}):
        source = node.recorded_source(node.through_proxy(), node.prefix, headers)
        assert source == node.client_ip, f"{source} with {headers}"


def check_event_stream(node):
    with node.fetch("/v1/watch?from=1", headers=node.authorization()) as stream:
        assert stream.status == 200, stream.read()
        trunk_id = node.write().encode()
        until("the stream has the new trunk", lambda: trunk_id in stream.readline())


def check_websocket(node):
    upgrade = {"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "A" * 22 + "=="}
    connection = node.through_proxy()
    with exchange(connection, f"{node.prefix}/agent", headers=node.authorization() | upgrade) as response:
        assert response.status == 101, response.read()
        # A masked ping, and its pong (RFC 6455 §5.5.2).
        connection.sendall(b"\x89\x82\0\0\0\0hi")
        assert response.fp.read(4) == b"\x8a\x02hi"


def check_console(node):
    def load(url):
        assert url.startswith(f"{node.public_url}/"), f"{url} is outside the prefix"
        response = node.fetch(url.removeprefix(node.public_url), headers={"Accept": "text/html", "Accept-Encoding": "identity"})
        if location := response.getheader("Location"):
            return load(urljoin(url, location))
        assert response.status == 200, f"{url}: {response.status}"
        return url, response.read()

    for path in ("/console", "/console/"):
        url, page = load(node.public_url + path)
        links = re.findall(r'(?:href|src)="(.*?)"', page.decode())
        assert links, page
        for link in links:
            load(urljoin(url, link))


def check_http(node_class):
    with running(node_class) as node:
        check_history(node)
        check_event_stream(node)
        check_websocket(node)
        assert node.fetch("/metrics").status == 404
        check_console(node)


def check_rate_limit(node_class):
    def is_limited(source_ip, claimed_ip):
        return node.fetch("/console", headers={"X-Forwarded-For": claimed_ip}, source_ip=source_ip).status == 429

    with running(node_class, {"api.source_limits.anonymous_requests_per_second": 1}) as node:
        until("the client is limited", lambda: any(is_limited(node.client_ip, f"192.0.2.{host}") for host in range(5)))
        assert not is_limited(node.other_ip, node.client_ip)


def check_sip(node_class):
    def phone_at(ip):
        return StreamPhone(node.through_proxy(ip, SIP_TLS_PORT), (DOMAIN, SIP_TLS_PORT))

    def is_heard():
        for call, stream in zip(calls, streams):
            stream.send(TalkingPhone.TONE, call.media_address)
        return any(rtp.is_louder(payload, TalkingPhone.threshold) for kind, payload in streams[1].received() if kind == rtp.PCMU)

    with running(node_class) as node, phone_at(node.client_ip) as carrier, phone_at(node.other_ip) as stranger:
        node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": "carrier", "allowed_addresses": [node.client_ip]}})
        node.api("SIP/CreateSIPDispatchRule", {"rule": {"dispatchRuleCallee": {}}})
        # A call rings until its room has another participant.
        streams = [rtp.Stream(rtp.udp_socket()) for _ in range(2)]
        calls = [carrier.dialog_to("100", f"<sip:{user}@carrier.test>").send("INVITE", body=stream.sdp)
                 for user, stream in zip(("anna", "ben"), streams)]
        for call in calls:
            answer = call.final()
            assert answer.status == 200, answer
            assert f"{DOMAIN}:{SIP_TLS_PORT};transport=tls" in answer["Contact"], answer["Contact"]
            assert answer.media_address()[0] == node.public_ip, answer.body
            call.follow(answer)
        until("audio passes between the calls", is_heard)
        stranger.call("100").ends_with(403)

        calls[0].hang_up()
        for live in node.calls("live"):
            node.api("Admin/HangUpCall", {"call_id": live["call_id"]})
        via = calls[1].gets("BYE")["Via"]
        assert via.startswith(f"SIP/2.0/TLS {DOMAIN}:{SIP_TLS_PORT};"), via


def nginx_http():
    check_http(BehindNginx)


def nginx_grpc():
    def call(method, message):
        """Returns the fields of the response's headers and trailers."""
        headers = node.authorization() | {"Content-Type": "application/grpc", "TE": "trailers", "X-Forwarded-For": FORGED_IP}
        command = ["curl", "--silent", "--http2", "--noproxy", "*", "--dump-header", "-", "--output", os.devnull, "--data-binary", "@-",
                   "--cacert", node.folder / "tandem.crt", "--interface", node.client_ip, "--resolve", f"{DOMAIN}:{HTTPS_PORT}:{node.public_ip}",
                   *(f"-H{name}: {value}" for name, value in headers.items()), f"https://{DOMAIN}:{HTTPS_PORT}/{method}"]
        frame = b"\0" + len(message).to_bytes(4, "big") + message
        output = subprocess.run(command, input=frame, capture_output=True, timeout=DEADLINE_SECONDS).stdout.decode()
        return dict(re.findall(r"(\S+): (.*)\r", output))

    def field(number, value):
        """Encodes a field of protobuf with less than 128 bytes."""
        return bytes([number << 3 | 2, len(value)]) + value

    with running(BehindNginx) as node:
        # A trunk with a number.
        created = call("livekit.SIP/CreateSIPInboundTrunk", field(1, field(4, b"+4930111")))
        assert created.get("grpc-status") == "0", created
        assert node.api("Admin/ListHistory", {})["entries"][0]["source"] == node.client_ip

        # A draft of 60 empty objects.
        refused = call("tandem.admin.v1.Admin/Apply", field(1, field(1, b"") * 60))
        assert refused.get("grpc-status") == "3", refused
        assert refused["problem_count"] == "60" and json.loads(refused["problems"]), refused


def nginx_rate_limit():
    check_rate_limit(BehindNginx)


def nginx_sip():
    check_sip(BehindNginx)


def haproxy_http():
    check_http(BehindHaproxy)


def haproxy_rate_limit():
    check_rate_limit(BehindHaproxy)


def haproxy_sip():
    check_sip(BehindHaproxy)


def only_proxies_name_http_clients():
    with work_folder(in_memory=True) as folder, ProxiedNode(folder, {}) as node:
        address = (node.ip, HTTP_PORT)
        assert node.recorded_source(connect(address, TRUSTED_IP, node.client_ip), "", {}) == node.client_ip
        assert node.recorded_source(connect(address, node.other_ip), "", {"X-Forwarded-For": FORGED_IP}) == node.other_ip
        # The node may close the connection before the request is sent.
        with contextlib.suppress(ConnectionError):
            assert exchange(connect(address, node.other_ip, FORGED_IP), "/healthz").status == 400


def sip_needs_header_of_trusted_proxy():
    def is_served(source_ip, claimed_ip):
        address = (node.ip, SIP_LISTENER_PORT)
        with StreamPhone(connect(address, source_ip, claimed_ip), address) as phone:
            with contextlib.suppress(ConnectionError):
                phone.dialog_to("100").send("OPTIONS")
            until("the node answers or closes the connection", lambda: phone.unread or not phone.is_open)
            return any(message.status == 200 for message in phone.unread)

    with work_folder(in_memory=True) as folder, ProxiedNode(folder, {}) as node:
        node.route_by_callee()
        assert is_served(TRUSTED_IP, node.client_ip)
        assert not is_served(TRUSTED_IP, None)
        assert not is_served(node.other_ip, node.client_ip)


TESTS = [nginx_http, nginx_grpc, nginx_rate_limit, nginx_sip, haproxy_http, haproxy_rate_limit, haproxy_sip, only_proxies_name_http_clients,
         sip_needs_header_of_trusted_proxy]
