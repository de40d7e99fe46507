#!/usr/bin/env bash
# Sippy B2BUA 2.5.0 (Python) accepts a re-INVITE with a new Contact, and still sends its BYE to the first Contact.
# A call that has moved to another server is then hung up at the former one.
# Expected (RFC 3261 §12.2.2): a re-INVITE replaces the remote target, so the BYE goes to the new Contact.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
python3 -m venv "$folder/env"
"$folder/env/bin/pip" install -q --disable-pip-version-check sippy==2.5.0
"$folder/env/bin/python" - "$folder/env/bin/b2bua_simple" <<'PYTHON'
import atexit, re, select, socket, subprocess, sys, time

def bound():
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(("127.0.0.1", 0))
    udp.settimeout(20)
    return udp

def address(udp):
    return "%s:%d" % udp.getsockname()

def field(message, name):
    return re.search(rf"(?mi)^{name}: *(.*?)\r$", message)[1]

def send(udp, start, fields, has_sdp=False):
    body = f"v=0\r\no=- 1 {udp.getsockname()[1]} IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n" * has_sdp
    fields += f"Contact: <sip:{address(udp)}>\r\n" + "Content-Type: application/sdp\r\n" * has_sdp
    udp.sendto(f"{start}\r\n{fields}Content-Length: {len(body)}\r\n\r\n{body}".encode(), sippy)

def request(udp, method, cseq, local, remote, call_id="call"):
    via = f"SIP/2.0/UDP {address(udp)};branch=z9hG4bK{method}{cseq}"
    fields = f"Via: {via}\r\nMax-Forwards: 70\r\nFrom: {local}\r\nTo: {remote}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n"
    send(udp, f"{method} sip:callee@%s:%d SIP/2.0" % sippy, fields, method == "INVITE")

def receive(udp, start):
    while not (message := udp.recv(9999).decode()).startswith(start):
        pass
    return message

def call(udp, cseq, remote):
    """Sends an INVITE, which the callee accepts. Returns the INVITE at the callee, and the To of the 200."""
    request(udp, "INVITE", cseq, "<sip:caller@example.com>;tag=caller", remote)
    invite = receive(callee, "INVITE")
    copied = "".join(re.findall(r"(?m)^(?:Via|From|Call-ID|CSeq):.*\n", invite))
    send(callee, "SIP/2.0 200 OK", f"{copied}To: <sip:callee@example.com>;tag=callee\r\n", True)
    remote = field(receive(udp, "SIP/2.0 200"), "To")
    request(udp, "ACK", cseq, "<sip:caller@example.com>;tag=caller", remote)
    receive(callee, "ACK")
    return invite, remote

first, second, callee = bound(), bound(), bound()
with bound() as unused:
    sippy = unused.getsockname()
command = [sys.argv[1], "-f", "-l", sippy[0], "-p", str(sippy[1]), "-n", address(callee)]
process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
atexit.register(process.kill)
for attempt in range(60):
    request(first, "OPTIONS", attempt + 1, "<sip:probe@example.com>;tag=probe", "<sip:sippy@example.com>", "probe")
    if select.select([first], [], [], 0.5)[0]:
        break

invite, remote = call(first, 1, "<sip:callee@example.com>")
call(second, 2, remote)
time.sleep(0.5)
request(callee, "BYE", 1, "<sip:callee@example.com>;tag=callee", field(invite, "From"), field(invite, "Call-ID"))
while True:
    receiver = select.select([first, second], [], [], 20)[0][0]
    if receiver.recv(9999).startswith(b"BYE"):
        break
print("Sippy 2.5.0 | the re-INVITE with the second Contact got 200 | the BYE went to the", "first" if receiver is first else "second", "Contact")
assert receiver is first, "the behaviour has changed"
PYTHON
