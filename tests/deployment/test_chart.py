"""The Helm chart: its manifests against the published schemas, and its pods as running nodes."""

import base64
import socket
import subprocess
import tomllib
import unittest

import cloud
import jsonschema
import kubernetes_validate
import yaml
from container import REPOSITORY, TIMEOUT_SECONDS, until
from release import CHART, GATEWAY, Network, Release, render

KUBERNETES_VERSIONS = ["1.30", "1.37"]
JOINING = {
    "join": "https://sip.example.com",
    "clusterName": "eu",
    "existingSecret": "copy",
    "region": "us",
    "nodeDomain": "us.example.com",
    "firstNodeId": 101,
    "replicas": 1,
    "voters": 0,
}
PUBLISHED = {
    "ingress": {"enabled": True, "host": "sip.example.com", "className": "traefik", "tlsSecret": "sip"},
    "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}},
}


def service_monitor_schema():
    definition = yaml.safe_load((REPOSITORY / "target/tools/deployment/servicemonitors.yaml").read_text())
    return strict(definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"])


def strict(schema):
    """Makes unknown fields errors. Kubernetes would drop them."""
    for field in schema.get("properties", {}).values():
        strict(field)
        schema["additionalProperties"] = False
    if "items" in schema:
        strict(schema["items"])
    return schema


def of_kind(manifests, kind):
    return [manifest for manifest in manifests if manifest["kind"] == kind]


def scraped_port(manifests):
    """The one port that the ServiceMonitor selects."""
    (monitor,) = of_kind(manifests, "ServiceMonitor")
    (endpoint,) = monitor["spec"]["endpoints"]
    labels = monitor["spec"]["selector"]["matchLabels"].items()
    services = [service for service in of_kind(manifests, "Service") if labels <= service["metadata"].get("labels", {}).items()]
    (port,) = [port["port"] for service in services for port in service["spec"]["ports"] if port["name"] == endpoint["port"]]
    return port


def http_status(url):
    return subprocess.check_output(["curl", "-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", url], text=True)


def answer_of(host):
    """The final response to an INVITE for +1900."""
    with socket.socket(type=socket.SOCK_DGRAM) as phone:
        phone.settimeout(TIMEOUT_SECONDS)
        phone.connect((host, 5060))
        own = f"{GATEWAY}:{phone.getsockname()[1]}"
        offer = f"v=0\r\no=- 1 1 IN IP4 {GATEWAY}\r\ns=-\r\nc=IN IP4 {GATEWAY}\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n"
        invite = [
            f"INVITE sip:+1900@{host} SIP/2.0",
            f"Via: SIP/2.0/UDP {own};branch=z9hG4bK1",
            f"From: <sip:+1800@{GATEWAY}>;tag=1",
            f"To: <sip:+1900@{host}>",
            f"Contact: <sip:{own}>",
            "Call-ID: 1",
            "CSeq: 1 INVITE",
            "Max-Forwards: 70",
            "Content-Type: application/sdp",
            f"Content-Length: {len(offer)}",
            "",
            offer,
        ]
        phone.send("\r\n".join(invite).encode())
        while (response := phone.recv(4096).decode()).startswith("SIP/2.0 1"):
            pass
        return response


class Manifests(unittest.TestCase):
    def test_lint(self):
        subprocess.run(["helm", "lint", "--strict", "--quiet", CHART], check=True)

    def test_schemas(self):
        everything = JOINING | PUBLISHED | {"publicIp": {"source": "stun", "stun": cloud.STUN}}
        for manifest in render("eu", {}) + render("us", everything):
            if manifest["kind"] == "ServiceMonitor":
                jsonschema.validate(manifest["spec"], service_monitor_schema())
                continue
            for version in KUBERNETES_VERSIONS:
                kubernetes_validate.validate(manifest, version, strict=True)

    def test_service_monitor_follows_the_metrics(self):
        monitored = {"serviceMonitor": {"enabled": True}}
        moved = monitored | {"config": {"metrics": {"listen": "0.0.0.0:9100"}}}
        self.assertEqual(scraped_port(render("eu", monitored)), 7880)
        self.assertEqual(scraped_port(render("eu", moved)), 9100)

    def test_refused_values(self):
        refused = {
            "voters is 0": {"voters": 0},
            "voters is 5": JOINING | {"voters": 5},
            "firstNodeId is 0": {"firstNodeId": 0},
            'join is "eu"': JOINING | {"join": "eu"},
            "clusterName is empty": JOINING | {"clusterName": ""},
            "existingSecret is empty": JOINING | {"existingSecret": ""},
            "nodeDomain is empty": JOINING | {"nodeDomain": ""},
            "ingress.host is empty": {"ingress": {"enabled": True}},
            'publicIp.source is "azure"': {"publicIp": {"source": "azure"}},
            'publicIp.stun is ""': {"publicIp": {"source": "stun"}},
            'publicIp.url is ""': {"publicIp": {"source": "url"}},
        }
        for message, values in refused.items():
            with self.subTest(message), self.assertRaisesRegex(ValueError, message):
                render("eu", values)


class Pods(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.network = Network()
        cloud.start()

    def install(self, name, values, secret=None):
        return Release(self, self.network, name, values, secret)

    def test_second_region(self):
        eu = self.install("eu", {"region": "eu"})
        eu.run_job().succeed()
        eu.wait_for("readinessProbe")
        first = eu.pods["eu-0"]
        first.exec(f"tandem trunk in create --name main --numbers +1900 --allowed-addresses {GATEWAY}")
        first.exec("tandem rule create --direct echo")

        # The steps of the chart's README.
        eu.upgrade({"region": "eu", "nodeDomain": "eu.example.com"})
        eu.run_job().succeed()
        for pod in eu.pods.values():
            pod.exec("""sh -c 'tandem cluster join "$LIVEKIT_URL"'""")
        joining = JOINING | {"join": "http://eu-0.eu.example.com:7880", "publicIp": {"source": "aws"}}
        us = self.install("us", joining, eu.secret)
        us.run_job().succeed()
        us.wait_for("readinessProbe")

        until(lambda: "echo" in us.pods["us-0"].exec("tandem rule list"), "the rule")
        us.pods["us-0"].exec("tandem rule create --direct lobby --pin 1234 --numbers +1700")
        answer = answer_of(us.hosts["us-0"])
        self.assertIn("SIP/2.0 200", answer)
        self.assertIn(f"c=IN IP4 {cloud.public_ip(us.hosts['us-0'])}\r\n", answer)

        clashing = self.install("ap", joining | {"nodeDomain": "ap.example.com", "firstNodeId": 2, "publicIp": {}}, eu.secret)
        job = clashing.run_job()
        self.assertEqual(job.wait(), 1)
        self.assertIn("another firstNodeId", job.log())

        members = [f"{member['node_id']} {member['address']} {member['is_voter']}" for member in eu.pods["eu-0"].members()]
        expected = [
            "1 eu-0.eu.example.com:7883 True",
            "2 eu-1.eu.example.com:7883 True",
            "3 eu-2.eu.example.com:7883 True",
            "101 us-0.us.example.com:7883 False",
        ]
        self.assertEqual(members, expected)

    def test_ingress_hides_the_metrics(self):
        values = PUBLISHED | {"replicas": 1, "voters": 1}
        release = self.install("one", values)
        release.wait_for("startupProbe")

        host = release.hosts["one-0"]
        self.assertEqual(http_status(f"http://{host}:7880/metrics"), "404")
        self.assertEqual(http_status(f"http://{host}:{scraped_port(render('one', values))}/metrics"), "200")

    def test_own_secret_and_settings(self):
        secret = of_kind(render("one", {}), "Secret")[0]["data"]
        secret["api-secret"] = base64.b64encode(b'with "quotes", \\ & $POD_IP').decode()
        values = {"replicas": 1, "existingSecret": "own", "bind": "$POD_IP", "config": {"limits": {"calls": 100}}}
        release = self.install("one", values, secret)

        release.run_job().succeed()

        self.assertEqual(tomllib.loads(release.pods["one-0"].exec("cat /tmp/one-0.toml"))["limits"], {"calls": 100})

    def check_public_ip(self, source):
        release = self.install("one", {"replicas": 1, "publicIp": source})
        release.wait_for("startupProbe")

        config = tomllib.loads(release.pods["one-0"].exec("cat /tmp/one-0.toml"))
        for section in ["sip", "webrtc"]:
            self.assertEqual(config[section]["advertised_ip"], cloud.public_ip(release.hosts["one-0"]))

    def test_public_ip_by_stun(self):
        self.check_public_ip({"source": "stun", "stun": cloud.STUN})

    def test_public_ip_from_gcp(self):
        self.check_public_ip({"source": "gcp"})

    def test_public_ip_from_url(self):
        self.check_public_ip({"source": "url", "url": f"http://{cloud.METADATA}/plain"})

    def test_no_start_without_public_ip(self):
        for path in ["missing", "page"]:
            source = {"source": "url", "url": f"http://{cloud.METADATA}/{path}"}
            pod = self.install("one", {"replicas": 1, "publicIp": source}).pods["one-0"]
            self.assertEqual(pod.wait(), 1)
            self.assertIn("gave no address", pod.log())
