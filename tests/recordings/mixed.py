"""Starts, pauses, stops, moves, crashes, departures and erasures in a cluster, in an order that a seed chooses.

Each caller has two tones of its own. It sends the second while its recording is paused or stopped. At the end one node loses its disk. No file
may then have the tone of a pause or of an erased caller, and every recording that was not erased must play.
"""
import contextlib
import json
import random
import shutil
import signal
import subprocess
import time

import application
from application import live_call, recordings, running
from kit import s3
from kit.cluster import Cluster
from kit.resources import work_folder
from kit.runner import say
from kit.wait import until
from tones import FREQUENCIES, Caller, tones_in, tones_on_disk

MAX_CALLERS = len(FREQUENCIES) // 2
MAX_LIVE_CALLS = 4
DESK = "desk"
# Longer than a jitter buffer keeps audio, and than a recording takes to write it.
SPEECH_SECONDS = 1.5
EXIT_INCOMPLETE = 4


class Run:
    """The methods in STEPS each take one step, and return False if they cannot now."""

    def __init__(self, cluster, seed):
        self.cluster = cluster
        self.random = random.Random(seed)
        self.members = list(cluster.nodes)
        self.numbers = [cluster[1].add_route(attributes)["name"] for attributes in ({}, {"sip.recording": "true"})]
        cluster.await_same_revision()
        self.callers = []
        self.live = []
        self.stopped = set()
        # The recordings of TwiML have all that their callers hear, so these callers stay alone.
        self.alone = set()
        self.shared = set()
        self.recorded = set()
        self.erased = set()
        self.erasures_to_repeat = []
        self.erased_ids = set()
        self.seen_ids = set()

    @property
    def api(self):
        return self.members[0]

    def choose(self, is_fit=lambda _: True):
        fit = [caller for caller in self.live if is_fit(caller)]
        return self.random.choice(fit) if fit else None

    def is_at_desk(self, caller):
        return live_call(self.api, caller)["room_name"] == DESK

    def recordings_of(self, caller):
        """The recording of the shared room belongs to no caller."""
        call = live_call(self.api, caller)
        return [one for one in running(self.api) if one.get("sip_call_id") == call["call_id"] or DESK != one["room_name"] == call["room_name"]]

    def dial(self):
        if len(self.live) == MAX_LIVE_CALLS or len(self.callers) == MAX_CALLERS:
            return False
        caller = self.cluster.cleanup.enter_context(Caller(len(self.callers), self.random.choice(self.members)))
        self.callers.append(caller)
        self.live.append(caller.dial(number := self.random.choice(self.numbers)))
        if number == self.numbers[0]:
            self.start(caller)
        until(f"{caller} is recorded", lambda: self.recordings_of(caller))
        time.sleep(SPEECH_SECONDS)
        self.recorded.add(caller)
        return caller

    def start(self, caller=None):
        if not (caller := caller or self.choose(lambda one: one not in self.stopped)):
            return False
        ways = [application.record_by_attribute, application.record_participant, application.record_track]
        if not self.is_at_desk(caller):
            ways += [application.record_room] + [application.record_by_twilio] * (caller not in self.alone)
        way = self.random.choice(ways)
        way(self.api, live_call(self.api, caller))
        if way is application.record_by_twilio:
            self.alone.add(caller)
        until(f"{caller} is recorded", lambda: self.recordings_of(caller))
        return f"{caller}, {way.__name__}"

    def pause(self):
        if not (caller := self.choose(lambda one: not one.tells_secret and self.recordings_of(one))):
            return False
        application.pause(self.api, self.random.choice(self.recordings_of(caller)))
        caller.tells_secret = True
        return caller

    def resume(self):
        if not (caller := self.choose(lambda one: one.tells_secret and self.recordings_of(one))):
            return False
        caller.tells_secret = False
        time.sleep(SPEECH_SECONDS)
        for recording in self.recordings_of(caller):
            application.pause(self.api, recording, resume=True)
        until(f"{caller} is resumed", lambda: not any(one.get("paused") for one in self.recordings_of(caller)))
        return caller

    def stop(self):
        if not (caller := self.choose(lambda one: not one.tells_secret and not self.is_at_desk(one))):
            return False
        for recording in self.recordings_of(caller):
            self.api.api("Egress/StopEgress", {"egress_id": recording["egress_id"]})
        self.stopped.add(caller)
        caller.tells_secret = True
        return caller

    def move(self):
        if not (caller := self.choose()):
            return False
        may_share = caller not in self.alone | self.stopped and not self.is_at_desk(caller)
        room = DESK if may_share and self.random.random() < 0.5 else f"room-{self.random.getrandbits(32)}"
        application.move(self.api, live_call(self.api, caller), room)
        if room == DESK:
            self.shared.add(caller)
            self.await_room(caller)
            if all(one.get("sip_call_id") for one in running(self.api) if one["room_name"] == DESK):
                application.record_room(self.api, {"room_name": DESK})
        return f"{caller} to {room}"

    def restart(self, how):
        self.await_copies()
        before = {caller: len(self.recordings_of(caller)) for caller in self.live}
        node = self.random.choice(self.members)
        node.stop(how)
        # Otherwise the node would be back before a standby has taken its calls over.
        if self.random.random() < 0.7:
            until(f"the calls leave {node}", lambda: all(caller.dialog.peer != node.sip_address for caller in self.live))
        node.start()
        node.await_ready()
        for caller, count in before.items():
            self.await_room(caller)
            until(f"{caller} has {count} recordings again", lambda caller=caller, count=count: len(self.recordings_of(caller)) == count)
        return node

    def crash(self):
        return self.restart(signal.SIGKILL)

    def upgrade(self):
        return self.restart(signal.SIGTERM)

    def depart(self):
        """The fourth node leaves for good, with its disk."""
        if len(self.members) == 3:
            return False
        self.await_copies()
        node = self.members.pop()
        node.stop()
        # The leader refuses while the node has the last copy of anything.
        self.api.run("cluster", "remove", node.number, attempts=30)
        shutil.rmtree(node.storage)
        return node

    def hang_up(self, caller=None):
        if not (caller := caller or self.choose()):
            return False
        caller.dialog.hang_up()
        caller.close()
        self.live.remove(caller)
        return caller

    def erase(self, caller=None):
        ended = [one for one in self.callers if one not in self.live and one not in self.erased]
        if not (caller := caller or (ended and self.random.choice(ended))):
            return False
        command = self.api.spawn(["call", "erase", "--number", caller.user, "--output", "json"], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        output, errors = command.communicate()
        assert command.returncode in (0, EXIT_INCOMPLETE), errors
        result = json.loads(output)
        self.erased.add(caller)
        self.erased_ids.update(result.get("recording_ids", []))
        # An erasure that has reported success is never repeated.
        if command.returncode == EXIT_INCOMPLETE or result.get("live_calls"):
            self.erasures_to_repeat.append(caller)
        return f"{caller}: {len(result.get('recording_ids', []))} recordings {errors.decode().strip()}"

    STEPS = (dial, dial, dial, start, start, pause, pause, pause, resume, stop, move, move, move, crash, crash, upgrade, depart, hang_up, hang_up, erase)

    def await_room(self, caller):
        until(f"{caller} is in its room", lambda: self.api.ask("RoomService/GetParticipant", application.participant(live_call(self.api, caller))))

    def await_copies(self):
        for caller in self.live:
            call = live_call(self.api, caller)["call_id"]
            until(f"{caller} has a standby", lambda call=call: "held by standby" in self.api.run("call", "show", call, attempts=10))

    def take_steps(self, count):
        while count > 0:
            step = self.random.choice(self.STEPS)
            if result := step(self):
                say(f"{step.__name__}: {result}")
                count -= 1
                for caller in self.live:
                    self.await_room(caller)
                time.sleep(0.5)
                self.seen_ids.update(one["egress_id"] for one in recordings(self.api))

    def finish(self):
        self.depart()
        for caller in list(self.live):
            self.hang_up(caller)
        until("all recordings are complete", lambda: not recordings(self.api, active=True), 120)
        self.seen_ids.update(one["egress_id"] for one in recordings(self.api))
        self.erase()

        def repeat_erasures():
            callers, self.erasures_to_repeat = self.erasures_to_repeat, []
            for caller in callers:
                self.erase(caller)
            return not self.erasures_to_repeat

        until("all erasures are complete", repeat_erasures)

    def check_tones(self, files):
        for caller in self.callers:
            for name, tones in files.items():
                assert caller.secret not in tones, f"{name} has the pause of {caller}"
                assert caller not in self.erased or caller.voice not in tones, f"{name} has {caller}, who was erased"

    def check(self, has_bucket):
        files = {name: tones_in(octets) for name, octets in s3.versions().items()} if has_bucket else {}
        for node in self.members:
            files |= tones_on_disk(node)
        self.check_tones(files)

        lost = self.random.choice(self.members)
        self.members.remove(lost)
        until(f"the recordings of {lost} have copies", lambda: has_bucket or self.have_copies(lost))
        lost.kill()
        shutil.rmtree(lost.storage)
        kept = {}
        for recording in sorted(self.seen_ids - self.erased_ids):
            path = self.cluster.folder / f"{recording}.wav"
            self.api.run("recording", "download", recording, path, attempts=10)
            kept[recording] = tones_in(path.read_bytes())
        self.check_tones(kept)
        # The erasure of one caller also takes the files that it has shared with others.
        for caller in self.recorded - self.erased - self.shared:
            assert any(caller.voice in tones for tones in kept.values()), f"no recording has {caller}"
        return f"{len(self.callers)} callers, {len(files)} files, {len(kept)} recordings played, {len(self.erased_ids)} erased"

    def have_copies(self, node):
        def contents(one):
            return {path.read_bytes() for path in tones_on_disk(one)}

        return contents(node) <= set().union(*map(contents, self.members))


def mixed(seed, steps, has_bucket):
    with contextlib.ExitStack() as stack:
        if has_bucket:
            stack.enter_context(s3.server(stack.enter_context(work_folder())))
        settings = {"recordings.s3": s3.SETTINGS} if has_bucket else {}
        run = Run(stack.enter_context(Cluster((1, 2, 3, 4), settings, in_memory=True)), seed)
        run.take_steps(steps)
        run.finish()
        return run.check(has_bucket)
