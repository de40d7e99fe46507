"""Hosts in three regions on one machine, and the links between them.

Each host has a network namespace without a name, so nothing stays behind. Its only link is a tun device, and wan.c carries
the packets. The tens of a host's number give its region: 1x is in eu, 2x in us, and 3x in ap. For large clusters, 4x and 5x
are in eu and us again.
"""
import contextlib
import ctypes
import fcntl
import functools
import itertools
import mmap
import os
import shutil
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

from kit.runner import skip

REGIONS = {1: "eu", 2: "us", 3: "ap"}
DISTANT_MS = {("eu", "us"): 90, ("ap", "us"): 160, ("ap", "eu"): 240}
# The same regions as zones of one data centre.
NEARBY_MS = dict.fromkeys(DISTANT_MS, 2)
WITHIN_REGION_MS = 1

# The same number as in wan.c.
HOSTS = 64
UNLIMITED = 2**64 - 1

CLONE_NEWNET = 0x40000000
TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000
OWN_NAMESPACE = "/proc/thread-self/ns/net"
LIBC = ctypes.CDLL(None, use_errno=True)


def require_namespaces():
    """Starts the program again with sudo if it needs to. Exits if hosts cannot be created: with an error only in CI."""
    if os.geteuid() != 0 and shutil.which("sudo") and subprocess.run(["sudo", "true"]).returncode == 0:
        names = ["TANDEM", "BEFORE", "OLD", "CI", "JOBS", "KEEP", "CALLS", "AGENTS"]
        variables = [f"{name}={os.environ[name]}" for name in names if name in os.environ]
        os.execvp("sudo", ["sudo", "env", *variables, sys.executable, *sys.argv])
    os.environ["PATH"] += ":/usr/sbin"
    try:
        Host(10).close()
    except (OSError, subprocess.CalledProcessError) as error:
        skip(f"the regions need root, network namespaces, /dev/net/tun and iproute2: {error}")


@functools.cache
def wan_program():
    """Compiles wan.c, and returns a descriptor of the program. Its file is removed at once, so nothing stays behind."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["cc", "-O2", "-o", f"{folder}/wan", Path(__file__).with_name("wan.c")], check=True)
        return os.open(f"{folder}/wan", os.O_RDONLY)


def check_libc(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextlib.contextmanager
def restoring_namespace():
    """Returns this thread to its present network namespace afterwards."""
    with open(OWN_NAMESPACE) as former:
        try:
            yield
        finally:
            check_libc(LIBC.setns(former.fileno(), CLONE_NEWNET))


class Namespace:
    """A new network namespace."""

    def __init__(self):
        with restoring_namespace():
            check_libc(LIBC.unshare(CLONE_NEWNET))
            self.namespace = os.open(OWN_NAMESPACE, os.O_RDONLY)

    def close(self):
        os.close(self.namespace)

    @contextlib.contextmanager
    def inside(self):
        """Sockets and processes that this thread creates meanwhile belong to the host."""
        with restoring_namespace():
            check_libc(LIBC.setns(self.namespace, CLONE_NEWNET))
            yield

    def run_ip(self, commands):
        """Runs commands of ip(8), one on each line, and returns their output."""
        with self.inside():
            return subprocess.check_output(["ip", "-batch", "-"], input=commands, text=True)

    def socket_at(self, ip, kind):
        """Returns a socket that is bound to a free port. A UDP port is even.

        A gateway sends RTCP to the port above each RTP port (RFC 3550 §11), so a SIP socket at an odd port may get some.
        """
        while True:
            with self.inside():
                created = socket.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, kind)
            created.bind((ip, 0))
            if kind != socket.SOCK_DGRAM or created.getsockname()[1] % 2 == 0:
                return created
            created.close()


class Host(Namespace):
    """A network namespace with the address 10.77.0.`number`."""

    def __init__(self, number):
        Namespace.__init__(self)
        self.number = number
        self.region = REGIONS[(number // 10 - 1) % len(REGIONS) + 1]
        self.ip = f"10.77.0.{number}"
        # Cubic is the default of Linux. A machine that is set to BBR would hide the cost of lost packets.
        setup = f"""
            link set lo up
            address add {self.ip}/32 dev eth0
            link set eth0 txqueuelen 10000 up
            route add default dev eth0 congctl cubic
        """
        with self.inside():
            self.tun = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
            fcntl.ioctl(self.tun, TUNSETIFF, struct.pack("16sH22x", b"eth0", IFF_TUN | IFF_NO_PI))
        self.run_ip(setup)

    def close(self):
        os.close(self.tun)
        super().close()

    def socket(self, kind):
        """Returns a socket that is bound to a free port of the host."""
        return self.socket_at(self.ip, kind)

    def connections(self, peer):
        """Returns the unacknowledged bytes of each established TCP connection with a peer, by the set of its two ends."""
        with self.inside():
            table = subprocess.check_output(["ss", "-Htn", "state", "established", "dst", peer.ip], text=True)
        rows = [line.split() for line in table.splitlines()]
        return {frozenset([local, remote]): int(unacknowledged) for _, unacknowledged, local, remote in rows}


class Link(ctypes.Structure):
    """One direction between two hosts: `struct link` of wan.c."""

    _fields_ = [
        ("delay_us", ctypes.c_uint64),
        ("jitter_us", ctypes.c_uint64),
        ("loss_ppm", ctypes.c_uint64),
        ("bytes", ctypes.c_uint64),
        ("max_bytes", ctypes.c_uint64),
        ("last_due_ns", ctypes.c_uint64),
        ("udp_packets", ctypes.c_uint64),
        ("holder", ctypes.c_uint64),
    ]


class Network:
    """Links every host to every other one, with 2 % of jitter."""

    def __init__(self, hosts, round_trips):
        self.hosts = hosts
        self.round_trips = round_trips
        self.folder = tempfile.TemporaryDirectory()

        table_type = Link * HOSTS * HOSTS
        table_file = Path(self.folder.name, "links")
        with open(table_file, "w+b") as file:
            file.truncate(ctypes.sizeof(table_type))
            self.table = table_type.from_buffer(mmap.mmap(file.fileno(), 0))
        for sender, receiver in itertools.permutations(hosts, 2):
            one_way_us = self.round_trip_ms(sender, receiver) * 1000 // 2
            link = self.link(sender, receiver)
            link.jitter_us = one_way_us // 50
            link.delay_us = one_way_us - link.jitter_us // 2
        self.heal()

        # The higher priority keeps the delays exact while the nodes are busy.
        command = ["nice", "-n", "-10", f"/proc/self/fd/{wan_program()}", table_file, *(f"{host.number}:{host.tun}" for host in hosts)]
        self.process = subprocess.Popen(command, pass_fds=[wan_program(), *(host.tun for host in hosts)])

    def close(self):
        self.process.kill()
        self.process.wait()
        self.folder.cleanup()
        for host in self.hosts:
            host.close()

    def link(self, sender, receiver):
        return self.table[sender.number][receiver.number]

    def route(self, number, holder):
        """Carries the packets for the address with this last octet to a host, or drops them for None."""
        for sender in self.hosts:
            self.table[sender.number][number].holder = holder.number if holder else 0

    def round_trip_ms(self, one, other):
        if one is other:
            return 0
        if one.region == other.region:
            return WITHIN_REGION_MS
        return self.round_trips[tuple(sorted([one.region, other.region]))]

    def udp_packets_between_regions(self):
        """Returns how many UDP packets have left their region so far."""
        pairs = itertools.permutations(self.hosts, 2)
        return sum(self.link(sender, receiver).udp_packets for sender, receiver in pairs if sender.region != receiver.region)

    def set_loss(self, share):
        """Drops this share of the packets between regions, in each direction."""
        for sender, receiver in itertools.permutations(self.hosts, 2):
            if sender.region != receiver.region:
                self.link(sender, receiver).loss_ppm = round(share * 1_000_000)

    def cut(self, *hosts):
        """Drops all packets between these hosts and the others."""
        for sender, receiver in itertools.permutations(self.hosts, 2):
            if (sender in hosts) != (receiver in hosts):
                self.link(sender, receiver).max_bytes = 0

    def cut_between(self, one, other):
        """Drops the packets between two hosts. Both still reach all others."""
        for link in self.link(one, other), self.link(other, one):
            link.max_bytes = 0

    def cut_region(self, region):
        self.cut(*(host for host in self.hosts if host.region == region))

    def heal(self, *hosts):
        """Restores the links among these hosts, by default among all."""
        for sender, receiver in itertools.permutations(hosts or self.hosts, 2):
            self.link(sender, receiver).max_bytes = UNLIMITED
