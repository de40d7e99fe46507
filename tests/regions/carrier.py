"""A carrier that probes gateways, makes and answers calls, and sends audio in each of them."""
import secrets
import socket
import threading
import time

from kit import rtp
from kit.sip import Phone
from kit.wait import until


class RegionalPhone(Phone):
    """A phone at the phones' host of a region."""

    retransmits = True

    def __init__(self, world, region, gateway=None):
        self.host = world.phone_hosts[region]
        super().__init__("+16660000000", gateway, self.host.socket(socket.SOCK_DGRAM))


def call(gateway, number):
    """Calls a number from the gateway's region, hangs up if the call is answered, and returns the final status of the INVITE."""
    with RegionalPhone(gateway.world, gateway.region, gateway.sip_address) as phone:
        return phone.try_call(number)


def options(gateway):
    """Probes a gateway as a carrier does, and returns the status of the response."""
    with RegionalPhone(gateway.world, gateway.region, gateway.sip_address) as phone:
        return phone.dialog_to("probe").send("OPTIONS").final().status


class Call:
    """A call of the carrier. `response` is the final one to the carrier's INVITE."""

    def __init__(self, dialog, host):
        self.dialog = dialog
        self.stream = rtp.Stream(host.socket(socket.SOCK_DGRAM))
        self.response = None

    @property
    def gateway(self):
        """The address that has sent the last offer or answer."""
        return self.dialog.peer[0]

    def send_audio(self):
        # Another thread may hang up at any moment.
        if destination := self.dialog.media_address:
            self.stream.send(secrets.token_bytes(rtp.PACKET_SAMPLES), destination)


class Carrier(RegionalPhone):
    """A carrier for a `with` block. It accepts every request. `calls` has its calls by their Call-ID."""

    def __init__(self, world, region):
        self.calls = {}
        super().__init__(world, region)
        self.is_talking = True
        self.threads = [threading.Thread(target=self.send_audio)]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.is_talking = False
        for thread in self.threads:
            thread.join()
        self.close()
        for call in self.calls.values():
            call.stream.socket.close()

    def dial(self, gateway, number, caller):
        """Calls a number, and returns the call once the INVITE has its final response."""
        dialog = self.dialog_to(number, f"<sip:{caller}@{self.ip}>", gateway=gateway.sip_address)
        call = self.calls[dialog.call_id] = Call(dialog, self.host)
        call.response = dialog.send("INVITE", body=call.stream.sdp).final()
        if call.response.status == 200:
            dialog.follow(call.response)
        return call

    def talk(self, packets=25):
        """Waits until each call has sent this many more packets."""
        goals = {call.stream: call.stream.packets_sent + packets for call in self.calls.values() if call.dialog.media_address}
        until("the calls send audio", lambda: all(stream.packets_sent >= goal for stream, goal in goals.items()))

    def send_audio(self):
        while self.is_talking:
            for call in list(self.calls.values()):
                call.send_audio()
            time.sleep(rtp.PACKET_SECONDS)

    def react(self, message):
        if message.method == "INVITE":
            if message["Call-ID"] not in self.calls:
                self.calls[message["Call-ID"]] = Call(self.dialog_of(message), self.host)
            call = self.calls[message["Call-ID"]]
            call.dialog.follow(message)
            self.respond(message, 200, call.stream.sdp)
        elif message.method not in (None, "ACK"):
            self.respond(message, 200)
