"""A phone with pyVoIP. README.md lists its commands; this one knows `call`, `hangup` and `quit`."""
import argparse
import audioop
import os
import re
import sys
import threading
import time
from pathlib import Path

from pyVoIP.VoIP import CallState, PhoneStatus, VoIPPhone

WAV_HEADER = 44
FRAME_SAMPLES, FRAME_SECONDS = 160, 0.02
# The library has no jitter buffer, so the recording stays this far behind the packets.
DELAY_SECONDS = 0.4

options = argparse.ArgumentParser()
for name in ("host", "transport", "user", "registrar", "password", "play", "record"):
    options.add_argument(f"--{name}", required=True)
for name in ("port", "rtp-port"):
    options.add_argument(f"--{name}", type=int, required=True)
options = options.parse_args()
tone = Path(options.play).read_bytes()
calls = []


def talk(call):
    """Plays the tone and records until the call ends. The library's samples are unsigned and have 8 bits."""
    calls.append(call)
    if call.state == CallState.RINGING:
        call.answer()
    while call.state == CallState.DIALING:
        time.sleep(FRAME_SECONDS)
    if call.state == CallState.ANSWERED:
        print("established", flush=True)
        call.write_audio(audioop.bias(audioop.lin2lin(tone[WAV_HEADER:], 2, 1), 1, 128))
    due = time.monotonic() + DELAY_SECONDS
    with open(options.record, "wb", buffering=0) as recording:
        recording.write(tone[:WAV_HEADER])
        while call.state == CallState.ANSWERED:
            time.sleep(max(due - time.monotonic(), 0))
            due += FRAME_SECONDS
            recording.write(audioop.lin2lin(audioop.bias(call.read_audio(FRAME_SAMPLES, False), 1, 128), 1, 2))
    print("ended 200", flush=True)


host, port = options.registrar.rsplit(":", 1)
phone = VoIPPhone(host, int(port), options.user, options.password, myIP=options.host, callCallback=talk, sipPort=options.port,
                  rtpPortLow=options.rtp_port, rtpPortHigh=options.rtp_port + 14)
print("ready", flush=True)
phone.start()
print("registered" if phone.get_status() == PhoneStatus.REGISTERED else f"error {phone.get_status()}", flush=True)
for line in sys.stdin:
    command, _, value = line.strip().partition(" ")
    if command == "call":
        threading.Thread(target=talk, args=[phone.call(re.search("sip:(.*)@", value)[1])]).start()
    elif command == "hangup":
        calls[-1].hangup()
    elif command == "quit":
        break
phone.stop()
# The library's timers would keep the process alive.
os._exit(0)
