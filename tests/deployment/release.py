"""Renders the chart, and runs its pods as the rendered manifests describe them."""

import base64
import itertools
import json
import os
import re
import subprocess

import yaml
from container import REPOSITORY, Container, Mount, new_directory

CHART = os.environ.get("CHART") or REPOSITORY / "cluster/helm"
NAMESPACE = "voice"
BRIDGE = "hosts"
GATEWAY = "10.0.0.1"


def render(name, values):
    """The manifests of a release. Raises ValueError with Helm's message if the chart refuses the values."""
    command = ["helm", "template", name, CHART, "--namespace", NAMESPACE, "--values", "-"]
    done = subprocess.run(command, input=json.dumps(values), capture_output=True, text=True)
    if done.returncode != 0:
        raise ValueError(done.stderr)
    return [manifest for manifest in yaml.safe_load_all(done.stdout) if manifest]


def ip(line):
    subprocess.run(["ip", *line.split()], check=True)


class Network:
    """Hosts on one bridge, and the names that all Kubernetes clusters can resolve."""

    def __init__(self):
        ip(f"link add name {BRIDGE} type bridge")
        ip(f"address add {GATEWAY}/24 dev {BRIDGE}")
        ip(f"link set dev {BRIDGE} up")
        self._numbers = itertools.count(10)
        self._shared_names = {}
        self._hosts_files = {}

    def add_host(self):
        """Returns the address of a new host, which is also the name of its network namespace."""
        number = next(self._numbers)
        host = f"10.0.0.{number}"
        ip(f"netns add {host}")
        ip(f"link add name host{number} master {BRIDGE} up type veth peer name eth0 netns {host}")
        for line in [f"address add {host}/24 dev eth0", "link set eth0 up", "link set lo up", f"route add default via {GATEWAY}"]:
            ip(f"-n {host} {line}")
        return host

    def hosts_file(self, private_names):
        """An /etc/hosts with these names, and with all that are published now or later."""
        path = new_directory() / "hosts"
        self._hosts_files[path] = private_names
        self.publish({})
        return path

    def publish(self, names):
        self._shared_names |= names
        for path, private_names in self._hosts_files.items():
            known = private_names | self._shared_names
            path.write_text("".join(f"{address} {name}\n" for name, address in known.items()))


class Release:
    """A release in a Kubernetes cluster of its own. `secret` has the data of its `existingSecret`, in Base64."""

    def __init__(self, test, network, name, values, secret=None):
        self._test = test
        self._network = network
        self._name = name
        self._manifests = render(name, values)
        self.secret = secret or self._find("Secret")["data"]
        spec = self._find("StatefulSet")["spec"]
        self.hosts = {f"{name}-{number}": network.add_host() for number in range(spec["replicas"])}
        names = {f"{pod}.{spec['serviceName']}.{NAMESPACE}.svc": host for pod, host in self.hosts.items()}
        self._hosts_file = network.hosts_file(names)
        self._claims = {}
        self.pods = {}
        self._roll_out(values)

    def upgrade(self, values):
        self._manifests = render(self._name, values)
        self._roll_out(values)

    def run_job(self):
        return self._start(self._find("Job"), "job", host=None)

    def wait_for(self, probe):
        for pod in self.pods:
            self._wait_for_pod(pod, probe)

    def _roll_out(self, values):
        if domain := values.get("nodeDomain"):
            self._network.publish({f"{pod}.{domain}": host for pod, host in self.hosts.items()})
        for pod, host in reversed(self.hosts.items()):
            former = self.pods.get(pod)
            if former:
                former.stop()
            self.pods[pod] = self._start(self._find("StatefulSet"), pod, host)
            if former:
                self._wait_for_pod(pod, "readinessProbe")

    def _wait_for_pod(self, pod, probe):
        (container,) = self._find("StatefulSet")["spec"]["template"]["spec"]["containers"]
        request = container[probe]["httpGet"]
        ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        self.pods[pod].wait_for_page(f"http://{self.hosts[pod]}:{ports[request['port']]}{request['path']}")

    def _find(self, kind):
        (manifest,) = [manifest for manifest in self._manifests if manifest["kind"] == kind]
        return manifest

    def _start(self, workload, pod, host):
        spec = workload["spec"]["template"]["spec"]
        (container,) = spec["containers"]
        mounts = [Mount(self._hosts_file, "/etc/hosts")]
        for mount in container["volumeMounts"]:
            source = self._volume(spec, pod, mount["name"])
            mounts.append(Mount(source, mount["mountPath"], mount.get("readOnly", False)))
        env = self._env(container, {"metadata.name": pod, "status.podIP": host})
        started = Container(container["command"] + container.get("args", []), env, mounts, host)
        self._test.addCleanup(started.kill)
        return started

    def _env(self, container, fields):
        env = {}
        for variable in container["env"]:
            match variable:
                case {"valueFrom": {"secretKeyRef": {"key": key}}}:
                    value = base64.b64decode(self.secret[key]).decode()
                case {"valueFrom": {"fieldRef": {"fieldPath": path}}}:
                    value = fields[path]
                case _:
                    value = re.sub(r"\$\((\w+)\)", lambda name: env[name[1]], variable["value"])
            env[variable["name"]] = value
        return env

    def _volume(self, spec, pod, name):
        """Volumes belong to root, so the pod's user gets access only through `fsGroup`."""
        group = spec.get("securityContext", {}).get("fsGroup", 0)
        directory = new_directory(f"0:{group}", 0o2775)
        match next((volume for volume in spec["volumes"] if volume["name"] == name), None):
            case None:
                return self._claims.setdefault(f"{name}-{pod}", directory)
            case {"configMap": _}:
                for file, text in self._find("ConfigMap")["data"].items():
                    (directory / file).write_text(text)
            case {"secret": {"defaultMode": mode}}:
                for file, data in self.secret.items():
                    (directory / file).write_bytes(base64.b64decode(data))
                    (directory / file).chmod(mode)
        return directory
