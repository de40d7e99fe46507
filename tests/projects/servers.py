"""The servers that calls of projects use: a recogniser, a voice application, and a ConversationRelay without manners."""
import base64
import contextlib
import hashlib
import json
import math
import re
import socket
import threading
import time

from kit import rtp
from kit.webhooks import Handler, Webhooks

# The recogniser works on one request at a time, and takes this long for each of Bob's.
SLOW_RECOGNITION_SECONDS = 1
# RFC 6455 §1.3.
WEBSOCKET_GUID = b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11"


class SpeechServers(Webhooks):
    """A recogniser at `transcriptions`. Any other path is the action of a <Gather>, and `heard` lists those that have got words."""

    def __init__(self):
        super().__init__()
        self.RequestHandlerClass = SpeechHandler
        self.heard = []


class SpeechHandler(Handler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/transcriptions":
            with self.server.lock:
                time.sleep(SLOW_RECOGNITION_SECONDS if b"of-bob" in body else 0.05)
            answer = b'{"text": "sales"}'
        else:
            if b"SpeechResult" in body:
                self.server.heard.append(self.path)
            answer = b'<Response><Pause length="60"/></Response>'
        self.send_response_only(200)
        self.send_header("Content-Length", len(answer))
        self.end_headers()
        self.wfile.write(answer)


class TalkativeRelay:
    """Sends each ConversationRelay long texts, as fast as the node reads them."""

    def __init__(self):
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.url = "ws://%s:%d/" % self.socket.getsockname()
        self.connections = 0
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            connection, _ = self.socket.accept()
            self.connections += 1
            threading.Thread(target=self.talk, args=[connection], daemon=True).start()

    @staticmethod
    def talk(connection):
        text = json.dumps({"type": "text", "token": "b. " * 21000, "last": True}).encode()
        frame = b"\x81\x7e" + len(text).to_bytes(2, "big") + text
        with connection, contextlib.suppress(OSError):
            key = re.search(rb"(?i)Sec-WebSocket-Key: (\S+)", connection.recv(9999))[1]
            proof = base64.b64encode(hashlib.sha1(key + WEBSOCKET_GUID).digest())
            connection.sendall(b"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: " + proof + b"\r\n\r\n")
            for _ in range(64):
                connection.sendall(frame)


def mu_law(sample):
    """G.711 §2."""
    magnitude = min(abs(int(sample)), 32635) + 132
    exponent = magnitude.bit_length() - 8
    return ~(128 * (sample < 0) | exponent << 4 | magnitude >> exponent + 3 & 15) & 255


def vowel_sample(index):
    """A voice at 100 Hz, whose loudness changes four times a second."""
    harmonics = ((8000 if number == 7 else 3000 / number) * math.sin(2 * math.pi * number * index / 80) for number in range(1, 20))
    return sum(harmonics) * (0.7 + 0.3 * math.sin(2 * math.pi * index / 2000))


# A word of one second between two pauses.
UTTERANCE = rtp.SILENCE * 50 + bytes(mu_law(vowel_sample(index)) for index in range(rtp.RATE)) + rtp.SILENCE * 100


def say_word(stream, destination):
    begun = time.monotonic()
    for offset in range(0, len(UTTERANCE), rtp.PACKET_SAMPLES):
        stream.send(UTTERANCE[offset : offset + rtp.PACKET_SAMPLES], destination)
        time.sleep(max(0, begun + offset / rtp.RATE - time.monotonic()))
