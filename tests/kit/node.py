"""The process of a node.

    with work_folder() as folder, Node(folder, {"rtp.media_timeout": "5s"}) as node:
        node.api("SIP/ListSIPInboundTrunk", {})
"""
import ctypes
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

from . import ROOT
from .api import Api
from .resources import own_network
from .wait import DEADLINE_SECONDS, until

HTTP_PORT = 7880
GRPC_PORT = 7882
SIP_PORT = 5060
WEBRTC_PORT = 7885
LIBC = ctypes.CDLL(None)


def binary(profile="debug"):
    """Returns the path in TANDEM, or else that of a Cargo profile's binary."""
    return os.path.abspath(os.environ.get("TANDEM") or ROOT / "target" / profile / "tandem")


def use_build(profile):
    """Prepares a program to start nodes. Unless TANDEM names a binary, they run the one of this Cargo profile."""
    os.environ["TANDEM"] = binary(profile)
    if not os.path.exists(binary()):
        sys.exit(f"{binary()} does not exist: build it, or set TANDEM")
    # An exception stops the nodes on its way out, which the default action of the signal would not do.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))


def toml(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {toml(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(toml, value)) + "]"
    return json.dumps(value, default=str)


class Node(Api):
    """`tandem serve` with the default ports, at a loopback address of its own unless `ip` names one.

    `settings` has keys of the configuration, such as `rtp.ports`, which replace those of `default_settings`. A `with` block
    starts the node, waits until it is ready, and kills it at the end.
    """

    # A node that drains its calls takes longer than other steps.
    stop_seconds = 1.5 * DEADLINE_SECONDS

    def __init__(self, folder, settings=None, number=1, ip=None):
        self.folder = Path(folder)
        self.number = number
        self.ip = ip or f"{own_network()}.{number}"
        super().__init__(f"http://{self.ip}:{HTTP_PORT}")
        self.sip_address = (self.ip, SIP_PORT)
        self.sip = f"{self.ip}:{SIP_PORT}"
        self.binary = binary()
        self.process = None
        # Further variables for each command of this node.
        self.environment = {}
        self.storage = self.folder / f"data-{number}"
        self.config_file = self.folder / f"{number}.toml"
        self.log_file = self.folder / f"node-{number}.log"
        self.settings = self.default_settings() | (settings or {})

    def __repr__(self):
        return f"node {self.number}"

    def __enter__(self):
        try:
            self.configure()
            self.start()
            self.await_ready()
        except BaseException:
            self.kill()
            raise
        return self

    def __exit__(self, *_):
        self.kill()

    def default_settings(self):
        return {
            "http.listen": f"{self.ip}:{HTTP_PORT}",
            "grpc.listen": f"{self.ip}:{GRPC_PORT}",
            "webrtc.listen": f"{self.ip}:{WEBRTC_PORT}",
            "sip.listeners": [{"transport": transport, "address": self.sip} for transport in ("udp", "tcp")],
            "sip.answer": "at-once",
            "storage.dir": self.storage,
            "secrets.key_env": "VAULT_KEY",
            f"api.keys.{self.key.name}": self.key.secret,
        }

    def configure(self):
        self.config_file.write_text("".join(f"{key} = {toml(value)}\n" for key, value in self.settings.items()))

    def uri(self, number, transport="udp"):
        return f"sip:{number}@{self.sip}" + (f";transport={transport}" if transport != "udp" else "")

    def spawn(self, arguments, **streams):
        """Starts the binary on this node's host. Commands that need a node use this one."""
        environment = os.environ | self.key.variables(self.url) | {"VAULT_KEY": "ab" * 32} | self.environment
        with self.inside():
            return subprocess.Popen([self.binary, *map(str, arguments)], cwd=self.folder, env=environment, **streams)

    def run(self, *arguments, attempts=1, stdin="", timeout=DEADLINE_SECONDS):
        """Runs a command that must succeed, and returns its output. Several attempts, a second apart, outlast an election."""
        for attempt in range(attempts):
            if attempt > 0:
                time.sleep(1)
            process = self.spawn(arguments, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            try:
                output, errors = process.communicate(stdin, timeout)
            finally:
                process.kill()
            if process.returncode == 0:
                return output
        raise AssertionError(f"tandem {' '.join(map(str, arguments))} at {self}: {errors}")

    def cluster(self, *arguments):
        """Runs a subcommand of `tandem cluster` that needs a leader, and returns its output."""
        return self.run("cluster", *arguments, attempts=10)

    def arguments(self):
        return ["serve", "--config", self.config_file]

    def launch(self):
        """Starts the node without waiting."""
        with open(self.log_file, "a") as log:
            self.process = self.spawn(self.arguments(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def await_start(self):
        def is_up():
            assert self.is_running(), f"{self} has ended with status {self.process.returncode}"
            return self.get("/healthz")

        until(f"{self} starts", is_up)

    def start(self):
        """Starts the node, and waits until it answers over HTTP."""
        self.launch()
        self.await_start()

    def stop(self, how=signal.SIGTERM):
        """Sends a signal, and waits until the node has ended."""
        self.process.send_signal(how)
        self.process.wait(self.stop_seconds)

    def kill(self):
        if self.process:
            self.stop(signal.SIGKILL)

    def pause(self):
        self.process.send_signal(signal.SIGSTOP)

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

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

    def stored_files(self):
        """Returns the content of each file in the data directory, by its path."""
        def read_all():
            # A running node moves files. Skipping one could miss its content under the new name, so all are read again.
            try:
                return {path: path.read_bytes() for path in self.storage.rglob("*") if path.is_file()}
            except FileNotFoundError:
                return None

        return until(f"the files of {self} stay while they are read", read_all)

    def log_lines(self):
        return self.log_file.read_text(errors="replace").splitlines() if self.log_file.exists() else []

    def processor_ms(self):
        """Reads the clock of the node's process, because /proc counts in steps of 10 ms."""
        clock = ctypes.c_int()
        assert LIBC.clock_getcpuclockid(self.process.pid, ctypes.byref(clock)) == 0, f"{self} has ended"
        return 1000 * time.clock_gettime(clock.value)

    def memory(self, field):
        """Returns bytes of /proc/PID/status: `VmRSS` is the resident memory, and `VmHWM` its peak."""
        return 1024 * int(re.search(rf"{field}:\s*(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[1])


class DevNode(Node):
    """`tandem dev`, which has options in place of a configuration."""

    def __init__(self, folder, *options):
        super().__init__(folder)
        self.options = ["--bind", self.ip, *options]

    def arguments(self):
        return ["dev", "--data-dir", self.storage, *self.options]
