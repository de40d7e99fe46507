"""An erasure reaches each file with the caller's voice, and each place of that file. The node's bucket gets the credentials of its role."""
import contextlib
import subprocess
import threading

from application import live_call, move, record_by_attribute, record_by_twilio, record_room, recordings
from kit.wait import until
from single import await_tones, node_with_callers
from store import Store
from tones import tones_on_disk

INCOMPLETE = 4
# More than one part of an upload.
LONG_FILE_BYTES = 9 << 20


def erase(node, caller):
    return node.spawn(["call", "erase", "--number", caller.user], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).wait(60)


def hang_up(node, caller):
    caller.dialog.hang_up()
    until("the call has ended", lambda: any(call["participant_identity"].endswith(caller.user) for call in node.calls("ended")))


def await_complete(node, count=1):
    until("the recordings are complete", lambda: [one["status"] for one in recordings(node)] == ["EGRESS_COMPLETE"] * count)


@contextlib.contextmanager
def recorded_caller():
    with Store() as store, node_with_callers(1, {"recordings.s3": store.settings("calls")}) as (node, (caller,)):
        record_by_attribute(node, live_call(node, caller))
        await_tones(node, [caller.voice])
        yield store, node, caller


def kill_after(store, node, is_wanted):
    """Kills the node once, between the effect of a request and its response. Returns an event for that."""
    killed = threading.Event()

    def after(method, query):
        if not killed.is_set() and is_wanted(method, query):
            node.kill()
            killed.set()

    store.after = after
    return killed


def voice_is_erased_from_a_room_that_the_call_has_left():
    with node_with_callers(3) as (node, (guest, host, other)):
        for caller, room in (guest, "first"), (host, "first"), (other, "second"):
            move(node, live_call(node, caller), room)
        for caller in host, other:
            record_room(node, live_call(node, caller))
        await_tones(node, [guest.voice, host.voice, other.voice])
        move(node, live_call(node, guest), "third")
        hang_up(node, guest)
        assert [one["room_name"] for one in recordings(node, phone_number=guest.user)] == ["first"]
        assert erase(node, guest) == INCOMPLETE, "the room is still being recorded"
        for one in recordings(node):
            node.api("Egress/StopEgress", {"egress_id": one["egress_id"]})
        assert erase(node, guest) == 0
        assert list(tones_on_disk(node).values()) == [{other.voice}]


def erasure_follows_voices_and_not_rooms():
    with node_with_callers(2) as (node, (guest, host)):
        record_by_twilio(node, live_call(node, host))
        move(node, live_call(node, host), "desk")
        record_room(node, live_call(node, host))
        (before,) = until("the room is recorded", lambda: [one for one in recordings(node) if "room_composite" in one])
        node.api("Egress/StopEgress", {"egress_id": before["egress_id"]})
        move(node, live_call(node, guest), "desk")
        await_tones(node, [guest.voice])
        until("the voice is in the index", lambda: recordings(node, phone_number=guest.user))
        for caller in guest, host:
            hang_up(node, caller)
        await_complete(node, 2)
        assert erase(node, guest) == 0
        assert [one["egress_id"] for one in recordings(node)] == [before["egress_id"]]
        assert guest.voice not in set().union(*tones_on_disk(node).values())


def further_versions_go_and_another_file_of_the_name_stays():
    with Store() as store, node_with_callers(1, {"recordings.s3": store.settings("calls")}) as (node, (caller,)):
        record_room(node, live_call(node, caller))
        await_tones(node, [caller.voice])
        hang_up(node, caller)
        node.ask("Egress/StopEgress", {"egress_id": recordings(node)[0]["egress_id"]})
        await_complete(node)
        ((path, versions),) = store.versions_by_path.items()
        for content in *versions.values(), b"another file":
            store.add(path, content)
        assert erase(node, caller) == 0
        assert list(versions.values()) == [b"another file"]


def locked_version_is_reported_and_deleted_later():
    with recorded_caller() as (store, node, caller):
        hang_up(node, caller)
        await_complete(node)
        store.is_locked = True
        assert erase(node, caller) == INCOMPLETE
        assert "Object Lock" in recordings(node)[0]["error"] and store.files()
        node.stop()
        store.is_locked = False
        node.start()
        until("the node deletes the recording", lambda: not store.files() and not recordings(node))


def repeated_upload_in_a_former_bucket_is_erased():
    with recorded_caller() as (store, node, caller):
        killed = kill_after(store, node, lambda method, _: method == "PUT")
        caller.dialog.hang_up()
        assert killed.wait(30)
        node.settings["recordings.s3"] = store.settings("second")
        node.configure()
        node.start()
        await_complete(node)
        node.stop()
        node.settings["recordings.s3"] = store.settings("third")
        node.configure()
        node.start()
        assert {path.split("/")[1] for path in store.files()} == {"calls", "second"}
        node.run("recording", "download", recordings(node)[0]["egress_id"], "played.wav")
        store.is_locked = True
        assert [erase(node, caller) for _ in range(2)] == [INCOMPLETE] * 2
        store.is_locked = False
        assert erase(node, caller) == 0
        assert not any(store.versions_by_path.values())


def crash_leaves_no_parts():
    with recorded_caller() as (store, node, caller):
        (path,) = tones_on_disk(node)
        node.settings["failover.enabled"] = False
        node.kill()
        with open(path, "ab") as file:
            file.write(bytes(LONG_FILE_BYTES))
        killed = kill_after(store, node, lambda _, query: "partNumber" in query)
        node.configure()
        node.launch()
        assert killed.wait(30) and any(store.parts_by_upload.values())
        node.start()
        await_complete(node)
        assert len(store.files()) == 1 and not store.parts_by_upload
        assert erase(node, caller) == 0 and not store.files()


def role_is_fetched_once_and_only_for_the_nodes_bucket():
    with Store() as store, node_with_callers(0, {"webhooks.allowed_networks": ["127.0.0.0/8"]}) as (node, _):
        token = node.folder / "token"
        token.write_text("token")
        sources = {
            "sts": {"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "arn", "AWS_ENDPOINT_URL_STS": f"{store.url}/sts"},
            "pod": {"AWS_CONTAINER_CREDENTIALS_FULL_URI": f"{store.url}/pod", "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token},
            "latest": {},
        }
        # The variables of the test's own host must not count, and its metadata service must not be asked.
        unset = dict.fromkeys(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", *sources["sts"], *sources["pod"]], "")
        node.settings["recordings.s3"] = {"bucket": "calls", "endpoint": store.url}
        node.configure()

        def record(output):
            node.api("RoomService/CreateRoom", {"name": "desk"})
            started = node.ask("Egress/StartRoomCompositeEgress", {"room_name": "desk", "audio_only": True, "file_outputs": [output]})
            if started:
                node.api("Egress/StopEgress", {"egress_id": started["egress_id"]})
                await_complete(node)
                node.api("Egress/DeleteEgress", {"egress_id": started["egress_id"]})
            return bool(started)

        for key, variables in sources.items():
            node.stop()
            node.environment = unset | {"AWS_EC2_METADATA_SERVICE_ENDPOINT": f"{store.url}/"} | variables
            store.signers, store.fetches = set(), []
            node.start()
            assert record({}) and record({})
            assert (store.signers, store.fetches) == ({key}, [key])
        store.signers = set()
        assert not record({"s3": {"bucket": "theirs", "endpoint": store.url}})
        assert record({"s3": store.settings("theirs")}) and store.signers == {"key"}


TESTS = {test.__name__: test for test in (
    voice_is_erased_from_a_room_that_the_call_has_left, locked_version_is_reported_and_deleted_later, repeated_upload_in_a_former_bucket_is_erased,
    erasure_follows_voices_and_not_rooms, further_versions_go_and_another_file_of_the_name_stays, crash_leaves_no_parts,
    role_is_fetched_once_and_only_for_the_nodes_bucket,
)}
