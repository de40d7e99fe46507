"""The tests. Each one runs with both frameworks, and may return a figure for its line of the output."""
import asyncio
import os
import signal
import time

from phone import BLOCK_MS, WORDS, until

MIN_HEARD_SHARE = 0.98
# Longer than the greeting, so that none of it is left if it starts too early.
RINGING_SECONDS = 3
LATE_ACK_SECONDS = 1.5
MAX_REPLACEMENT_SECONDS = 5
MAX_BARGE_IN_SECONDS = 2
# Longer than the node waits for a silent worker.
PAUSE_SECONDS = int(os.environ.get("PAUSE_SECONDS", 12))
RECORDING = {"audio_only": True, "file_outputs": [{"filepath": "{room_name}.wav"}]}

TESTS = []


def test(function):
    TESTS.append(function)
    return function


def assert_heard_in_full(phone, word, since=0):
    heard_ms = phone.heard_ms(word, since)
    spoken_ms = WORDS[word]["seconds"] * 1000
    figure = f"heard {heard_ms} of {spoken_ms} ms"
    assert heard_ms >= MIN_HEARD_SHARE * spoken_ms, figure
    return figure


async def hear_whole_greeting(phone, since=0):
    await until("the greeting begins", lambda: phone.heard_ms("greeting", since), seconds=10)
    await phone.hear_end("greeting")
    return assert_heard_in_full(phone, "greeting", since)


async def greeted_caller(world, plan=None):
    """Returns an inbound call whose greeting is over."""
    call = world.new_call()
    await call.call_in(plan)
    await call.phone.hear("greeting")
    await call.phone.hear_end("greeting")
    return call


async def answered_callee(world, plan=None):
    """Returns an outbound call whose callee hears the greeting."""
    call = world.new_call()
    await call.call_out(plan)
    await call.phone.hear("greeting")
    return call


# The first word


@test
async def greeting_inbound(world):
    call = world.new_call()
    await call.call_in()
    return await hear_whole_greeting(call.phone)


@test
async def greeting_inbound_with_round_trip_and_late_ack(world):
    call = world.new_call(round_trip=0.3)
    await call.call_in(ack_delay=LATE_ACK_SECONDS)
    return await hear_whole_greeting(call.phone)


@test
async def greeting_inbound_with_recording(world):
    call = world.new_call()
    # The late ACK leaves the recorder as the only listener for a while.
    await call.call_in(ack_delay=LATE_ACK_SECONDS, egress={"room": RECORDING})
    await assert_recorded(call)
    return await hear_whole_greeting(call.phone)


@test
async def greeting_outbound(world):
    call = world.new_call()
    await call.call_out(ringing_seconds=RINGING_SECONDS)
    return await hear_whole_greeting(call.phone)


@test
async def greeting_outbound_with_early_media_and_round_trip(world):
    call = world.new_call(round_trip=0.3)
    await call.call_out(ringing_seconds=RINGING_SECONDS, has_early_media=True)
    return await hear_whole_greeting(call.phone)


@test
async def greeting_outbound_with_recording(world):
    call = world.new_call()
    await world.twirp("RoomService/CreateRoom", {"name": call.room})
    await world.twirp("Egress/StartRoomCompositeEgress", {"room_name": call.room, **RECORDING})
    await call.call_out(ringing_seconds=RINGING_SECONDS)
    await assert_recorded(call)
    return await hear_whole_greeting(call.phone)


async def assert_recorded(call):
    recordings = await call.world.twirp("Egress/ListEgress", {"room_name": call.room, "active": True})
    assert recordings["items"], "the room is not recorded"


@test
async def greeting_after_extension(world):
    call = world.new_call()
    phone = call.phone
    await call.call_out({"extension": "w12w3#"})
    await until("the extension is dialled", lambda: phone.keys == "123#")
    figure = await hear_whole_greeting(phone)
    assert phone.times_of("greeting")[0] >= phone.last_key_at, "the greeting began before the last key had ended"
    return figure


# The conversation


@test
async def barge_in(world):
    phone = (await greeted_caller(world)).phone
    phone.say("story")
    await phone.hear("story")
    interrupted_at = time.monotonic()
    phone.say("hello")
    await phone.hear("hello")
    seconds = phone.times_of("story")[-1] - interrupted_at
    figure = f"the agent stopped after {seconds:.2f} s"
    assert seconds < MAX_BARGE_IN_SECONDS, figure
    return figure


@test
async def keys_in_both_directions(world):
    call = await greeted_caller(world)
    call.phone.press("1550*#")
    call.phone.say("keys")
    await until("the phone receives four keys", lambda: len(call.phone.keys) >= 4)
    assert call.phone.keys == "90*#", call.phone.keys
    assert call.events("key") == list("1550*#"), call.events("key")


# Warm transfer


async def begin_transfer(world):
    """Returns a call whose caller has asked for a supervisor, and the supervisor's ringing phone."""
    supervisor = world.phone()
    call = await greeted_caller(world, {"supervisor": await world.trunk_to(supervisor)})
    call.phone.say("transfer")
    await supervisor.ring()
    return call, supervisor


async def expect_agent_back(call, supervisor):
    await call.phone.hear("sorry")
    assert call.events("transfer") == ["failed"]
    await call.converse()
    assert supervisor.times_dialled() == 1


async def brief(supervisor):
    """The supervisor answers, and talks to the agent."""
    await supervisor.answer()
    supervisor.say("hello")
    await supervisor.hear("hello")
    await supervisor.hear_end("hello")


@test
async def warm_transfer(world):
    call, supervisor = await begin_transfer(world)
    caller = call.phone
    await brief(supervisor)
    await caller.hear("music")
    assert caller.heard_ms("hello") == 0, "the caller heard the briefing"
    supervisor.say("accept")
    assert await until("the transfer ends", lambda: call.events("transfer")) == ["done"]

    async def agent_has_left():
        room = await world.twirp("RoomService/ListParticipants", {"room": call.room})
        return [participant["kind"] for participant in room["participants"]] == ["SIP", "SIP"]

    await world.poll("only the two phones are in the room", agent_has_left)
    caller.say("story")
    supervisor.say("sorry")
    await supervisor.hear("story")
    await caller.hear("sorry")
    assert len(call.events("started")) == 1, "an agent that left on purpose was replaced"


@test
async def warm_transfer_to_busy_supervisor(world):
    call, supervisor = await begin_transfer(world)
    supervisor.refuse("486 Busy Here")
    await expect_agent_back(call, supervisor)


@test
async def warm_transfer_without_answer(world):
    call, supervisor = await begin_transfer(world)
    await supervisor.gets("CANCEL")
    await expect_agent_back(call, supervisor)


@test
async def warm_transfer_to_supervisor_who_hangs_up(world):
    call, supervisor = await begin_transfer(world)
    await brief(supervisor)
    supervisor.hang_up()
    await expect_agent_back(call, supervisor)


# The last word


def assert_last_word(phone):
    figure = assert_heard_in_full(phone, "goodbye")
    # The tolerance is for a busy machine, and not for the end of the word. One block is lost where the word straddles two.
    is_complete = phone.heard_ms("goodbye") >= WORDS["goodbye"]["seconds"] * 1000 - BLOCK_MS
    assert is_complete or phone.blocks_since["goodbye"] > 0, f"the BYE cut the word: {figure}"
    return figure


async def hear_goodbye(world, method):
    """Returns a phone that has received the BYE of an agent that said goodbye."""
    # An agent that has dialled has a connection to the API already, so its request follows the last word most closely.
    phone = (await answered_callee(world, {"hang_up": method})).phone
    await phone.hear_end("greeting")
    phone.say("goodbye")
    await phone.hear("goodbye")
    await phone.gets("BYE", seconds=10)
    return phone


@test
async def last_word_before_delete_room(world):
    return assert_last_word(await hear_goodbye(world, "delete_room"))


@test
async def last_word_before_remove_participant(world):
    return assert_last_word(await hear_goodbye(world, "remove_participant"))


@test
async def last_word_before_end_call(world):
    phone = await hear_goodbye(world, "end_call")
    assert phone.received("BYE").headers("X-Outcome") == ["solved"], "the BYE lacks the header of the RPC"
    return assert_last_word(phone)


# Failures of workers and agents


@test
async def cut_worker_socket_keeps_agents(world):
    inbound = await greeted_caller(world)
    outbound = await answered_callee(world)
    await world.cut_workers(seconds=0)
    await world.cut_workers(seconds=10)
    # A wrong replacement would have begun by the end of this time.
    await asyncio.sleep(MAX_REPLACEMENT_SECONDS)
    assert outbound.phone.times_dialled() == 1, f"the callee was dialled {outbound.phone.times_dialled()} times"
    for call in (inbound, outbound):
        assert len(call.events("started")) == 1, f"{len(call.events('started'))} agents were started for one call"
    await asyncio.gather(inbound.converse(), outbound.converse())


@test
async def killed_agent_of_inbound_call_is_replaced(world):
    call = await greeted_caller(world)
    killed_at = time.monotonic()
    call.kill_agent()
    await until("another agent joins", lambda: len(call.events("joined")) == 2)
    seconds = time.monotonic() - killed_at
    figure = f"replaced after {seconds:.1f} s"
    assert seconds <= MAX_REPLACEMENT_SECONDS, figure
    await hear_whole_greeting(call.phone, since=killed_at)
    await call.converse()
    return figure


@test
async def killed_agent_that_dialled_is_not_replaced(world):
    call = await answered_callee(world)
    call.kill_agent()
    await until("the job ends", lambda: call.webhooks("agent_job_ended"))
    # A wrong replacement would have dialled by the end of this time.
    await asyncio.sleep(2)
    assert call.phone.times_dialled() == 1, f"the callee was dialled {call.phone.times_dialled()} times"
    assert len(call.events("started")) == 1, "the job was started again"
    events = call.webhooks("agent_job_")
    assert [event["event"] for event in events] == ["agent_job_pending", "agent_job_started", "agent_job_ended"], events
    assert events[-1]["job"]["state"]["status"] == "JS_FAILED", events[-1]


@test
async def pause_of_the_node_starts_no_second_agent(world):
    call = await greeted_caller(world)
    await world.pause_node(PAUSE_SECONDS)
    # A wrong replacement would have begun by the end of this time.
    await asyncio.sleep(MAX_REPLACEMENT_SECONDS)
    await call.converse()
    assert len(call.events("started")) == 1, "a second agent was started"


@test
async def agent_that_dialled_stays_through_a_crash_and_is_not_repeated(world):
    call = await greeted_caller(world)
    supervisor = world.phone()
    request = {"sip_trunk_id": await world.trunk_to(supervisor), "sip_call_to": "+15550300", "room_name": call.room}
    await world.twirp("SIP/CreateSIPParticipant", request)
    await supervisor.ring()
    await supervisor.answer()
    await call.converse()
    killed_at = time.time()
    await world.restart_node()
    seconds = await call.assert_same_agent(killed_at)

    call.kill_agent()
    await until("the job fails", lambda: any("had dialled" in event["job"]["state"].get("error", "") for event in call.webhooks("agent_job_ended")))
    assert len(call.events("started")) == 1, "the job was started again"
    return f"back after {seconds:.1f} s"


@test
async def agent_stays_through_an_orderly_restart(world):
    call = await greeted_caller(world)
    stopped_at = time.time()
    await world.restart_node(signal.SIGTERM)
    return f"back after {await call.assert_same_agent(stopped_at):.1f} s"
