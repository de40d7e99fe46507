"""One of the kit's phones, for phones.mjs. It prints a line when it is ready, and ends with its standard input."""
import re
import select
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from kit import rtp
from kit.sip import Phone


def call(gateway, user, number, lost_percent):
    """Sends silence, and leaves out `lost_percent` of every hundred packets, evenly spread. SIPp loses none."""
    phone, stream, lost = Phone(user, gateway), rtp.Stream(rtp.udp_socket()), int(lost_percent)
    phone.retransmits, phone.sdp = True, stream.sdp
    dialog = phone.call(number)
    answer = dialog.final()
    assert answer.status == 200, answer
    print("answered", flush=True)
    begun = time.monotonic()
    while True:
        pause = max(0, begun + stream.packets_sent * rtp.PACKET_SECONDS - time.monotonic())
        if select.select([sys.stdin], [], [], pause)[0]:
            return dialog.send("BYE").final()
        if (stream.packets_sent + 1) * lost % 100 < lost:
            stream.packets_sent += 1
        else:
            stream.send(rtp.SILENCE, answer.media_address())


def register(gateway, user, password, user_agent):
    Phone(user, gateway).dialog_to(user).authorized("REGISTER", {"User-Agent": user_agent}, password).ends_with(200)
    print("registered", flush=True)


class Carrier(Phone):
    """Prints its address, and then the caller ID of each call, which it answers."""

    def react(self, message):
        super().react(message)
        if message.method == "INVITE":
            print(re.search("sip:(.*?)@", message["From"])[1], flush=True)
            self.respond(message, 200, self.sdp)


role, host, port, *arguments = sys.argv[1:]
if role == "carrier":
    print(Carrier().address, flush=True)
else:
    {"call": call, "register": register}[role]((host, int(port)), *arguments)
sys.stdin.read()
