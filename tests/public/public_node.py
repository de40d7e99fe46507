"""A node behind the NAT of internet.py, with no more privileges than cluster/tandem.service gives it."""
import contextlib
import os
import re
import socket
import ssl
import subprocess

from internet import DOMAIN, OUTSIDE_IP, STUN_PORT, public_ip
from kit import ROOT
from kit.api import ApiKey
from kit.node import Node
from kit.wait import DEADLINE_SECONDS, until

NOBODY = 65534
HTTPS_PORT = 443
SIPS_PORT = 5061


def as_service():
    """Returns the prefix of a command that runs as an ordinary user, with the unit's capabilities."""
    unit = dict(re.findall(r"(?m)^(\w+)=(.*)$", (ROOT / "cluster/tandem.service").read_text()))
    capabilities = ",".join(unit["AmbientCapabilities"].lower().replace("cap_", "+").split())
    return [
        "setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", "--no-new-privs",
        f"--inh-caps=-all,{capabilities}", f"--ambient-caps=-all,{capabilities}",
    ]


class PublicNode(Node):
    """`tandem serve --domain` with `options`. It has a file only if it has `settings`. Requests go to its host's loopback."""

    def __init__(self, internet, ca, *options, number=1, settings=None):
        super().__init__(internet.folder, settings, number, "127.0.0.1")
        self.internet = internet
        self.ca = ca
        self.options = options
        self.host = internet.add_host(number)
        self.public_ip = public_ip(number)
        # With a disk of its own, the free space of this machine does not matter to `tandem doctor`.
        self.disk = self.folder / f"disk-{number}"
        self.disk.mkdir()
        internet.mount(self.disk, "-t", "tmpfs", "-o", f"size=8g,mode=755,uid={NOBODY}", "tmpfs")
        self.storage = self.disk / "tandem-data"
        # The user may have no access to the folder of the build.
        self.installed = self.disk / "tandem"
        self.installed.touch()
        internet.mount(self.installed, "--bind", self.binary)
        internet.cleanup.callback(self.kill)

    def default_settings(self):
        return {}

    def inside(self):
        return self.host.inside()

    def launch(self):
        command = [*as_service(), self.installed, "serve", "--domain", DOMAIN, "--stun", f"{OUTSIDE_IP}:{STUN_PORT}", *self.options]
        if self.settings:
            self.configure()
            command += ["--config", self.config_file, "--data-dir", self.storage]
        with open(self.log_file, "a") as log, self.inside():
            self.process = subprocess.Popen(
                command, cwd=self.disk, env={"PATH": os.environ["PATH"]}, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def await_ready(self):
        self.await_start()
        super().await_ready()
        until(f"{self} prints its banner", lambda: "Open these ports" in self.log_file.read_text())

    def variables(self, role):
        """Returns the content of admin.env or application.env."""
        return dict(re.findall(r"(\w+)=(\S+)", (self.storage / f"{role}.env").read_text()))

    def stored_key(self, role):
        variables = self.variables(role)
        return ApiKey(variables["LIVEKIT_API_KEY"], variables["LIVEKIT_API_SECRET"])

    def connect(self, port):
        """Returns a TLS connection from outside, as soon as the port has a valid certificate for the domain."""
        context = ssl.create_default_context(cafile=self.ca.root)

        def attempt():
            with self.internet.outside.inside(), contextlib.suppress(ssl.SSLCertVerificationError):
                return context.wrap_socket(socket.create_connection((self.public_ip, port), DEADLINE_SECONDS), server_hostname=DOMAIN)

        return until(f"{self} has a valid certificate at port {port}", attempt)

    def serial(self, port=HTTPS_PORT):
        """Returns the serial number of a port's certificate."""
        with self.connect(port) as tls:
            return tls.getpeercert()["serialNumber"]


def found_cluster(internet, pebble, settings=None):
    """Returns a node that has started with `--init`, and has its certificate."""
    node = PublicNode(internet, pebble, "--init", *pebble.options, settings=settings)
    node.launch()
    node.await_ready()
    node.key = node.stored_key("admin")
    node.connect(HTTPS_PORT).close()
    return node
