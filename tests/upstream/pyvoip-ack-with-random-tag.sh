#!/usr/bin/env bash
# pyVoIP 1.6.8 (Python) acknowledges a 200 with a new random tag in To.
# A server that matches the ACK to its dialog repeats the 200, and ends the call after 32 s.
# Expected (RFC 3261 §13.2.2.4, §12.2.1.1): the ACK has the tag of the response.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder/env"
"$folder/env/bin/pip" install -q --disable-pip-version-check pyVoIP==1.6.8 'audioop-lts==0.2.2; python_version >= "3.13"'
"$folder/env/bin/python" -W ignore - <<'PYTHON'
import re
from pyVoIP.VoIP import VoIPPhone
from pyVoIP.SIP import SIPMessage  # Only importable after the line above.

client = VoIPPhone("127.0.0.1", 5060, "ann", "secret", myIP="127.0.0.1").sip
invite = client.gen_invite("102", "1", {}, "sendrecv", "z9hG4bK1", "call")
fields = "".join(re.findall(r"(?m)^(?:Via|From|Call-ID|CSeq):.*\n", invite))
answer = SIPMessage(f"SIP/2.0 200 OK\r\n{fields}To: <sip:102@127.0.0.1>;tag=server\r\nContent-Length: 0\r\n\r\n".encode())
tag = re.search(r"(?m)^To:.*;tag=(\w+)", client.gen_ack(answer))[1]
print("pyVoIP 1.6.8 | tag of the 200: server | tag of the ACK:", tag)
assert tag != "server", "the behaviour has changed"
PYTHON
