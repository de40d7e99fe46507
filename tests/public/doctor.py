"""`tandem doctor`, run from outside, names each planted problem and no other."""
import json
import os
import re
import socket
import subprocess

from cas import FileCa, Pebble
from internet import DOMAIN, OUTSIDE_IP, public_ip, simulated_internet
from kit.api import DEV_KEY, ApiKey, new_trunk, token
from kit.node import HTTP_PORT
from kit.wait import DEADLINE_SECONDS, until
from public_node import PublicNode, found_cluster

STRONG_KEY = ApiKey("operator", "0123456789abcdef" * 4)
# With this, the doctor reaches the API of a node whose certificate is invalid.
PLAIN_HTTP = {"http.tls": False, "http.listen": f"0.0.0.0:{HTTP_PORT}"}


def doctor_on_sound_node():
    with simulated_internet() as internet:
        node = found_cluster(internet, Pebble(internet))
        for service, port in ("_sip._udp", 5060), ("_sip._tcp", 5060), ("_sips._tcp", 5061):
            internet.records[f"{service}.{DOMAIN}", "SRV"] = [port]
        trunk = add_route(node, "support", [OUTSIDE_IP])
        register_worker(node, "support", node.stored_key("application"))

        checks = expect_problems(run_doctor(node))
        assert all(check["status"] == "ok" for check in checks), checks
        assert {"DNS", "SRV", "port", "metrics", "audio", "Contact"} <= {check["subject"] for check in checks}, checks
        assert list(node.trunks()) == [trunk], "the test call has left its trunk"
        assert len(node.api("SIP/ListSIPDispatchRule", {})["items"]) == 1, "the test call has left its rule"
        until("the test call ends", lambda: not node.calls("live"))

        internet.records[DOMAIN, "A"] = [OUTSIDE_IP]
        expect_problems(run_doctor(node, options=["--address", node.public_ip, "--no-call"]), f"DNS: .*{OUTSIDE_IP}", "SRV: ")


def doctor_on_dns_and_firewall():
    with simulated_internet() as internet:
        node = found_cluster(internet, Pebble(internet))
        internet.records[DOMAIN, "A"].append(OUTSIDE_IP)
        internet.records[f"_sip._tcp.{DOMAIN}", "SRV"] = [5070]
        for protocol, ports in ("tcp", 80), ("tcp", 5061), ("udp", 3478), ("udp", 7885), ("udp", "10000-20000"):
            internet.block(protocol, ports)
        expect_problems(
            run_doctor(node),
            f"DNS: .*{OUTSIDE_IP}.*change it to {node.public_ip}",
            "SRV: _sip._tcp.*:5070.*correct the record",
            "port: ACME .*open TCP port 80 ",
            "port: SIP over TLS .*open TCP port 5061",
            "port: TURN .*open UDP port 3478",
            "port: WebRTC .*open UDP port 7885",
            f"audio: .*{node.public_ip}.*rtp.ports",
        )


def doctor_on_clock_disk_and_routing():
    with simulated_internet() as internet:
        node = found_cluster(internet, Pebble(internet))
        trunk = add_route(node, "support", [])
        node.run("rule", "create", "--trunks", "ST_missing", "--direct", "echo")
        subprocess.run(["mount", "--no-mtab", "-o", "remount,size=200m", node.disk], check=True)
        until("the node sees its small disk", lambda: int(node.members()[1]["load"]["disk_free_bytes"]) <= 200 << 20)
        register_worker(node, "sales", node.key)
        expect_problems(
            run_doctor(node, prefix=["faketime", "-m", "--exclude-monotonic", "-f", "+20"]),
            "clocks: .*this machine.*set-ntp",
            "disk: .*node 1.*enlarge",
            f"keys: an agent worker .*{node.key.name}.*--role application",
            f"trunks: .*{trunk}.*--allowed-addresses",
            "rules: .*no worker .*support.*start one",
            "rules: .*none of its trunks exists.*--trunks",
        )


def doctor_on_expiring_certificate_key_and_contact():
    with simulated_internet() as internet:
        settings = {"sip.advertised_ip": "10.0.0.1", "rtp.advertised_ip": public_ip(1)}
        node = node_with_file(internet, settings, days_left=3, key=DEV_KEY)
        expect_problems(
            run_doctor(node),
            "certificate: .*expires",
            "port: .*certificate expires .*renew it",
            "keys: .*devkey.*well-known",
            # WebRTC takes the address of SIP.
            "port: WebRTC .*10.0.0.1:.*webrtc.advertised_ip",
            "Contact: .*10.0.0.1:5060.*sip.advertised_ip",
        )


def doctor_on_expired_certificate_and_sdp():
    with simulated_internet() as internet:
        node = node_with_file(internet, PLAIN_HTTP | {"rtp.advertised_ip": "10.0.0.1", "webrtc.advertised_ip": OUTSIDE_IP}, days_left=-1)
        expect_problems(
            run_doctor(node, f"http://{DOMAIN}:{HTTP_PORT}"),
            "HTTPS: .*without TLS",
            "certificate: .*expired",
            "port: .*expired.*renew",
            "port: WebRTC .*correct webrtc.advertised_ip",
            "audio: .*10.0.0.1:.*SDP.*rtp.advertised_ip",
        )


def doctor_on_wrong_name_and_blocked_sip():
    with simulated_internet() as internet:
        node = node_with_file(internet, PLAIN_HTTP, name="other.example.com")
        internet.records.clear()
        internet.block("udp", 5060)
        expect_problems(
            run_doctor(node, f"http://{node.public_ip}:{HTTP_PORT}"),
            "HTTPS: .*without TLS",
            f"DNS: .*create an A record with {node.public_ip}",
            "port: .*not valid for name.*other.example.com",
            "port: SIP over UDP .*open UDP port 5060",
        )


def doctor_on_expired_certificate_of_api():
    with simulated_internet() as internet:
        result = run_doctor(node_with_file(internet, {}, days_left=-1))
        assert result.returncode != 0 and re.search("(?s)expired.*renew", result.stdout + result.stderr), result


def node_with_file(internet, settings, name=DOMAIN, days_left=60, key=STRONG_KEY):
    """Starts a single node with a certificate of the operator."""
    ca = FileCa(internet.folder)
    certificate, private_key = ca.issue(f"DNS:{name}", days_left)
    credentials = {"sip.tls.cert": certificate, "sip.tls.key": private_key, f"api.keys.{key.name}": key.secret}
    node = PublicNode(internet, ca, settings=settings | credentials)
    node.key = key
    node.launch()
    node.await_ready()
    return node


def add_route(node, agent, allowed_addresses):
    """Creates a trunk whose calls go to an agent, and returns its id."""
    trunk = node.api("SIP/CreateSIPInboundTrunk", {"trunk": new_trunk()["trunk"] | {"allowed_addresses": allowed_addresses}})
    node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": {
        "trunk_ids": [trunk["sip_trunk_id"]],
        "rule": {"dispatch_rule_individual": {"room_prefix": "call-"}},
        "room_config": {"agents": [{"agent_name": agent}]},
    }})
    return trunk["sip_trunk_id"]


def register_worker(node, agent, key):
    """Connects a worker that only registers. A real one takes many seconds to start."""
    with node.inside():
        worker = node.internet.cleanup.enter_context(socket.create_connection((node.ip, HTTP_PORT), DEADLINE_SECONDS))
    worker.sendall((
        f"GET /agent HTTP/1.1\r\nHost: {node.ip}\r\nAuthorization: Bearer {token(key, video={'agent': True})}\r\n"
        f"Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n\r\n"
    ).encode())
    response = worker.recv(4096)
    assert response.startswith(b"HTTP/1.1 101"), response
    # A `WorkerMessage` with `register.agent_name`, in a binary frame whose mask is zero (RFC 6455 §5.2).
    message = bytes([0x0A, len(agent) + 2, 0x42, len(agent)]) + agent.encode()
    worker.sendall(bytes([0x82, 0x80 | len(message), 0, 0, 0, 0]) + message)
    until("the worker registers", lambda: node.api("Admin/ListAgents", {}).get("workers"))


def run_doctor(node, url=f"https://{DOMAIN}", prefix=(), options=()):
    environment = {"PATH": os.environ["PATH"], "SSL_CERT_FILE": node.ca.root, **node.key.variables(url)}
    command = [*prefix, node.installed, "doctor", "-o", "json", *options]
    with node.internet.outside.inside():
        return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=DEADLINE_SECONDS)


def expect_problems(result, *patterns):
    """Returns all checks. Each pattern must match `SUBJECT: TEXT` of a failed check, and each failed check a pattern."""
    assert result.stdout, result.stderr
    checks = json.loads(result.stdout)["checks"]
    problems = [f"{check['subject']}: {check['text']}" for check in checks if check["status"] == "failed"]
    missed = [pattern for pattern in patterns if not any(re.match(pattern, problem) for problem in problems)]
    unexpected = [problem for problem in problems if not any(re.match(pattern, problem) for pattern in patterns)]
    assert not missed and not unexpected, "\n".join([f"missed: {missed}", f"unexpected: {unexpected}", *map(str, checks)])
    assert result.returncode == (2 if patterns else 0), result
    return checks


TESTS = [
    doctor_on_sound_node,
    doctor_on_dns_and_firewall,
    doctor_on_clock_disk_and_routing,
    doctor_on_expiring_certificate_key_and_contact,
    doctor_on_expired_certificate_and_sdp,
    doctor_on_wrong_name_and_blocked_sip,
    doctor_on_expired_certificate_of_api,
]
