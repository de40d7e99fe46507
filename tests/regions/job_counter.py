"""An agent worker that accepts every job, counts it, and starts no agent."""
import base64
import re
import secrets
import socket
import threading

from kit.api import admin_token
from kit.node import HTTP_PORT

# Opcodes of WebSocket frames (RFC 6455 §5.2).
BINARY = 2
PING = 9
PONG = 10
# Field numbers of livekit.WorkerMessage, and of livekit.ServerMessage.
REGISTER = 1
AVAILABILITY = 2
ASSIGNMENT = 3


def field(number, octets):
    """Encodes a protobuf field of less than 128 octets."""
    return bytes([number << 3 | 2, len(octets)]) + octets


class JobCounter:
    """A worker at a node, for a `with` block. `jobs` has the ids of the jobs that it was assigned, and `urls` the URL
    of each job that has named one.
    """

    def __init__(self, node, agent_name):
        self.jobs = set()
        self.urls = {}
        self.socket = node.world.phone_hosts[node.region].socket(socket.SOCK_STREAM)
        self.socket.connect((node.ip, HTTP_PORT))
        lines = [
            "GET /agent HTTP/1.1",
            f"Host: {node.ip}",
            "Upgrade: websocket",
            "Connection: Upgrade",
            "Sec-WebSocket-Version: 13",
            f"Sec-WebSocket-Key: {base64.b64encode(secrets.token_bytes(16)).decode()}",
            f"Authorization: Bearer {admin_token()}",
        ]
        self.socket.sendall("\r\n".join([*lines, "", ""]).encode())
        self.reader = self.socket.makefile("rb")
        assert b" 101 " in self.reader.readline(), f"{node} refuses the worker"
        while self.reader.readline().strip():
            pass
        self.send(BINARY, field(REGISTER, field(8, agent_name.encode())))
        self.thread = threading.Thread(target=self.serve)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.socket.shutdown(socket.SHUT_RD)
        self.thread.join()
        self.reader.close()
        self.socket.close()

    def send(self, opcode, payload):
        # A mask of zeros leaves the payload as it is.
        self.socket.sendall(bytes([0x80 | opcode, 0x80 | len(payload), 0, 0, 0, 0]) + payload)

    def serve(self):
        while len(head := self.reader.read(2)) == 2:
            length = head[1] if head[1] < 126 else int.from_bytes(self.reader.read(2), "big")
            payload = self.reader.read(length)
            if head[0] & 0x0F == PING:
                self.send(PONG, payload)
            elif found := re.search(rb"(?s)\x0a(.)(AJ_.*)", payload):
                job = found[2][:found[1][0]]
                if payload[0] >> 3 == AVAILABILITY:
                    # The second field, `available`, is true.
                    self.send(BINARY, field(AVAILABILITY, field(1, job) + b"\x10\x01"))
                elif payload[0] >> 3 == ASSIGNMENT:
                    # The URL is followed by the token, which is the third field.
                    if url := re.search(rb"ws://[\w.:]+(?=\x1a)", payload):
                        self.urls[job] = url[0].decode()
                    self.jobs.add(job)
