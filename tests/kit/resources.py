"""Addresses, ports, folders and processes that belong to one test, also among the tests of other processes."""
import contextlib
import os
import random
import resource
import shutil
import signal
import socket
import subprocess
import tempfile
from pathlib import Path

# The range of crates/test-kit, whose claims have the same names.
PORTS = range(2000, 5000)
LOG_LINES_AFTER_FAILURE = 25
MAX_LOG_LINE_LENGTH = 400

_claims = []


def claimed(kind, numbers):
    """Yields numbers that no other process has claimed. The claims last until this process ends."""
    for number in random.SystemRandom().sample(numbers, len(numbers)):
        # The kernel releases a name in the abstract namespace with its process, so a killed test leaves no lock behind.
        claim = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        try:
            claim.bind(f"\0tandem-test/{kind}/{number}")
        except OSError:
            claim.close()
            continue
        _claims.append(claim)
        yield number
    raise AssertionError(f"other tests have claimed every {kind}")


def own_network():
    """Returns the first three octets of loopback addresses on which nodes can use their default ports."""
    return f"127.76.{next(claimed('python-net', range(256)))}"


def free_port():
    """Returns a port of 127.0.0.1 that is free over UDP and TCP, for a program that cannot choose one."""
    for port in claimed("port", PORTS):
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp, contextlib.suppress(OSError):
            tcp.bind(("127.0.0.1", port))
            udp.bind(("127.0.0.1", port))
            return port


def raise_descriptor_limit():
    """Lets this process and its children open as many sockets as the system allows."""
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard_limit, hard_limit))


def log_tails(folder):
    """Returns the end of each log in a folder."""
    lines = []
    for log in sorted(folder.glob("*.log")):
        tail = log.read_text(errors="replace").splitlines()[-LOG_LINES_AFTER_FAILURE:]
        lines += [f"-- the end of {log.name}", *(line[:MAX_LOG_LINE_LENGTH] for line in tail)]
    return "\n".join(lines)


@contextlib.contextmanager
def work_folder(in_memory=False):
    """Yields a temporary folder. An exception that leaves the block gets the ends of the folder's logs as a note.

    `in_memory` suits clusters, in which the slow syncs of a busy disk would cause elections. KEEP=1 keeps the folder.
    """
    # A container's /dev/shm has only 64 MiB by default.
    has_memory = os.path.isdir("/dev/shm") and shutil.disk_usage("/dev/shm").free > 2**30
    folder = Path(tempfile.mkdtemp(prefix="tandem-test-", dir="/dev/shm" if in_memory and has_memory else None)).resolve()
    try:
        yield folder
    except Exception as error:
        error.add_note(log_tails(folder))
        raise
    finally:
        if os.environ.get("KEEP"):
            print(f"logs and data are in {folder}", flush=True)
        else:
            shutil.rmtree(folder, ignore_errors=True)


@contextlib.contextmanager
def program(command, log_file, environment=None):
    """Runs a program in the folder of its log, and yields its process. At the end, kills it and its children."""
    with open(log_file, "a") as log:
        # In a session of its own, it would not take precedence over the work that `cargo xtask ci` runs at a low priority.
        process = subprocess.Popen(command, cwd=log_file.parent, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                   process_group=0)
    try:
        yield process
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
