"""The Helm chart: its manifests against the published schemas, and its pods as running nodes."""

import json
import re
import secrets
import ssl
import subprocess
import tomllib
import unittest

import cloud
import jsonschema
import kubernetes_validate
import values_schema
import yaml
from container import REPOSITORY, TIMEOUT_SECONDS, new_directory, until
from kit.rtp import udp_socket
from kit.sip import Phone
from release import CHART, GATEWAY, Network, Release, of_kind, render

KUBERNETES_VERSIONS = ["1.30", "1.37"]
JOINING = {
    "join": "https://sip.example.com",
    "joinTokenSecret": "join",
    "region": "us",
    "nodeDomain": "us.example.com",
    "replicas": 1,
    "voters": 0,
    "gateways": {"max": 20},
}
PUBLISHED = {
    "ingress": {"enabled": True, "host": "sip.example.com", "className": "traefik", "tlsSecret": "sip"},
    "serviceMonitor": {"enabled": True, "labels": {"release": "prometheus"}},
}
SECURE = {
    "nodeDomain": "tls.example.com",
    "tls": {"secretName": "public", "https": True, "turnHost": "$POD_NAME.tls.example.com"},
}
CUSTOMIZED = {
    "image": {"pullPolicy": "Always"},
    "env": [{"name": "A", "value": "1"}],
    "extraEnv": [{"name": "B", "value": "2"}],
    "extraEnvFrom": [{"secretRef": {"name": "variables"}}],
    "extraVolumes": [{"name": "sounds", "configMap": {"name": "sounds"}}],
    "extraVolumeMounts": [{"name": "sounds", "mountPath": "/sounds"}],
    "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "rack"}]}},
    "topologySpreadConstraints": [],
    "priorityClassName": "voice",
    "podAnnotations": {"prometheus.io/scrape": "false"},
    "podLabels": {"team": "voice"},
    "resources": {"limits": {"cpu": 1.5, "memory": "2Gi"}},
    "serviceAccount": {"name": "voice", "annotations": {"team": "voice"}},
}


def service_monitor_schema():
    return strict(values_schema.service_monitor_spec())


def strict(schema):
    """Makes unknown fields errors. Kubernetes would drop them."""
    for field in schema.get("properties", {}).values():
        strict(field)
        schema["additionalProperties"] = False
    if "items" in schema:
        strict(schema["items"])
    return schema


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
    with Phone("+1800", (host, 5060), udp_socket(GATEWAY)) as phone:
        # The pod may need longer than the phone's own timeout.
        return phone.take(phone.call("+1900").is_concluded_by, TIMEOUT_SECONDS).text


def addresses(pod):
    """The address of each member, and whether it votes."""
    return {member["address"]: member["is_voter"] for member in pod.members()}


def certificate_secret():
    """A Secret with a new self-signed certificate for the pods of SECURE."""
    directory = new_directory()
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout tls.key -out tls.crt -subj /CN=test"
    extensions = "-addext subjectAltName=DNS:*.tls.example.com -addext basicConstraints=CA:FALSE"
    subprocess.run(f"{command} {extensions}".split(), cwd=directory, check=True, capture_output=True)
    return {file.name: file.read_text() for file in directory.iterdir()}


def pod_template(values, kind="StatefulSet"):
    return of_kind(render("eu", values), kind)[0]["spec"]["template"]


def readable_text(pod):
    """All variables of a pod, and all files in its volumes of settings and Secrets, and in /tmp."""
    return pod.exec("sh -c 'export; busybox find /etc/tandem /tmp -type f -exec cat {} +'")


def settings(template):
    return tomllib.loads(template["metadata"]["annotations"]["files.tandem/node.toml"])


class Manifests(unittest.TestCase):
    def test_lint(self):
        subprocess.run(["helm", "lint", "--strict", "--quiet", CHART], check=True)

    def test_schemas(self):
        everything = JOINING | PUBLISHED | {"publicIp": {"source": "stun", "stun": cloud.STUN}}
        for manifest in render("eu", {}) + render("us", everything) + render("eu", SECURE | CUSTOMIZED):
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

    def test_more_replicas_restart_no_pod(self):
        self.assertEqual(pod_template({}), pod_template({"replicas": 4}))
        self.assertNotEqual(pod_template({}), pod_template({"nodeDomain": "eu.example.com"}))

    def test_first_gateways_restart_no_pod(self):
        self.assertEqual(pod_template({}), pod_template({"gateways": {"max": 2}}))

    def test_settings_belong_to_the_revision(self):
        changed = {"config": {"limits": {"calls": 100}}}
        self.assertEqual(settings(pod_template(changed))["limits"], {"calls": 100})
        self.assertEqual(of_kind(render("eu", changed), "ConfigMap"), of_kind(render("eu", {}), "ConfigMap"))

    def test_gateways_get_no_secret_of_the_voters(self):
        config = {"api": {"keys": {"privileged": "secret"}}, "webhooks": {"api_key": "privileged"}}
        with_key = {"existingSecret": "privileged", "config": config, "gateways": {"max": 2}}
        with_token = JOINING | {"voters": 1, "joinTokenSecret": "privileged", "gateways": {"max": 2, "joinTokenSecret": "own"}}
        for values in [with_key, with_token]:
            self.assertIn("privileged", json.dumps(pod_template(values)))
            self.assertNotIn("privileged", json.dumps(pod_template(values, "Deployment")))

    def test_no_token_server(self):
        text = json.dumps(render("eu", {"replicas": 4, "gateways": {"max": 2}}) + render("us", JOINING))
        self.assertNotRegex(text, r"httpd|\b7887\b")

    def test_release_without_voters_gets_only_the_name_of_the_key(self):
        values = JOINING | {"joinTokenSecret": "", "existingSecret": "eu", "existingJoinSecret": "eu-join"}
        template = pod_template(values)
        self.assertNotRegex(json.dumps(template["spec"]), '"key": "api-secret"')
        self.assertEqual(settings(template)["api"], {"keys": {}, "voter_keys": ["$LIVEKIT_API_KEY"]})

    def test_only_scaled_gateways_leave_on_stop(self):
        values = {"gateways": {"max": 2}}
        self.assertTrue(settings(pod_template(values, "Deployment"))["cluster"]["leave_on_stop"])
        self.assertNotIn("leave_on_stop", settings(pod_template(values))["cluster"])

    def test_separate_disruption_budgets(self):
        manifests = render("eu", {"gateways": {"min": 3, "max": 9}})
        budgets = {budget["metadata"]["name"]: budget["spec"] for budget in of_kind(manifests, "PodDisruptionBudget")}
        self.assertEqual(budgets["eu"]["selector"]["matchExpressions"], [{"key": "app.kubernetes.io/component", "operator": "DoesNotExist"}])
        self.assertEqual(budgets["eu-gateways"], {"minAvailable": 2, "selector": of_kind(manifests, "Deployment")[0]["spec"]["selector"]})

    def test_gateways_have_a_lower_priority(self):
        values = {"gateways": {"max": 2}}
        (priority,) = of_kind(render("eu", values), "PriorityClass")
        self.assertLess(priority["value"], 0)
        self.assertEqual(pod_template(values, "Deployment")["spec"]["priorityClassName"], priority["metadata"]["name"])
        self.assertNotIn("priorityClassName", pod_template(values)["spec"])
        self.assertFalse(of_kind(render("eu", values | {"priorityClassName": "voice"}), "PriorityClass"))

    def test_each_customization_reaches_the_pod(self):
        plain = pod_template({})
        for key, value in CUSTOMIZED.items():
            self.assertNotEqual(pod_template({key: value}), plain, key)

    def test_voters_and_gateways_spread_separately(self):
        for kind, operator in {"StatefulSet": "DoesNotExist", "Deployment": "Exists"}.items():
            pod = pod_template({"gateways": {"max": 2}}, kind)
            (constraint,) = pod["spec"]["topologySpreadConstraints"]
            component = {"key": "app.kubernetes.io/component", "operator": operator}
            self.assertEqual(constraint["labelSelector"], {"matchLabels": pod["metadata"]["labels"], "matchExpressions": [component]})

    def test_readme_examples(self):
        for page in "cluster/helm/README.md", "docs/reference/helm.md":
            for example in re.findall(r"```yaml\n(.*?)```", (REPOSITORY / page).read_text(), re.DOTALL):
                render("eu", yaml.safe_load(example))

    def test_values_schema_is_current(self):
        self.assertTrue(values_schema.PATH.read_text() == values_schema.generate(), f"run {values_schema.COMMAND}")

    def test_unknown_names_and_wrong_types(self):
        refused = {
            "replica": {"replica": 5},
            "enabled": {"ingress": {"enabled": "false"}},
            "secretname": {"tls": {"secretname": "public"}},
            "hide_unmached": {"config": {"sip": {"hide_unmached": True}}},
            "calls": {"config": {"limits": {"calls": "many"}}},
            "secretNam": {"extraVolumes": [{"name": "ca", "secret": {"secretNam": "ca"}}]},
            "topologyKey": {"topologySpreadConstraints": [{"maxSkew": 1}]},
            "intervall": {"serviceMonitor": {"endpoint": {"intervall": "5s"}}},
        }
        for name, values in refused.items():
            with self.subTest(name), self.assertRaisesRegex(ValueError, f"(?s)schema.*{name}"):
                render("eu", values)

    def test_refused_values(self):
        refused = {
            "voters is 0": {"voters": 0},
            "voters is 5": JOINING | {"voters": 5},
            'join is "eu"': JOINING | {"join": "eu"},
            "join is empty": JOINING | {"join": ""},
            "joinTokenSecret is empty": JOINING | {"joinTokenSecret": "", "voters": 1, "existingJoinSecret": "eu-join"},
            "existingJoinSecret is empty: with join": JOINING | {"joinTokenSecret": ""},
            "cannot read existingSecret": JOINING | {"joinTokenSecret": "", "existingSecret": "eu"},
            "restore is true": {"restore": True},
            "replicas is 0": {"replicas": 0},
            "gateways.min is 3": {"gateways": {"min": 3, "max": 2}},
            "nodeDomain is empty": JOINING | {"nodeDomain": ""},
            "tls.secretName is empty": {"tls": {"https": True}},
            "tls.https is true": SECURE | PUBLISHED,
            "nodeDomain is empty: with tls.https": SECURE | {"nodeDomain": ""},
            "config.http.tls is set": {"config": {"http": {"tls": True}}},
            "podLabels has": {"podLabels": {"app.kubernetes.io/component": "sip"}},
            "serviceAccount.create is false": {"serviceAccount": {"create": False, "annotations": {"team": "voice"}}},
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

    def install(self, name, values, secrets=None):
        return Release(self, self.network, name, values, secrets).install()

    def test_second_region(self):
        eu = self.install("eu", {"region": "eu"})
        eu.wait_for("readinessProbe")
        first = eu.pods["eu-0"]
        first.wait_for_voters(3)
        first.exec(f"tandem trunk in create --name main --numbers +1900 --allowed-addresses {GATEWAY}")
        first.exec("tandem rule create --direct echo")

        # The steps of the chart's README.
        eu.upgrade({"region": "eu", "nodeDomain": "eu.example.com"})
        first = eu.pods["eu-0"]
        expected = {f"eu-{number}.eu.example.com:7883": True for number in range(3)}
        until("the new names", lambda: addresses(first) == expected)
        joining = JOINING | {"join": "http://eu-0.eu.example.com:7880", "publicIp": {"source": "aws"}}
        us = self.install("us", joining | {"joinTokenSecret": "", "existingJoinSecret": "eu-join"}, {"eu-join": eu.secrets["eu-join"]})
        scaled = us.add_gateway()
        us.wait_for("readinessProbe")

        for host in us.hosts.values():
            answer = answer_of(host)
            self.assertIn("SIP/2.0 200", answer)
            self.assertIn(f"c=IN IP4 {cloud.public_ip(host)}\r\n", answer)
        expected |= {"us-0.us.example.com:7883": False, f"{us.hosts[scaled]}:7883": False}
        self.assertEqual(addresses(first), expected)
        # The region has no key of its own, and accepts those of the log.
        key = json.loads(first.exec("tandem key create --role editor -o json"))
        us.pods[scaled].exec(f"tandem rule create --direct lobby --pin 1234 --numbers +1700 --api-key {key['key']['id']} --api-secret {key['secret']}")

    def test_second_region_with_a_voters_token(self):
        eu = self.install("eu", {"replicas": 1, "voters": 1, "nodeDomain": "first.example.com"})
        eu.wait_for("readinessProbe")
        token = eu.pods["eu-0"].exec("tandem cluster token create --role voter").strip()
        values = JOINING | {"join": "http://eu-0.first.example.com:7880", "nodeDomain": "second.example.com", "replicas": 2, "voters": 1}

        # The pod without a vote joins with the secret of its own region, which the leader does not know.
        us = self.install("us", values, {"join": {"token": token}})

        us.wait_for("readinessProbe")
        self.assertEqual(len(eu.pods["eu-0"].members()), 3)
        self.assertIn(token, readable_text(us.pods["us-0"]))
        self.assertNotIn(token, readable_text(us.pods["us-1"]))

    def test_gateways_come_and_go(self):
        config = {"cluster": {"remove_gateways_after": "5s"}, "api": {"keys": {"second": secrets.token_hex()}}}
        values = {"replicas": 2, "voters": 1, "gateways": {"max": 5}, "config": config}
        release = self.install("one", values)
        former = release.add_gateway()
        release.wait_for("readinessProbe")
        voter = release.pods["one-0"]

        for key_secret in [release.secrets["one"]["api-secret"], config["api"]["keys"]["second"]]:
            readers = [name for name, pod in release.pods.items() if key_secret in readable_text(pod)]
            self.assertEqual(readers, ["one-0"])

        release.update_secret("one-join", {"secret": secrets.token_hex()})
        until("the new secret", lambda: voter.log().count("accepts these join secrets") == 2)
        release.pods[former].kill()
        successor = release.add_gateway(release.hosts[former])
        release.wait_for_pod(successor)
        self.assertEqual(len(voter.members()), 3)

        release.pods[successor].kill()
        release.pods["one-1"].kill()
        until("the removal of the gateways", lambda: len(voter.members()) == 1)

        # This gateway has kept its volume, and returns with the new secret.
        release.start("one-1")
        voter.exec("tandem rule create --direct lobby")
        release.wait_for_pod("one-1")
        # The Service leads to this pod too, so it must accept the operator's key.
        until("the rule", lambda: "lobby" in voter.exec(f"tandem rule list --url http://{release.hosts['one-1']}:7880"))

    def test_gateway_with_a_given_token(self):
        release = self.install("one", {"replicas": 1, "voters": 1, "gateways": {"max": 1, "joinTokenSecret": "join"}})
        release.wait_for("readinessProbe")
        voter = release.pods["one-0"]
        until("the cluster's CA", lambda: voter.succeeds(["ls", "data/member.toml"]))
        release.update_secret("join", {"token": voter.exec("tandem cluster token create")})

        release.wait_for_pod(release.add_gateway())

        self.assertEqual(len(voter.members()), 2)

    def test_first_pod_without_its_volume(self):
        release = self.install("eu", {})
        release.wait_for("readinessProbe")
        release.pods["eu-0"].wait_for_voters(3)
        release.pods["eu-0"].exec("tandem rule create --direct lobby --pin 1234")
        before = addresses(release.pods["eu-0"])
        for pod in release.pods.values():
            pod.kill()
        release.lose_volume("eu-0")

        # Empty pods that do not know the join secret answer in the place of the others.
        genuine = release.secrets["eu-join"]
        release.secrets["eu-join"] = {"secret": secrets.token_hex()}
        with release.empty_pods(["eu-1", "eu-2"]):
            release.secrets["eu-join"] = genuine
            release.start("eu-0")
            until("three rounds of questions", lambda: release.pods["eu-0"].log().count("no cluster is founded before eu-1") >= 3)
        release.start("eu-1")
        release.start("eu-2")

        release.wait_for("readinessProbe")
        first = release.pods["eu-0"]
        self.assertIn("lobby", first.exec("tandem rule list"))
        until("the vote of the first pod", lambda: addresses(first) == before)
        self.assertEqual([int(member["node_id"]) for member in first.members()], [2, 3, 4])

    def test_ingress_hides_the_metrics(self):
        values = PUBLISHED | {"replicas": 1, "voters": 1}
        release = self.install("one", values)
        release.wait_for("startupProbe")

        host = release.hosts["one-0"]
        self.assertEqual(http_status(f"http://{host}:7880/metrics"), "404")
        self.assertEqual(http_status(f"http://{host}:{scraped_port(render('one', values))}/metrics"), "200")

    def test_certificate_renewal(self):
        values = SECURE | {"replicas": 2, "voters": 1, "extraEnv": [{"name": "SSL_CERT_FILE", "value": "/etc/tandem/tls/tls.crt"}]}
        release = self.install("one", values, {"public": certificate_secret()})
        release.wait_for("readinessProbe")
        self.assertEqual(len(release.pods["one-0"].members()), 2)
        release.pods["one-1"].exec("tandem config check --managed /tmp/one-1.toml")

        renewed = certificate_secret()
        release.update_secret("public", renewed)

        for port in [5061, 5349, 7880]:
            address = (release.hosts["one-1"], port)
            until(f"the new certificate at port {port}", lambda: ssl.get_server_certificate(address) == renewed["tls.crt"])

    def test_own_secret_and_settings(self):
        secret = {"api-key": "admin", "api-secret": 'with "quotes", \\ & $POD_IP'}
        values = {"replicas": 1, "existingSecret": "own", "bind": "$POD_IP", "config": {"limits": {"calls": 100}}}
        release = self.install("one", values, {"own": secret})

        release.wait_for("readinessProbe")

        release.pods["one-0"].wait_for_voters(1)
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
