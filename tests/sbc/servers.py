"""The carrier's servers. Each runs at a host of the simulated network, for a `with` block."""
import contextlib
import os
import socket
import struct
import subprocess
import threading
from pathlib import Path

from kit import TOOLS
from kit.resources import program
from kit.wait import until

SIPPY = TOOLS / "sippy/bin/b2bua_simple"
KAMAILIO_TLS_MODULES = "usr/lib/*/kamailio/modules/tls.so"
# The only name in Kamailio's certificate. Its Record-Route has an address.
SBC_NAME = "sbc.example.test"
PORTS = {"udp": 5060, "tcp": 5060, "tls": 5061}
# Kamailio's default.
IDLE_SECONDS = 600
RTPENGINE_PORT = 2223
DNS_PORT = 53
DNS_HEADER_BYTES = 12
DNS_TYPE_A = 1


def create_certificate(folder, file_name, subject_name):
    """Writes a self-signed certificate and its key. Like those of public CAs, it has a name and no address."""
    command = f"""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {file_name}.key -out {file_name}.pem
                  -subj /CN={subject_name} -addext subjectAltName=DNS:{subject_name} -addext basicConstraints=CA:FALSE"""
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)


@contextlib.contextmanager
def server(host, command, log_file, port, environment=None):
    """Runs a program, and waits until it has bound a UDP port."""
    def is_bound():
        assert process.poll() is None, f"{command[0]} has ended with status {process.returncode}"
        with host.inside():
            return subprocess.check_output(["ss", "-Hlun", "sport", str(port)])

    with contextlib.ExitStack() as stack:
        with host.inside():
            process = stack.enter_context(program(command, log_file, environment))
        until(f"{command[0]} starts", is_bound)
        yield


def rtpengine(host, folder, learning):
    """`learning` is the way in which it chooses the address to which it sends audio."""
    options = f"""--config-file=none --table=-1 --foreground --log-stderr --num-threads=1 --endpoint-learning={learning}
                  --interface={host.ip} --listen-ng={host.ip}:{RTPENGINE_PORT} --port-min=20000 --port-max=30000"""
    return server(host, ["rtpengine", *options.split()], folder / "rtpengine.log", RTPENGINE_PORT)


def kamailio(phones, folder, idle_seconds, has_keep_alives):
    """Runs at the host of the phones, with rtpengine. It closes TLS connections after `idle_seconds`."""
    definitions = [f'RTPENGINE="udp:{phones.ip}:{RTPENGINE_PORT}"'] + ["KEEP_ALIVES"] * has_keep_alives
    return kamailio_at(phones.host, phones, folder / "kamailio.log", idle_seconds, definitions)


def kamailio_at(host, phones, log_file, idle_seconds=IDLE_SECONDS, definitions=()):
    """Runs in the folder of its log. Without further `definitions`, it does not touch the audio."""
    folder = log_file.parent
    command = ["kamailio", "-DD", "-E", "-m", "32", "-Y", folder, "-w", folder, "-f", folder / "kamailio.cfg"]
    # Kamailio looks for its certificate beside its configuration.
    (folder / "kamailio.cfg").write_text(Path(__file__).with_name("kamailio.cfg").read_text())
    for transport, port in PORTS.items():
        command += ["-l", f"{transport}:{host.ip}:{port}"]
    for definition in [f'PHONES="sip:{phones.address}"', f'PHONES_IP="{phones.ip}"', f"IDLE_SECONDS={idle_seconds}", *definitions]:
        command += ["-A", definition]
    return server(host, command, log_file, PORTS["udp"])


def sippy(host, folder, port, next_hop):
    """Sends all new calls to `next_hop`. It does not touch their audio."""
    command = [SIPPY, "-f", "-l", host.ip, "-p", str(port), "-n", next_hop]
    return server(host, command, folder / f"sippy-{port}.log", port, os.environ | {"PYTHONUNBUFFERED": "1"})


@contextlib.contextmanager
def name_server(host, ip=None):
    """Gives every name one address, by default the host's own, and no records of other types."""
    def serve():
        with contextlib.suppress(OSError):
            while True:
                query, source = udp.recvfrom(512)
                udp.sendto(dns_response(query, ip or host.ip), source)

    with host.inside():
        udp = socket.socket(type=socket.SOCK_DGRAM)
    with udp:
        udp.bind((host.ip, DNS_PORT))
        threading.Thread(target=serve, daemon=True).start()
        yield


def dns_response(query, ip):
    """Returns the response to a query with one question (RFC 1035 §4.1)."""
    name_end = query.index(0, DNS_HEADER_BYTES) + 1
    (kind,) = struct.unpack_from("!H", query, name_end)
    question = query[DNS_HEADER_BYTES:name_end + 4]
    # The record's name is a pointer to the question's.
    records = [struct.pack("!3HIH", 0xC000 | DNS_HEADER_BYTES, kind, 1, 60, 4) + socket.inet_aton(ip)] if kind == DNS_TYPE_A else []
    return query[:2] + struct.pack("!5H", 0x8180, 1, len(records), 0, 0) + question + b"".join(records)
