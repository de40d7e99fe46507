"""A receiver of webhooks."""
import contextlib
import http.server
import json
import threading


class Webhooks(http.server.ThreadingHTTPServer):
    """Accepts every webhook at `url`, for a `with` block. Each event goes to `on_event`, or else into `events`."""

    request_queue_size = 128

    def __init__(self, address=("127.0.0.1", 0), on_event=None):
        super().__init__(address, Handler)
        self.url = "http://%s:%d/" % self.server_address
        self.events = []
        self.on_event = on_event or self.events.append
        self.lock = threading.Lock()

    def server_bind(self):
        # The base class would look up the host's name, which takes until a timeout in a network without DNS.
        self.socket.bind(self.server_address)
        self.server_address = self.socket.getsockname()

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=[0.1], daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle(self):
        # Tests kill nodes in the middle of a request.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        length = int(self.headers["Content-Length"])
        body = self.rfile.read(length)
        if len(body) == length:
            with self.server.lock:
                self.server.on_event(json.loads(body))
            self.send_response_only(204)
            self.end_headers()
