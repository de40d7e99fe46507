"""Several nodes with one log.

    with Cluster() as cluster:
        cluster[1].kill()
        cluster[2].write()
"""
import contextlib

from .node import Node
from .resources import own_network, work_folder
from .wait import until

PEER_PORT = 7883


class Cluster:
    """A running cluster on the loopback, for a `with` block. `cluster[number]` is a node.

    All nodes have the `settings`. They run `binary`, by default the one in TANDEM.
    """

    # Whether the nodes use TLS between them.
    has_tls = False

    def __init__(self, numbers=(1, 2, 3), settings=None, in_memory=False, binary=None):
        self.numbers = numbers
        self.settings = settings or {}
        self.in_memory = in_memory
        self.binary = binary
        self.nodes = []

    def __enter__(self):
        with contextlib.ExitStack() as cleanup:
            self.cleanup = cleanup
            self.folder = cleanup.enter_context(work_folder(self.in_memory))
            self.nodes = self.create_nodes()
            for node in self.nodes:
                node.binary = self.binary or node.binary
                cleanup.callback(node.kill)
            self.create_cluster()
            self.cleanup = cleanup.pop_all()
        return self

    def __exit__(self, *error):
        return self.cleanup.__exit__(*error)

    def __getitem__(self, number):
        return next(node for node in self.nodes if node.number == number)

    def create_nodes(self):
        """Returns the nodes, which do not run yet. Those that are not in `numbers` stay outside of the cluster."""
        network = own_network()
        return [Node(self.folder, self.settings, number, f"{network}.{number}") for number in self.numbers]

    def create_cluster(self):
        first, *others = members = [self[number] for number in self.numbers]
        if self.has_tls:
            first.run("cluster", "cert", "ca", "--dir", ".")
        for node in self.nodes:
            node.settings |= {"node.id": node.number, "cluster.name": "test", "cluster.listen": f"{node.ip}:{PEER_PORT}"}
            if self.has_tls:
                name = f"n{node.number}"
                node.run("cluster", "cert", "node", name, "--dir", ".")
                node.settings["cluster.tls"] = {"ca": "ca.pem", "cert": f"{name}.pem", "key": f"{name}.key"}
            node.configure()
        for node in members:
            node.launch()
        for node in members:
            node.await_start()
        first.run("cluster", "init")
        for node in others:
            first.cluster("join", node.url)
        for node in members:
            node.await_ready()

    def running(self):
        return [node for node in self.nodes if node.is_running()]

    def leader(self):
        """Waits until all running nodes name the same running leader, and returns it."""
        def agreed_leader():
            named = {int(node.status().get("leader_id", 0)) for node in self.running()}
            return next((node for node in self.running() if named == {node.number}), None)

        return until("all nodes name the same leader", agreed_leader)

    def lead(self, node):
        """Transfers the leadership to a node."""
        def is_leader():
            if self.leader() is node:
                return True
            node.ask("Admin/ClusterTransferLeader", {"node_id": node.number})
            return False

        until(f"{node} leads", is_leader)

    def await_same_revision(self):
        until("all nodes have the same revision", lambda: len({node.revision() for node in self.running()}) == 1)


class TlsCluster(Cluster):
    """Its nodes use TLS between them, as in production."""

    has_tls = True
