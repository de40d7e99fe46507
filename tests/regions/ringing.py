"""A carrier whose callees ring before they answer."""
import threading

from books import TRANSACTION_SECONDS, BookkeepingCarrier, Leg, caller_of
from kit.sip import RETRANSMIT_SECONDS, Message
from world import World


class RingingCarrier(BookkeepingCarrier):
    """`ring_seconds` has the time for which it lets a caller's number ring. Other callers are answered at once."""

    def __init__(self, world: World, region: str) -> None:
        self.ring_seconds: dict[str, float] = {}
        super().__init__(world, region)

    def serve(self, request: Message, leg: Leg | None, sequence: int) -> None:
        if request.method == "INVITE" and ";tag=" not in request["To"] and not leg and caller_of(request) in self.ring_seconds:
            leg = self.add_callee(request)
            leg.take_request(request, sequence)
            leg.note(f"< {request} from {request.source[0]}: 180")
            self.responses[request["Via"], "INVITE"] = (180, "")
            threading.Thread(target=self.ring, args=[request, leg], daemon=True).start()
        elif request.method == "CANCEL" and leg and not leg.answered_at:
            leg.end("tandem")
        super().serve(request, leg, sequence)

    def ring(self, invite: Message, leg: Leg) -> None:
        leg.ended.wait(self.ring_seconds[leg.caller])
        with self.lock:
            response = self.responses[invite["Via"], "INVITE"] = (487, "") if leg.ended_at else (200, leg.stream.sdp)
            leg.note(f"> {response[0]}")
            if not leg.ended_at:
                self.accept(leg)
        # After the 180, the gateway no longer repeats its INVITE (RFC 3261 §13.3.1.4, §17.2.1).
        for _ in range(int(TRANSACTION_SECONDS / RETRANSMIT_SECONDS)):
            if not self.is_open:
                return
            self.respond(invite, *response)
            if leg.acknowledged.wait(RETRANSMIT_SECONDS):
                return
