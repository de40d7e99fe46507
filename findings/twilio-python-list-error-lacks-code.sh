#!/usr/bin/env bash
# twilio 9.14.1 for Python: the same error response raises TwilioRestException from fetch(), but only its base class from
# list(). That has no status and no code, and the usual `except TwilioRestException` does not catch it.
#
# Output seen:
#   fetch: TwilioRestException, code 20001
#   list: TwilioException, code None
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m pip install --quiet --target "$folder" twilio==9.14.1

PYTHONPATH=$folder python3 - <<'PYTHON'
import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from twilio.rest import Client


class Refusing(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(400)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({"code": 20001, "message": "Invalid parameter", "status": 400}).encode())


server = HTTPServer(("127.0.0.1", 0), Refusing)
threading.Thread(target=server.serve_forever, daemon=True).start()
client = Client("AC" + "0" * 32, "0" * 32)
client.api.base_url = f"http://127.0.0.1:{server.server_port}"

seen = []
for request in (client.recordings("RE" + "0" * 32).fetch, client.recordings.list):
    try:
        request()
    except Exception as error:
        seen.append(f"{request.__name__}: {type(error).__name__}, code {getattr(error, 'code', None)}")
print(*seen, sep="\n")
assert seen == ["fetch: TwilioRestException, code 20001", "list: TwilioException, code None"]
PYTHON
