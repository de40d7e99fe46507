"""`tandem serve --domain` behind 1:1 NAT, from the first certificate to a cluster of three voters."""
import contextlib
import http.client
import json
import subprocess

from agents.workers import AGENT_NAME, worker_environment
from cas import Pebble
from echo_agents import PYTHON, WORKER_START_SECONDS
from internet import DOMAIN, OUTSIDE_IP, simulated_internet
from kit.api import admin_token
from kit import ROOT
from kit.resources import program
from kit.wait import until
from public_node import HTTPS_PORT, SIPS_PORT, PublicNode, found_cluster
from tls_phone import TlsPhone

NUMBER = "+15550100"
# `--agent` cannot pass the metadata that makes the agent of the tests play back what it hears.
ECHO_AGENT = {"room_config": {"agents": [{"agent_name": AGENT_NAME, "metadata": json.dumps({"echo": True})}]}}
# A renewal comes every 16 s. Each step of the test also passes if one falls into it.
LIFETIME_SECONDS = 24
# The last two are for TURN, and for SIP over WebSocket.
TLS_PORTS = [HTTPS_PORT, SIPS_PORT, 5349, 7443]
CLUSTER_PORT = 7883
PUBLIC_TCP_PORTS = sorted([80, 5060, 7881, *TLS_PORTS])


def first_certificate_to_three_voters():
    with simulated_internet() as internet:
        pebble = Pebble(internet, LIFETIME_SECONDS)
        first = found_cluster(internet, pebble)
        first.run("trunk", "in", "create", "--name", "carrier", "--numbers", NUMBER, "--allowed-addresses", OUTSIDE_IP)
        first.run("rule", "create", "--individual", "call-", "-", stdin=json.dumps({"dispatch_rule": ECHO_AGENT}))
        with local_worker(first):
            renew_during_call(first)
        until("the call has a record", lambda: first.calls("ended"))
        before = records(first)

        nodes = [first, *join(first, "voter", 2, 3)]
        until("all nodes vote", lambda: len(first.voters()) == len(nodes))
        for node in nodes:
            until(f"{node} has all records", lambda: records(node) == before)

        former = shared_serial(nodes)
        # The first node still orders, but the CA now sends its challenge to the last one.
        internet.records[DOMAIN, "A"] = [nodes[-1].public_ip]
        until("the CA looks up the new address", lambda: nodes[-1].public_ip in internet.answered)
        until("the certificate is renewed", lambda: first.serial() != former)
        shared_serial(nodes)
        assert pebble.accounts() == 1, "a node that has joined has ordered a certificate"
        assert "no new public certificate" not in first.log_file.read_text(), "an order has failed"


def only_announced_ports_are_public():
    with simulated_internet() as internet:
        node = found_cluster(internet, Pebble(internet))
        banner = node.log_file.read_text()
        for text in f"https://{DOMAIN}", node.public_ip, f"sip:{DOMAIN};transport=tls":
            assert text in banner, f"the banner lacks {text}"
        assert node.variables("admin")["LIVEKIT_URL"] == f"https://{DOMAIN}"

        with node.inside():
            listeners = [line.split()[3] for line in subprocess.check_output(["ss", "-Hltn"], text=True).splitlines()]
        ports = {int(address.rpartition(":")[2]) for address in listeners if not address.startswith("127.")}
        assert sorted(ports - {CLUSTER_PORT}) == PUBLIC_TCP_PORTS, listeners
        assert ", ".join(map(str, PUBLIC_TCP_PORTS)) in banner, f"the banner lacks one of {PUBLIC_TCP_PORTS}"
        assert status_from_outside(node, "/healthz") == 200
        assert status_from_outside(node, "/metrics") == 401
        # The metrics have a port of their own, so not even an admin gets them here.
        assert status_from_outside(node, "/metrics", {"Authorization": f"Bearer {admin_token(node.key)}"}) == 404

        node.kill()
        with node.inside():
            again = subprocess.run([node.installed, "serve", "--init"], cwd=node.disk, capture_output=True, text=True, timeout=60)
        assert again.returncode == 1 and f"has last run with --domain {DOMAIN}" in again.stderr, again


def voter_without_sip_keeps_its_certificate():
    with simulated_internet() as internet:
        pebble = Pebble(internet)
        voter = found_cluster(internet, pebble, {"node.roles": ["voter"]})
        [gateway] = join(voter, "gateway", 2)
        # The domain leads to the voter, which does not answer the gateway's challenge either.
        until("the gateway's own order fails", lambda: f"the CA refuses {DOMAIN}" in gateway.log_file.read_text())
        assert "a new public certificate is in use" not in gateway.log_file.read_text()


@contextlib.contextmanager
def local_worker(node):
    """Runs a worker of livekit-agents on the node's host, which cannot reach the public address."""
    environment = worker_environment(node.url, node.folder / "events") | node.stored_key("application").variables(node.url)
    with node.inside(), program([PYTHON, "-B", ROOT / "tests/agents/agent.py", "start"], node.folder / "worker.log", environment):
        until("the worker registers", lambda: node.api("Admin/ListAgents", {}).get("workers"), WORKER_START_SECONDS)
        yield


def renew_during_call(node):
    with TlsPhone(node) as phone:
        call = phone.call(NUMBER)
        answer = call.final()
        assert answer.status == 200, answer
        assert any(f"{host}:{SIPS_PORT}" in answer["Contact"] for host in (DOMAIN, node.public_ip)), answer.text
        assert answer.media_address()[0] == node.public_ip, answer.text
        phone.start_tone(answer.media_address())
        phone.await_echo()

        former = node.serial()
        until("the certificate is renewed", lambda: node.serial() != former)
        shared_serial([node])
        phone.await_echo()
        call.hang_up()


def join(member, role, *numbers):
    token = member.cluster("token", "create", "--role", role, "--uses", len(numbers)).strip()
    options = ["--join", f"{member.host.ip}:{CLUSTER_PORT}", "--token", token, *member.ca.options]
    nodes = [PublicNode(member.internet, member.ca, *options, number=number) for number in numbers]
    for node in nodes:
        node.key = member.key
        node.launch()
    for node in nodes:
        node.await_ready()
    return nodes


def shared_serial(nodes):
    """Waits until all TLS ports of the nodes have the same certificate, and returns its serial number."""
    def only_serial():
        serials = {node.serial(port) for node in nodes for port in TLS_PORTS}
        return len(serials) == 1 and serials.pop()

    return until(f"all ports of {nodes} have one certificate", only_serial)


def records(node):
    """Returns the trunks, the rules, and the ids of the ended calls."""
    return node.trunks(), node.insist("SIP/ListSIPDispatchRule", dict)["items"], [call["sip_call_id"] for call in node.calls("ended")]


def status_from_outside(node, path, headers=None):
    with contextlib.closing(http.client.HTTPConnection(DOMAIN)) as connection:
        connection.sock = node.connect(HTTPS_PORT)
        connection.request("GET", path, headers=headers or {})
        return connection.getresponse().status


TESTS = [first_certificate_to_three_voters, only_announced_ports_are_public, voter_without_sip_keeps_its_certificate]
