"""Renders the chart, and runs its pods as the rendered manifests describe them."""

import base64
import contextlib
import itertools
import json
import os
import re
import subprocess
import uuid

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


def of_kind(manifests, kind):
    return [manifest for manifest in manifests if manifest["kind"] == kind]


def ip(line):
    subprocess.run(["ip", *line.split()], check=True)


def write_secret(directory, data, mode):
    """Replaces all files of a volume at once by moving a symbolic link, as the kubelet does."""
    version = directory / f"..{uuid.uuid4()}"
    version.mkdir()
    for file, text in data.items():
        (version / file).write_text(text)
        (version / file).chmod(mode)
        if not (directory / file).is_symlink():
            (directory / file).symlink_to(f"..data/{file}")
    (directory / "..next").symlink_to(version.name)
    (directory / "..next").replace(directory / "..data")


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
    """A release in a Kubernetes cluster of its own. `secrets` has the data of further Secrets by their names, as text."""

    def __init__(self, test, network, name, values, secrets=None):
        self._test = test
        self._network = network
        self._name = name
        self._values = values
        self._manifests = render(name, values)
        self.secrets = dict(secrets or {})
        for secret in of_kind(self._manifests, "Secret"):
            self.secrets[secret["metadata"]["name"]] = {key: base64.b64decode(data).decode() for key, data in secret["data"].items()}
        self._private_names = {}
        self._hosts_file = network.hosts_file(self._private_names)
        self._claims = {}
        self._secret_volumes = []
        self._gateway_numbers = itertools.count()
        self.hosts = {}
        self.pods = {}

    def install(self):
        """Starts the pods of the StatefulSet, or replaces them one by one."""
        spec = self._find("StatefulSet")["spec"]
        pods = [f"{self._name}-{number}" for number in range(spec["replicas"])]
        for pod in pods:
            if pod not in self.hosts:
                self.hosts[pod] = self._network.add_host()
            self._private_names[f"{pod}.{spec['serviceName']}.{NAMESPACE}.svc"] = self.hosts[pod]
            # The Service leads to the last pod.
            self._private_names[f"{self._name}.{NAMESPACE}.svc"] = self.hosts[pod]
        domain = self._values.get("nodeDomain")
        self._network.publish({f"{pod}.{domain}": self.hosts[pod] for pod in pods if domain})
        for pod in reversed(pods):
            former = self.pods.get(pod)
            if former:
                former.stop()
            self.start(pod)
            if former:
                self.wait_for_pod(pod)
        return self

    def upgrade(self, values):
        self._values = values
        self._manifests = render(self._name, values)
        self.install()

    def update_secret(self, name, data):
        """Changes a Secret, also in the volumes of running pods."""
        self.secrets[name] = data
        for secret, directory, mode in self._secret_volumes:
            if secret == name:
                write_secret(directory, data, mode)

    def add_gateway(self, host=None):
        """Starts a pod of the Deployment as the autoscaler would, by default on a new host, and returns its name."""
        pod = f"{self._name}-gateways-5d8f7-{next(self._gateway_numbers)}"
        self.hosts[pod] = host or self._network.add_host()
        self.pods[pod] = self._start(self._find("Deployment"), pod)
        return pod

    def start(self, pod):
        """Starts a pod of the StatefulSet."""
        self.pods[pod] = self._start(self._find("StatefulSet"), pod)

    def claim(self, pod):
        """The directory of a pod's volume."""
        return self._claims.setdefault(pod, new_directory(f"0:{self._group()}", 0o2775))

    def lose_volume(self, pod):
        self.pods[pod].kill()
        del self._claims[pod]

    @contextlib.contextmanager
    def empty_pods(self, pods):
        """Runs these pods with empty volumes for a while. They get their own volumes back afterwards."""
        claims = {pod: self._claims.pop(pod) for pod in pods}
        for pod in pods:
            self.start(pod)
            self.pods[pod].wait_for_log("waiting for a voter")
        yield
        for pod in pods:
            self.pods[pod].kill()
        self._claims |= claims

    def wait_for(self, probe):
        for pod in self.pods:
            self.wait_for_pod(pod, probe)

    def wait_for_pod(self, pod, probe="readinessProbe"):
        (container,) = self._find("StatefulSet")["spec"]["template"]["spec"]["containers"]
        request = container[probe]["httpGet"]
        self.pods[pod].wait_for_page(f"{request['scheme'].lower()}://{self.hosts[pod]}:{request['port']}{request['path']}")

    def _find(self, kind):
        (manifest,) = of_kind(self._manifests, kind)
        return manifest

    def _group(self):
        """Volumes belong to root, so the pod's user gets access only through `fsGroup`."""
        return self._find("StatefulSet")["spec"]["template"]["spec"].get("securityContext", {}).get("fsGroup", 0)

    def _start(self, workload, pod):
        template = workload["spec"]["template"]
        (container,) = template["spec"]["containers"]
        mounts = [Mount(self._hosts_file, "/etc/hosts")]
        for mount in container["volumeMounts"]:
            source = self._volume(template, pod, mount["name"])
            if "subPathExpr" in mount:
                source /= mount["subPathExpr"].replace("$(POD_NAME)", pod)
                source.mkdir(exist_ok=True)
            mounts.append(Mount(source, mount["mountPath"], mount.get("readOnly", False)))
        env = self._env(container, {"metadata.name": pod, "status.podIP": self.hosts[pod]})
        started = Container(container["command"] + container.get("args", []), env, mounts, self.hosts[pod])
        self._test.addCleanup(started.kill)
        return started

    def _env(self, container, fields):
        env = {}
        for variable in container["env"]:
            match variable:
                case {"valueFrom": {"secretKeyRef": {"name": name, "key": key, "optional": True}}} if key not in self.secrets[name]:
                    continue
                case {"valueFrom": {"secretKeyRef": {"name": name, "key": key}}}:
                    value = self.secrets[name][key]
                case {"valueFrom": {"fieldRef": {"fieldPath": path}}}:
                    value = fields[path]
                case _:
                    value = re.sub(r"\$\((\w+)\)", lambda name: env[name[1]], variable["value"])
            env[variable["name"]] = value
        return env

    def _volume(self, template, pod, name):
        directory = new_directory(f"0:{self._group()}", 0o2775)
        match next((volume for volume in template["spec"]["volumes"] if volume["name"] == name), None):
            case None:
                return self.claim(pod)
            case {"downwardAPI": _} as source:
                self._project(template, source, directory)
            case {"projected": {"sources": sources}}:
                for source in sources:
                    self._project(template, source, directory)
            case {"configMap": _}:
                for file, text in self._find("ConfigMap")["data"].items():
                    (directory / file).write_text(text)
            case {"secret": {"secretName": secret, "defaultMode": mode}}:
                write_secret(directory, self.secrets[secret], mode)
                self._secret_volumes.append((secret, directory, mode))
        return directory

    def _project(self, template, source, directory):
        """Writes the files of one source of a volume."""
        for item in (source.get("secret") or source["downwardAPI"])["items"]:
            if "secret" in source:
                text = self.secrets[source["secret"]["name"]][item["key"]]
            else:
                text = template["metadata"]["annotations"][item["fieldRef"]["fieldPath"].split("'")[1]]
            path = directory / item["path"]
            path.parent.mkdir(exist_ok=True)
            path.write_text(text)
