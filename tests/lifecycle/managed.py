"""A world whose nodes are started as users start them: with `--init` or `--join`, and without ids, certificates or keys."""
import json
import shlex

from kit.api import ApiKey
from kit.wait import until
from world import RegionalNode, World


class JoiningNode(RegionalNode):
    """The cluster assigns the node's id, so `number` is only that of its host."""

    # `--init`, or `--join` and its token.
    entry = None

    def arguments(self):
        config = ["--config", self.config_file] if self.config_file.exists() else []
        return ["serve", *self.entry, "--region", self.region, "--bind", self.ip, "--data-dir", self.storage, *config]

    def default_settings(self):
        return {}

    def invite(self, member, token):
        self.entry = ["--join", member.url, "--token", token]


class ManagedWorld(World):
    """All nodes of the layout are voters, and only they have a configuration file."""

    node_class = JoiningNode

    def create_cluster(self):
        first, *others = self.voters = [self[number] for number in self.numbers]
        for node in self.voters:
            node.configure()
        first.entry = ["--init"]
        first.start()
        key = first_key(first)
        for node in self.nodes:
            node.key = key
        first.await_ready()
        token = self.new_token("--role", "voter", "--uses", len(others))
        for node in others:
            node.invite(first, token)
            node.launch()
        for node in others:
            node.await_ready()
        until("all nodes vote", lambda: len(first.voters()) == len(self.voters))

    def new_token(self, *options):
        return self.voters[0].cluster("token", "create", *options).strip()

    def new_key(self, role):
        created = json.loads(self.voters[0].run("key", "create", "--role", role, "-o", "json"))
        return ApiKey(created["key"]["id"], created["secret"])


def first_key(founder):
    """Returns the key that `--init` has created."""
    file = founder.storage / "admin.env"
    until("the first key is written", file.exists)
    variables = dict(word.split("=", 1) for word in shlex.split(file.read_text(), comments=True) if "=" in word)
    return ApiKey(variables["LIVEKIT_API_KEY"], variables["LIVEKIT_API_SECRET"])
