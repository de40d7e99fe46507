"""A cluster in the regions of network.py. Its nodes are configured like those in cluster/regions, with TLS.

    with World(SHIPPED) as world:
        world.power_off(world[21])
        world[11].write()
"""
import base64
import hmac
import http.client
import itertools
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from network import DISTANT_MS, REGIONS, Host, Network, require_namespaces

ROOT = Path(__file__).resolve().parents[2]

VOTER = ["voter"]
GATEWAY = ["gateway", "rooms"]
ALL_ROLES = VOTER + GATEWAY
# A layout gives the roles of each node by its id, which is also the number of its host. This one is cluster/regions.
SHIPPED = {11: ALL_ROLES, 21: ALL_ROLES, 31: ALL_ROLES}
VOTERS_IN_EU = {15: VOTER, 16: VOTER, 17: VOTER}

HTTP_PORT = 7880
# Far more than any step needs, so that a busy machine fails no test.
DEADLINE_SECONDS = 60
LOG_LINES_AFTER_FAILURE = 25


@dataclass(frozen=True)
class ApiKey:
    name: str
    secret: str


DEV_KEY = ApiKey("devkey", "secret")


def prepare(profile):
    """Prepares a program to create worlds. Unless TANDEM names a binary, they run the one of this Cargo profile."""
    os.environ["TANDEM"] = os.path.abspath(os.environ.get("TANDEM", ROOT / "target" / profile / "tandem"))
    require_namespaces()
    if not os.path.exists(os.environ["TANDEM"]):
        sys.exit(f"{os.environ['TANDEM']} does not exist: build it, or set TANDEM")
    # An exception stops the nodes on its way out, which the default action of the signal would not do.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))


def until(expectation, attempt, seconds=DEADLINE_SECONDS):
    """Returns the first true result of `attempt`. Fails with the text `expectation` if none comes in time."""
    deadline = time.monotonic() + seconds
    while not (found := attempt()):
        assert time.monotonic() < deadline, f"{expectation}: not within {seconds} s"
        time.sleep(0.05)
    return found


def token(key=DEV_KEY, **grants):
    def encoded(octets):
        return base64.urlsafe_b64encode(octets).rstrip(b"=")

    video = {"agent": True, "roomCreate": True, "roomList": True, **grants}
    claims = {"iss": key.name, "exp": int(time.time()) + 600, "sip": {"admin": True, "call": True}, "video": video}
    signed = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (signed + b"." + encoded(hmac.digest(key.secret.encode(), signed, "sha256"))).decode()


def data_parent():
    """Returns a folder in memory if there is one, because the slow syncs of a busy disk would cause elections."""
    # A container's /dev/shm has only 64 MiB by default.
    if os.path.isdir("/dev/shm") and shutil.disk_usage("/dev/shm").free > 2**30:
        return "/dev/shm"
    return tempfile.gettempdir()


@dataclass
class Answer:
    """An HTTP response. It is true if its status is 200. The status is 0 if no response came."""

    status: int
    text: str
    warning: str = ""

    def __bool__(self):
        return self.status == 200

    def __getitem__(self, key):
        return self.json()[key]

    def json(self):
        return json.loads(self.text) if self.text.startswith("{") else {}


class Node(Host):
    """A host that runs `tandem serve`."""

    def __init__(self, world, number, roles):
        super().__init__(number)
        self.world = world
        self.roles = roles
        self.process = None
        self.url = f"http://{self.ip}:{HTTP_PORT}"
        self.storage = world.folder / f"data-{number}"
        self.config_file = world.folder / f"{number}.toml"
        self.log_file = world.folder / f"{number}.log"
        self.log_file.touch()

    def __repr__(self):
        return f"node {self.number}"

    def configure(self, cluster_settings):
        """Writes the node's certificate and configuration, with further keys for the section [cluster]."""
        self.run("cluster", "cert", "node", f"n{self.number}", "--dir", "certs")
        further_keys = "\n".join(f"{key} = {json.dumps(value)}" for key, value in cluster_settings.items())
        self.config_file.write_text(f"""
            node = {{id = {self.number}, region = "{self.region}", roles = {json.dumps(self.roles)}}}
            http.listen = "{self.ip}:{HTTP_PORT}"
            http.region_url = "ws://{self.ip}:{HTTP_PORT}"
            grpc.listen = "{self.ip}:7882"
            webrtc.listen = "{self.ip}:7885"
            sip = {{answer = "at-once", listeners = [{{transport = "udp", address = "{self.ip}:5060"}}]}}
            storage.dir = "{self.storage}"
            secrets.key_env = "VAULT_KEY"
            api.keys.devkey = "secret"
            [cluster]
            name = "world"
            listen = "{self.ip}:7883"
            tls = {{ca = "certs/ca.pem", cert = "certs/n{self.number}.pem", key = "certs/n{self.number}.key"}}
            {further_keys}
            {self.world.sections}
        """)

    def spawn(self, arguments, **streams):
        """Starts the binary on this host. Commands that need a node use this one."""
        environment = os.environ | {
            "LIVEKIT_URL": self.url,
            "LIVEKIT_API_KEY": self.world.key.name,
            "LIVEKIT_API_SECRET": self.world.key.secret,
            "VAULT_KEY": "ab" * 32,
        }
        with self.inside():
            return subprocess.Popen([os.environ["TANDEM"], *map(str, arguments)], cwd=self.world.folder, env=environment, **streams)

    def run(self, *arguments, attempts=1):
        """Runs a command that must succeed, and returns its output. Several attempts, a second apart, outlast an election."""
        for attempt in range(attempts):
            if attempt > 0:
                time.sleep(1)
            process = self.spawn(arguments, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            try:
                output, errors = process.communicate(timeout=DEADLINE_SECONDS)
            finally:
                process.kill()
            if process.returncode == 0:
                return output
        raise AssertionError(f"tandem {' '.join(map(str, arguments))} at {self}: {errors}")

    def cluster(self, *arguments):
        """Runs a subcommand of `tandem cluster` that needs a leader, and returns its output."""
        return self.run("cluster", *arguments, attempts=10)

    def start(self):
        """Starts the node, and waits until it answers over HTTP."""
        def is_up():
            assert self.process.poll() is None, f"{self} has ended with status {self.process.returncode}"
            return self.get("/healthz")

        self.launch()
        until(f"{self} starts", is_up)

    def launch(self):
        """Starts the node without waiting."""
        with open(self.log_file, "a") as log:
            self.process = self.spawn(["serve", *self.options()], stdout=log, stderr=log)

    def options(self):
        return ["--config", self.config_file]

    def stop(self):
        self.process.terminate()
        self.process.wait(DEADLINE_SECONDS)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def copy_storage(self):
        """Stops the node for a copy of its directory, as a snapshot of a volume would be, and returns the copy's path."""
        self.kill()
        copy = shutil.copytree(self.storage, f"{self.storage}-copy")
        self.start()
        return copy

    def restore_storage(self, copy):
        shutil.rmtree(self.storage)
        shutil.copytree(copy, self.storage)

    def log_lines(self):
        return self.log_file.read_text(errors="replace").splitlines()

    def request(self, method, path, body=None, timeout=20, grants=None, key=None):
        """Sends a request from the node's own host, so that it also works while the host is cut off."""
        headers = {"Authorization": f"Bearer {token(key or self.world.key, **(grants or {}))}", "Content-Type": "application/json"}
        connection = http.client.HTTPConnection(self.ip, HTTP_PORT, timeout=timeout)
        try:
            with self.inside():
                connection.connect()
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return Answer(response.status, response.read().decode(errors="replace"), response.getheader("Tandem-Warning", ""))
        except (OSError, http.client.HTTPException) as error:
            return Answer(0, str(error))
        finally:
            connection.close()

    def get(self, path):
        return self.request("GET", path)

    def ask(self, method, body, **options):
        """Calls a Twirp method once, such as SIP/ListSIPDispatchRule or Admin/ClusterStatus."""
        package = "tandem.admin.v1" if method.startswith("Admin/") else "livekit"
        return self.request("POST", f"/twirp/{package}.{method}", json.dumps(body), **options)

    def insist(self, method, make_body):
        """Calls a Twirp method until it succeeds, because a busy machine can cause an election at any time."""
        deadline = time.monotonic() + DEADLINE_SECONDS
        while not (answer := self.ask(method, make_body())):
            assert time.monotonic() < deadline, f"{method} at {self}: {answer}"
            time.sleep(0.1)
        return answer

    def try_write(self, **options):
        """Tries once to create an inbound trunk, and returns the answer."""
        return self.ask("SIP/CreateSIPInboundTrunk", self.world.new_trunk(), **options)

    def write(self):
        """Creates an inbound trunk, and returns its id."""
        # Each attempt has a new number, because a failed attempt may have been recorded.
        return self.insist("SIP/CreateSIPInboundTrunk", self.world.new_trunk)["sip_trunk_id"]

    def add_route(self):
        """Creates an inbound trunk with a dispatch rule, and returns the trunk."""
        trunk = self.insist("SIP/CreateSIPInboundTrunk", self.world.new_trunk)
        rule = {"trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_individual": {"room_prefix": "call-"}}}
        self.apply([{"dispatch_rule": {"name": trunk["name"], **rule}}])
        return trunk

    def add_rules(self, count, per_change, make_metadata=str):
        """Creates dispatch rules in changes of `per_change` rules each."""
        def rule(index):
            return {
                "name": f"r{index}",
                "numbers": [f"+1444{index:07}"],
                "rule": {"dispatch_rule_direct": {"room_name": "desk"}},
                "metadata": make_metadata(),
            }

        for first in range(0, count, per_change):
            indexes = range(first, min(first + per_change, count))
            self.apply([{"dispatch_rule": rule(index)} for index in indexes])

    def apply(self, objects):
        self.insist("Admin/Apply", lambda: {"draft": {"objects": objects}})

    def trunks(self):
        """Returns the inbound trunks that this node has, by id."""
        trunks = self.insist("SIP/ListSIPInboundTrunk", dict).json().get("items", [])
        return {trunk["sip_trunk_id"]: trunk for trunk in trunks}

    def status(self):
        return self.insist("Admin/ClusterStatus", dict).json()

    def members(self):
        """Returns the members in this node's status, by id."""
        return {int(member["node_id"]): member for member in self.status().get("members", [])}

    def voters(self):
        """Returns the ids of the voters in this node's status."""
        return {number for number, member in self.members().items() if member.get("is_voter")}

    def revision(self):
        return int(self.status().get("revision", 0))

    def term(self):
        return int(self.status().get("term", 0))

    def metric(self, name):
        """Returns the sum of a metric's series, or None if it has none. `name` may have the labels of one series."""
        values = re.findall(rf"(?m)^{re.escape(name)}(?:{{.*}})? (\S+)$", self.get("/metrics").text)
        return sum(map(float, values)) if values else None

    def await_ready(self):
        until(f"{self} is ready", lambda: self.get("/readyz"))

    def lead(self):
        """Transfers the leadership to this node."""
        def is_leader():
            if self.world.leader() is self:
                return True
            self.ask("Admin/ClusterTransferLeader", {"node_id": self.number})
            return False

        until(f"{self} leads", is_leader)


class World:
    """A running cluster, for a `with` block. After a failure it prints the end of each node's log.

    The first node of `layout` creates the cluster. `spares` is a layout of nodes that are configured, but not started.
    `cluster_settings` are keys for the section [cluster] of every node, and `sections` is further TOML.
    KEEP=1 keeps the logs and the data.
    """

    node_class = Node
    # The key of all requests and commands.
    key = DEV_KEY

    def __init__(self, layout, spares=None, round_trips=DISTANT_MS, sections="", **cluster_settings):
        self.layout = layout
        self.sections = sections
        self.cluster_settings = cluster_settings
        self.serials = itertools.count()
        self.folder = Path(tempfile.mkdtemp(prefix="tandem-regions-", dir=data_parent()))
        self.nodes = [self.node_class(self, number, roles) for number, roles in (layout | (spares or {})).items()]
        # Host x9 of each region is for phones.
        self.phone_hosts = {region: Host(tens * 10 + 9) for tens, region in REGIONS.items()}
        self.network = Network([*self.nodes, *self.phone_hosts.values()], round_trips)

    def __enter__(self):
        try:
            self.create_cluster()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def __exit__(self, _kind, error, _traceback):
        for node in self.nodes:
            node.kill()
        self.network.close()
        if isinstance(error, Exception):
            for node in self.nodes:
                print(f"-- the end of the log of {node}", *node.log_lines()[-LOG_LINES_AFTER_FAILURE:], sep="\n")
        if os.environ.get("KEEP"):
            print(f"logs and data are in {self.folder}")
        else:
            shutil.rmtree(self.folder)

    def __getitem__(self, number):
        return next(node for node in self.nodes if node.number == number)

    def create_cluster(self):
        first, *others = [self[number] for number in self.layout]
        (self.folder / "certs").mkdir()
        first.run("cluster", "cert", "ca", "--dir", "certs")
        for node in self.nodes:
            node.configure(self.cluster_settings)
        for node in first, *others:
            node.start()
        first.run("cluster", "init")
        for node in others:
            first.cluster("join", node.url)
        for node in first, *others:
            node.await_ready()

    def running(self):
        return [node for node in self.nodes if node.is_running()]

    def new_trunk(self):
        """Returns a request for an inbound trunk whose name is its unused number."""
        number = f"+1555{next(self.serials):07}"
        return {"trunk": {"name": number, "numbers": [number]}}

    def leader(self):
        """Waits until all running nodes name the same running leader, and returns it."""
        def agreed_leader():
            named = {int(node.status().get("leader_id", 0)) for node in self.running()}
            return next((node for node in self.running() if named == {node.number}), None)

        return until("all nodes name the same leader", agreed_leader)

    def await_same_revision(self):
        until("all nodes have the same revision", lambda: len({node.revision() for node in self.running()}) == 1)

    def await_timing(self, timing):
        for node in self.running():
            until(f"{node} has the timing {timing!r}", lambda: node.status().get("timing") == timing)

    def power_off(self, node):
        """Ends a node without a FIN or RST that would tell the others."""
        self.network.cut(node)
        node.kill()

    def power_on(self, node):
        """Restores all links, and starts a node."""
        self.network.heal()
        node.start()
