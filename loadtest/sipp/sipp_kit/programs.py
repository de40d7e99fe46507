"""SIPp, the tunnel that gives it TLS, and the stand-in agent."""
import errno
import os
import random
import re
import shlex
import shutil
import socket
import subprocess
import sys
import textwrap
import time
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from . import KitError

SCENARIOS = Path(__file__).resolve().parents[1] / "scenarios"
INCLUDE = re.compile(r"^( *)<!-- include (\S+) -->\n", re.MULTILINE)
# The status, the phrase and the header fields of a response that has ended a call, as SIPp quotes it among its errors.
REJECTION = re.compile(r"Aborting call on unexpected message.* received 'SIP/2.0 ([3-6]\d\d) (.*)\n((?:.+\n)*)")
REASON = re.compile(r'^Reason: *SIP *;.*text="([^"]+)"', re.MULTILINE | re.IGNORECASE)
# One second of 1 kHz in PCMU: the digital milliwatt of G.711, table 6.
TONE = bytes.fromhex("1e0b0b1e9e8b8b9e") * 1000
# Timer B of RFC 3261.
RESPONSE_SECONDS = 32
START_SECONDS = 60
# Above Tandem's RTP ports, and below those that the kernel gives to any program that asks for port 0 or connects.
PORTS = range(22002, 32768)

_claims = []


def assemble(path):
    """The text of a scenario with its parts. SIPp itself cannot include files."""
    return INCLUDE.sub(lambda found: textwrap.indent(assemble(SCENARIOS / "parts" / found[2]), found[1]), path.read_text("utf-8"))


def free_port(ip):
    """A port that is free for both UDP and TCP, and that no other run of the kit takes until this process ends."""
    for port in random.sample(PORTS, 100):
        # A name in Linux's abstract namespace is a lock that ends with its process.
        claim = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
            try:
                claim.bind(f"\0tandem-sipp/port/{port}")
                tcp.bind((ip, port))
                udp.bind((ip, port))
            except OSError as error:
                claim.close()
                if error.errno != errno.EADDRINUSE:
                    raise
                continue
        _claims.append(claim)
        return port
    raise KitError(f"{ip} has no free port: end other load tests")


class Program:
    """A child process whose command line and output are in `folder`. Leaving the `with` ends it."""

    def __init__(self, command, package, folder, name, variables=None):
        if not shutil.which(command[0]):
            raise KitError(f"{command[0]} is missing: install it, on Debian with `apt install {package}`")
        command = [str(word) for word in command]
        # A report is passed on, so it must not contain the password of a trunk.
        words = ['"$SIP_AUTH_PASSWORD"' if option == "-ap" else shlex.quote(word) for option, word in zip(["", *command], command)]
        (folder / f"{name}.sh").write_text(" ".join(words) + "\n")
        self._output = folder / f"{name}.out"
        with self._output.open("w") as output:
            self._process = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                             env=os.environ | (variables or {}))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.wait()

    def wait_until_bound(self, ip, port, kind):
        """Waits until the program has opened its port."""
        # Trying to bind the port could take it away from the program.
        table = Path("/proc/net") / kind
        address = f"{socket.inet_aton(ip)[::-1].hex()}:{port:04x}".upper()
        self._wait_until(lambda: address in table.read_text())

    def _wait_until(self, is_ready):
        deadline = time.monotonic() + START_SECONDS
        while not is_ready():
            if self._process.poll() is not None or time.monotonic() > deadline:
                raise self._failure()
            time.sleep(0.01)

    def _failure(self):
        return KitError(f"{self._process.args[0]} has failed: see {self._output}\n{self._output.read_text(errors='replace')[-500:]}")


class TlsTunnel(Program):
    """Carries a TCP connection over TLS, and checks the server's certificate. Debian 12's SIPp is built without TLS."""

    def __init__(self, ip, server, ca, folder):
        port = free_port(ip)
        self.address = f"{ip}:{port}"
        trust = f",cafile={ca}" if ca else ""
        listener = f"TCP4-LISTEN:{port},bind={ip},nodelay"
        super().__init__(["socat", listener, f"OPENSSL:{server},bind={ip},nodelay{trust}"], "socat", folder, "tunnel")
        self._ip = ip
        self._port = port

    def wait_until_ready(self):
        self.wait_until_bound(self._ip, self._port, "tcp")


class StandInAgent(Program):
    """The worker in agent.py. `variables` name the cluster and its key."""

    def __init__(self, name, variables, folder):
        super().__init__([sys.executable, SCENARIOS.parent / "agent.py", name], "python3", folder, "agent", variables)

    def wait_until_ready(self):
        """Also raises KitError if the worker has ended since then."""
        self._wait_until(lambda: self._process.poll() is None and "registered" in self._output.read_text(errors="replace").splitlines())


@dataclass
class Log:
    """The lines that a scenario has logged."""

    # The Call-IDs of the calls that have reached the end of the scenario.
    completed: set = field(default_factory=set)
    set_up_ms: list = field(default_factory=list)
    # Tandem's requests in dialogs, by method.
    requests: Counter = field(default_factory=Counter)

    def __add__(self, other):
        return Log(self.completed | other.completed, self.set_up_ms + other.set_up_ms, self.requests + other.requests)


class Sipp(Program):
    """One run of a scenario. `folder` gets all files that are needed to repeat it."""

    def __init__(self, scenario, options, folder):
        (folder / f"{scenario}.xml").write_text(assemble(SCENARIOS / f"{scenario}.xml"), "utf-8")
        (folder / "tone.ulaw").write_bytes(TONE)
        self._log = folder / f"{scenario}.log"
        self._log.write_text("")
        self._errors = folder / f"{scenario}.errors"
        # SIPp replaces the file of an earlier run only if it has an error itself.
        self._errors.unlink(missing_ok=True)
        command = ["sipp", "-sf", f"{scenario}.xml", *options, "-nostdin", "-ci", "127.0.0.1", "-buff_size", 4 << 20,
                   "-recv_timeout", RESPONSE_SECONDS * 1000, "-trace_logs", "-log_file", self._log.name,
                   "-trace_err", "-error_file", self._errors.name]
        super().__init__(command, "sip-tester", folder, scenario)

    def has_ended(self):
        """Raises KitError if SIPp could not run the scenario. Its status 1 only means that calls have failed."""
        status = self._process.poll()
        if status not in (None, 0, 1):
            raise self._failure()
        return status is not None

    def rejections(self):
        """Yields the status and the reason code of each rejection. A rejected call may have no record, or one in another project."""
        errors = self._errors.read_text(errors="replace") if self._errors.exists() else ""
        for status, phrase, headers in REJECTION.findall(errors):
            reason = REASON.search(headers)
            yield f"{status} {reason[1] if reason else phrase}"

    def log(self):
        log = Log()
        for line in self._log.read_text().splitlines():
            match line.split():
                case ["completed", call_id]:
                    log.completed.add(call_id)
                case ["set-up", started, answered]:
                    log.set_up_ms.append(int(answered) - int(started))
                case ["request", method]:
                    log.requests[method] += 1
        return log
