"""The requests of an application that records calls."""
from kit.wait import until

FILE = {"filepath": "{room_name}-{utc}.wav"}
OUTPUT = {"file_outputs": [FILE], "advanced": {"audio_frequency": 8000}}


def live_call(node, caller):
    """Waits until a caller is in a room, and returns its record."""
    def find():
        calls = node.ask("Admin/ListCalls", {"which": "live"}).json().get("calls", [])
        return next((call for call in calls if call.get("participant_identity", "").endswith(caller.user)), None)

    return until(f"{caller} is in a room", find)


def participant(call):
    return {"room": call["room_name"], "identity": call["participant_identity"]}


def recordings(node, **filters):
    return node.insist("Egress/ListEgress", lambda: filters).json().get("items", [])


def running(node):
    """Leaves out the recordings that only wait for their upload."""
    return [one for one in recordings(node, active=True) if one["status"] == "EGRESS_ACTIVE"]


def record_by_attribute(node, call):
    node.api("RoomService/UpdateParticipant", {**participant(call), "attributes": {"sip.recording": "true"}})


def record_room(node, call):
    node.api("Egress/StartRoomCompositeEgress", {"room_name": call["room_name"], "audio_only": True, **OUTPUT})


def record_participant(node, call):
    node.api("Egress/StartParticipantEgress", {"room_name": call["room_name"], "identity": call["participant_identity"], **OUTPUT})


def record_track(node, call):
    route = {"track_id": node.api("RoomService/GetParticipant", participant(call))["tracks"][0]["sid"]}
    node.api("Egress/StartEgress", {"room_name": call["room_name"], "media": {"audio": {"routes": [route]}},
                                    "outputs": [{"file": FILE}], "advanced": OUTPUT["advanced"]})


def record_by_twilio(node, call):
    answer = node.twilio("POST", f"Calls/{call['call_id']}/Recordings.json", "")
    assert answer.status in (200, 201), answer


def pause(node, recording, resume=False):
    return node.api("Egress/PauseEgress", {"egress_id": recording["egress_id"], "resume": resume})


def move(node, call, room):
    answer = node.ask("RoomService/MoveParticipant", {**participant(call), "destination_room": room}, {"destinationRoom": room})
    assert answer, answer


def notices(call):
    return [notice["reason"] for notice in call.get("notices", [])]
