"""The chart as the release `eu`, in a namespace of its own."""
import contextlib
import json
import os
import secrets
import socket
import subprocess
import time

from kit import ROOT
from kit.releases import release_commit
from kit.resources import work_folder
from kit.wait import until

TIMEOUT_SECONDS = 600
VOTERS = 3
NUMBER = "100"


def is_ready(resource):
    conditions = {condition["type"]: condition["status"] for condition in resource["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in resource["metadata"]


def eventually(expectation, attempt):
    """`until` with a second between attempts, because each starts kubectl."""
    return until(expectation, lambda: attempt() or time.sleep(1), TIMEOUT_SECONDS)


def image_values(variable):
    """The chart's values for the image that a variable names; none if it is not set."""
    repository, _, tag = os.environ.get(variable, "").rpartition(":")
    return {"image": {"repository": repository, "tag": tag}} if repository else {}


class Installation:
    """Commands run in a folder with `values.yaml` and `cluster/helm`, as those of the book do."""

    def __init__(self, folder, changes):
        self.folder = folder
        self.namespace = f"tandem-test-{secrets.token_hex(3)}"
        # A drain looks at all namespaces, and must evict only these pods.
        self.selector = f"test={self.namespace}"
        values = {"gateways": {"max": 1}, "podLabels": {"test": self.namespace}, "resources": {"requests": {"memory": "128Mi"}}}
        # All hosts may share a few cores. With the default timeouts, such slow voters keep electing leaders.
        values["config"] = {"cluster": {"timing": "regions"}}
        values |= image_values("IMAGE") | changes
        (folder / "values.yaml").write_text(json.dumps(values))
        (folder / "cluster").symlink_to(ROOT / "cluster")

    def shell(self, script, check=True):
        """Returns the output of a script, in which kubectl and helm use the namespace."""
        functions = "".join(f'{tool}() {{ command {tool} --namespace {self.namespace} "$@"; }}\n' for tool in ["kubectl", "helm"])
        done = subprocess.run(["sh", "-ec", functions + script], cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=2 * TIMEOUT_SECONDS)
        assert done.returncode == 0 or not check, f"{script}\n{done.stdout}{done.stderr}"
        return done.stdout

    def tandem(self, line):
        return self.shell(f"kubectl exec eu-0 -- tandem {line}")

    def upgrade(self, values, options=""):
        self.shell(f"helm upgrade eu cluster/helm --reuse-values --set {values} {options}")

    def install_former(self, name, options=""):
        """Installs the chart of the latest release, with the image in FORMER_IMAGE if that is set."""
        (self.folder / "former.yaml").write_text(json.dumps(image_values("FORMER_IMAGE")))
        self.shell(f"mkdir -p former; git -C {ROOT} archive {release_commit()}:cluster/helm | tar -x -C former")
        self.shell(f"helm install {name} ./former -f values.yaml -f former.yaml {options}")

    def claims(self):
        """The volume of each claim."""
        claims = json.loads(self.shell("kubectl get pvc -o json"))["items"]
        return {claim["metadata"]["name"]: claim["spec"]["volumeName"] for claim in claims}

    def readers_of(self, text):
        """The pods that have this text in their variables, or in a file outside their data."""
        script = "export; busybox find /etc/tandem /tmp -type f -exec cat {} +"
        return {name for name in self.pods() if text in self.shell(f"kubectl exec {name} -- sh -c '{script}'")}

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in json.loads(self.shell(f"kubectl get pods -l {self.selector} -o json"))["items"]}

    def sip_addresses(self):
        return [(pod["status"]["podIP"], 5060) for pod in self.pods().values()]

    def own_ip(self):
        """Returns this machine's address towards the hosts."""
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.connect(self.sip_addresses()[0])
            return udp.getsockname()[0]

    def await_pods(self, non_voters=1):
        def are_ready():
            pods = self.pods().values()
            return len(pods) == VOTERS + non_voters and all(map(is_ready, pods))

        for workload in self.shell("kubectl get statefulsets,deployments -o name").split():
            self.shell(f"kubectl rollout status {workload} --timeout {TIMEOUT_SECONDS}s")
        eventually(f"the voters and {non_voters} other pods are ready", are_ready)

    def await_health(self):
        """Waits until `tandem status` exits with 0, and checks that no former pod is still a member."""
        self.shell("kubectl exec eu-0 -- sh -c 'for _ in $(seq 60); do tandem status >/dev/null 2>&1 && exit; sleep 1; done; tandem status'")
        members = json.loads(self.tandem("cluster status --json"))["members"]
        assert len(members) == len(self.pods()), members

    def recorded_calls(self):
        return self.tandem("call list --state ended -o jsonl")

    def add_number(self):
        """Lets NUMBER lead to the echo room."""
        self.tandem(f"trunk in create --name carrier --numbers {NUMBER} --allowed-addresses {self.own_ip()}")
        self.tandem("rule create --trunks carrier --direct echo")


@contextlib.contextmanager
def installed():
    """Yields three voters and a gateway, at which NUMBER leads to the echo room."""
    with namespace() as release:
        release.shell("helm install eu cluster/helm -f values.yaml")
        release.await_pods()
        release.await_health()
        release.add_number()
        yield release


@contextlib.contextmanager
def namespace(**values):
    """Yields an Installation without a release, whose `values.yaml` has these values too."""
    with work_folder() as folder:
        release = Installation(folder, values)
        try:
            release.shell(f"kubectl create namespace {release.namespace}")
            yield release
        except Exception as error:
            error.add_note(release.shell(f"kubectl get pods -o wide; kubectl logs -l {release.selector} --prefix --tail 25", check=False))
            raise
        finally:
            if not os.environ.get("KEEP"):
                release.shell(f"kubectl delete priorityclass tandem-gateways.eu.{release.namespace} tandem-gateways.us.{release.namespace}", check=False)
                # Without the short grace period, the calls of a failed test would keep the hosts' ports for ten minutes.
                release.shell(f"kubectl delete namespace {release.namespace} --wait=false; kubectl delete pods --all --grace-period 1", check=False)
