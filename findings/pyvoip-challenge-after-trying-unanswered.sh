#!/usr/bin/env bash
# pyVoIP 1.6.8 (Python) does not answer the 401 to its INVITE if 100 Trying comes first.
# It sends neither ACK nor credentials, so the call is never made. Without the 100, it sends both.
# Expected (RFC 3261 §17.1.1.2, §22.2): a final response may follow provisional ones, and is handled in the same way.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder/env"
"$folder/env/bin/pip" install -q --disable-pip-version-check pyVoIP==1.6.8 'audioop-lts==0.2.2; python_version >= "3.13"'
"$folder/env/bin/python" -W ignore - <<'PYTHON'
import os, re, socket, threading
from pyVoIP.VoIP import VoIPPhone

CHALLENGE = '401 Unauthorized\r\nWWW-Authenticate: Digest realm="example", nonce="n", algorithm=MD5'


def requests_of_call(sends_trying):
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 0))
    server.settimeout(3)
    phone = VoIPPhone(*server.getsockname(), "ann", "secret", myIP="127.0.0.1", sipPort=0)
    threading.Thread(target=lambda: (phone.start(), phone.call("102")), daemon=True).start()
    methods = []
    try:
        while True:
            octets, peer = server.recvfrom(8192)
            text = octets.decode()
            methods.append(text.split()[0])
            fields = "".join(re.findall(r"(?m)^(?:Via|From|To|Call-ID|CSeq):.*\n", text))
            statuses = ["200 OK"] if methods[-1] == "REGISTER" else []
            if methods[-1] == "INVITE" and "Authorization" not in text:
                statuses = ["100 Trying"] * sends_trying + [CHALLENGE]
            for status in statuses:
                tagged = re.sub(r"(?m)^(To:.*)\r", "\\1;tag=s\r", fields)
                server.sendto(f"SIP/2.0 {status}\r\n{tagged}Content-Length: 0\r\n\r\n".encode(), peer)
    except TimeoutError:
        return [method for method in methods if method != "REGISTER"]


direct, after_trying = requests_of_call(False), requests_of_call(True)
print("pyVoIP 1.6.8 sends, for 401:", direct, "| for 100 and 401:", after_trying, flush=True)
# The library's timers would keep the process alive.
os._exit((direct, after_trying) != (["INVITE", "ACK", "INVITE"], ["INVITE"]))
PYTHON
