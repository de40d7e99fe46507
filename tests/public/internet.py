"""A private network behind 1:1 NAT, and one host outside it, which has DNS and STUN.

    outside 198.51.100.10 --- router --- hosts 10.0.0.N, whose public addresses are 203.0.113.N

The router has no hairpinning (RFC 4787 §6), so the hosts cannot reach their own public addresses. The namespaces have no
names, so nothing stays behind.
"""
import contextlib
import os
import socket
import socketserver
import struct
import subprocess
import threading
from pathlib import Path

from kit.resources import work_folder
from network import CLONE_NEWNET, LIBC, OWN_NAMESPACE, check_libc, restoring_namespace

DOMAIN = "sip.example.com"
OUTSIDE_IP = "198.51.100.10"
STUN_PORT = 19302
DNS_PORT = 53
DNS_TYPES = {1: "A", 33: "SRV"}
CLONE_NEWNS = 0x00020000

ROUTER_RULES = """
table ip router {
    chain inbound { type nat hook prerouting priority dstnat; }
    chain outbound { type nat hook postrouting priority srcnat; }
    chain firewall { type filter hook forward priority filter; iifname wan ct status ! snat,dnat drop; }
}
"""


def public_ip(number):
    return f"203.0.113.{number}"


class Namespace:
    """A network namespace, which lasts until the `ExitStack` `cleanup` ends."""

    def __init__(self, cleanup, ip):
        self.ip = ip
        with restoring_namespace():
            check_libc(LIBC.unshare(CLONE_NEWNET))
            self.file = cleanup.enter_context(open(OWN_NAMESPACE))
        self.configure("link set lo up")

    @contextlib.contextmanager
    def inside(self):
        """Sockets and processes that this thread creates meanwhile belong to the namespace."""
        with restoring_namespace():
            check_libc(LIBC.setns(self.file.fileno(), CLONE_NEWNET))
            yield

    def configure(self, *commands):
        with self.inside():
            subprocess.run(["ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)

    def nft(self, rules):
        with self.inside():
            subprocess.run(["nft", rules], check=True)


class Internet:
    """`records` has the values in DNS by name and type. `answered` collects the values that DNS has given out."""

    def __init__(self, cleanup):
        self.cleanup = cleanup
        self.folder = cleanup.enter_context(work_folder())
        # The nodes run as another user.
        self.folder.chmod(0o755)
        self.records = {(DOMAIN, "A"): [public_ip(1)]}
        self.answered = set()

        self.router = Namespace(cleanup, "10.0.0.254")
        self.outside = self.attach("wan", OUTSIDE_IP, "198.51.100.1")
        self.router.configure(
            "address add 198.51.100.1/24 dev wan",
            "link add name lan address 02:00:00:00:00:01 up type bridge",
            f"address add {self.router.ip}/24 dev lan",
            f"route add blackhole {public_ip(0)}/24",
        )
        self.router.nft(ROUTER_RULES)
        with self.router.inside():
            Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        self.serve(DNS_PORT, self.answer_dns)
        self.serve(STUN_PORT, answer_stun)

        # Only this thread and its children see the mounts that follow.
        check_libc(LIBC.unshare(CLONE_NEWNS))
        subprocess.run(["mount", "--make-rprivate", "/"], check=True)
        for name, text in ("resolv.conf", f"nameserver {OUTSIDE_IP}\n"), ("nsswitch.conf", "hosts: files dns\n"):
            (self.folder / name).write_text(text)
            self.mount(f"/etc/{name}", "--bind", self.folder / name)

    def mount(self, target, *source):
        subprocess.run(["mount", "--no-mtab", *source, target], check=True)
        self.cleanup.callback(subprocess.run, ["umount", "--no-mtab", "--lazy", target], check=True)

    def attach(self, link, ip, gateway):
        host = Namespace(self.cleanup, ip)
        self.router.configure(f"link add name {link} up type veth peer name eth0 netns /proc/{os.getpid()}/fd/{host.file.fileno()}")
        host.configure(f"address add {ip}/24 dev eth0", "link set eth0 up", f"route add default via {gateway}")
        return host

    def add_host(self, number):
        host = self.attach(f"host{number}", f"10.0.0.{number}", self.router.ip)
        self.router.configure(f"link set host{number} master lan")
        self.router.nft(f"add rule ip router inbound iifname wan ip daddr {public_ip(number)} dnat to {host.ip}")
        self.router.nft(f"add rule ip router outbound oifname wan ip saddr {host.ip} snat to {public_ip(number)}")
        return host

    def block(self, protocol, ports):
        """Drops the packets from outside to a port, or to a range such as "10-20"."""
        self.router.nft(f"add rule ip router firewall iifname wan {protocol} dport {ports} drop")

    def serve(self, port, answer):
        def handle(request, source, _server):
            datagram, udp = request
            udp.sendto(answer(datagram, source), source)

        with self.outside.inside():
            server = self.cleanup.enter_context(socketserver.UDPServer((OUTSIDE_IP, port), handle))
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.1}, daemon=True).start()
        self.cleanup.callback(server.shutdown)

    def answer_dns(self, query, _source):
        """RFC 1035 §4.1. The value of an SRV record is a port of DOMAIN."""
        labels, end = [], 12
        while length := query[end]:
            labels.append(query[end + 1:end + 1 + length].decode().lower())
            end += 1 + length
        (kind,) = struct.unpack_from("!H", query, end + 1)
        values = self.records.get((".".join(labels), DNS_TYPES.get(kind)), [])
        self.answered.update(values)
        response = query[:2] + struct.pack("!5H", 0x8580, 1, len(values), 0, 0) + query[12:end + 5]
        for value in values:
            data = socket.inet_aton(value) if DNS_TYPES[kind] == "A" else struct.pack("!3H", 0, 0, value) + dns_name(DOMAIN)
            # 0xC00C points to the name in the question. A TTL of 0 lets changes take effect at once.
            response += struct.pack("!3HIH", 0xC00C, kind, 1, 0, len(data)) + data
        return response


def dns_name(name):
    return b"".join(bytes([len(label)]) + label for label in name.encode().split(b".")) + b"\0"


def answer_stun(request, source):
    """Returns a Binding response with XOR-MAPPED-ADDRESS (RFC 8489 §14.2)."""
    ip, port = source
    cookie = int.from_bytes(request[4:8], "big")
    address = struct.pack("!4HI", 0x0020, 8, 1, port ^ (cookie >> 16), int.from_bytes(socket.inet_aton(ip), "big") ^ cookie)
    return struct.pack("!2H", 0x0101, len(address)) + request[4:20] + address


@contextlib.contextmanager
def simulated_internet():
    with contextlib.ExitStack() as cleanup:
        yield Internet(cleanup)
