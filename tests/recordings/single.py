"""The recordings of one node through restarts and moves, and a SIPREC recorder that falls silent."""
import contextlib
import signal
import time

from application import (
    live_call,
    move,
    notices,
    pause,
    record_by_attribute,
    record_by_twilio,
    record_participant,
    record_room,
    record_track,
    running,
)
from kit import rtp
from kit.node import Node
from kit.resources import work_folder
from kit.sip import Phone
from kit.wait import until
from tones import Caller, tones_on_disk


@contextlib.contextmanager
def node_with_callers(count, settings=None):
    with work_folder() as folder, Node(folder, settings) as node, contextlib.ExitStack() as phones:
        number = node.add_route()["name"]
        yield node, [phones.enter_context(Caller(index, node)).dial(number) for index in range(count)]


def await_tones(node, tones, but=()):
    """Waits until the files that are not in `but` have these tones. Returns all tones in all files."""
    def attempt():
        # A file that is being written may be ahead of its header, but never behind.
        files = tones_on_disk(node)
        new = set().union(*(found for path, found in files.items() if path not in but))
        return new >= set(tones) and set().union(*files.values())

    return until(f"{tones} Hz are recorded", attempt)


def await_running(node, count):
    return until(f"{count} recordings run", lambda: len(found := running(node)) == count and found)


def requests_outlive_restarts():
    starts = [record_room, record_room, record_participant, record_track]
    with node_with_callers(len(starts)) as (node, (paused, *others)):
        record_room(node, live_call(node, paused))
        pause(node, *await_running(node, 1))
        paused.tells_secret = True
        for caller, start in zip(others, starts[1:]):
            start(node, live_call(node, caller))
        for how in signal.SIGTERM, signal.SIGKILL:
            node.stop(how)
            earlier = tones_on_disk(node)
            node.start()
            assert paused.secret not in await_tones(node, [caller.voice for caller in others], but=earlier)
            assert sum(one.get("paused", False) for one in await_running(node, len(starts))) == 1


def pauses_hold_in_a_recorded_room():
    starts = [record_by_attribute, record_room, record_participant, record_by_twilio]
    with node_with_callers(len(starts) + 1) as (node, (*callers, host)):
        for caller, start in zip(callers, starts):
            start(node, live_call(node, caller))
        for recording in await_running(node, len(starts)):
            pause(node, recording)
        desk = live_call(node, host)
        record_room(node, desk)
        for caller in callers:
            caller.tells_secret = True
            move(node, live_call(node, caller), desk["room_name"])
        # The host's other tone shows that the room's file has the time after the moves.
        time.sleep(0.5)
        host.tells_secret = True
        assert not await_tones(node, [host.secret]) & {caller.secret for caller in callers}
        assert "recording-left-behind" in notices(live_call(node, callers[1]))
        for recording in running(node):
            pause(node, recording, resume=True)
        await_tones(node, [caller.secret for caller in callers])


def recording_of_twiml_follows_the_call():
    with node_with_callers(1) as (node, (caller,)):
        record_room(node, live_call(node, caller))
        (of_room,) = await_running(node, 1)
        pause(node, of_room)
        caller.tells_secret = True
        record_by_twilio(node, live_call(node, caller))
        assert all(one.get("paused") for one in await_running(node, 2))
        caller.tells_secret = False
        # The jitter buffer still has the other tone.
        time.sleep(1.5)
        pause(node, of_room, resume=True)
        until("both files have the caller", lambda: list(tones_on_disk(node).values()) == [{caller.voice}] * 2)


class SilentRecorder(Phone):
    """Takes sessions, and answers nothing else."""

    def react(self, message):
        if message.method == "INVITE":
            stream = "m=audio 9 RTP/AVP 0\r\na=recvonly\r\n"
            self.respond(message, 200, rtp.sdp(self.ip) + "a=recvonly\r\n" + stream)


def silent_recorder_gets_another_session():
    with SilentRecorder() as recorder:
        settings = {"siprec": {"uri": f"sip:srs@{recorder.address};transport=udp", "all_calls": True}}
        with node_with_callers(1, settings) as (node, (caller,)):
            first, second = (recorder.expect(lambda message: message.method == "INVITE") for _ in range(2))
            assert first["Call-ID"] != second["Call-ID"] and first["X-Tandem-Call-Id"] == second["X-Tandem-Call-Id"]
            assert "siprec-failed" in notices(live_call(node, caller))
            caller.dialog.hang_up()
            recorder.dialog_of(second).gets("BYE")


TESTS = {test.__name__: test for test in (
    silent_recorder_gets_another_session, requests_outlive_restarts, pauses_hold_in_a_recorded_room, recording_of_twiml_follows_the_call,
)}
