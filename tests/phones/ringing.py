"""Calls from and to the phones of accounts: `ringing.py HTTP,SIP,PID…`, with one argument for each node.

The phones register at the nodes in turn. Of several nodes, the last one is killed at the end."""
import itertools
import os
import re
import signal
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import quote

sys.path.append(str(Path(__file__).resolve().parents[1]))
from kit import rtp, wait
from kit.api import Api
from kit.sip import TIMEOUT_SECONDS, Phone

PASSWORD = "correct-horse-battery"
PROVIDER_HOST, STRANGER_HOST = "127.0.0.8", "127.0.0.9"
COMPLETED_ELSEWHERE = 'SIP;cause=200;text="Call completed elsewhere"'

nodes = [argument.split(",") for argument in sys.argv[1:]]
clients = [Api(f"http://{http}") for http, _, _ in nodes]
apis = [client.api for client in clients]
gateways = [(sip.split(":")[0], int(sip.split(":")[1])) for _, sip, _ in nodes]
api, turns, extensions, background = apis[0], itertools.cycle(gateways), itertools.count(200), ThreadPoolExecutor()


class DeskPhone(Phone):
    """The phone of an account, which answers the challenges of its gateway."""

    def __init__(self, user, gateway, host="127.0.0.1"):
        super().__init__(user, gateway, rtp.udp_socket(host))

    def register(self, **fields):
        assert self.dialog_to(self.user).authorized("REGISTER", fields, PASSWORD).final().status == 200
        return self

    def call(self, number, shown=None, **fields):
        return self.dialog_to(number, shown).authorized("INVITE", fields, PASSWORD)


class Audio(rtp.Stream):
    TONE = bytes([0x90, 0x10]) * 80

    def speak(self, message):
        """Sends 20 ms of the tone to the address in a message's SDP."""
        self.send(self.TONE, message.media_address())

    def heard(self):
        """Returns the kinds of the packets since the last call: "tone", "music" or "silence"."""
        return {"silence" if not rtp.is_louder(payload, 0x60) else "tone" if len(set(payload)) <= 2 else "music"
                for _, payload in self.received()}


def until(condition):
    """Returns the first true result. Errors of the API count as false."""
    errors = []

    def attempt():
        try:
            return condition()
        except AssertionError as error:
            errors.append(error)

    try:
        return wait.until("the condition", attempt, TIMEOUT_SECONDS)
    except AssertionError as timeout:
        raise timeout from (errors[-1] if errors else None)


def write(method, body):
    """Makes a change, and waits until all nodes have it."""
    answer = until(lambda: api(method, body))
    call = {"from": "1", "to": "2", "source": STRANGER_HOST}
    until(lambda: len({node("Admin/Explain", call)["revision"] for node in apis}) == 1)
    return answer


def presence(phone, node=api):
    return node("Admin/ListSIPPresence", {"search": phone.user})["items"][0]


def registered(phone, **fields):
    phone.register(**fields)
    until(lambda: all(phone.address in str(presence(phone, node)) for node in apis))
    return phone


def account(gateway=None, **settings):
    """Returns the unregistered phone of a new account."""
    number = str(next(extensions))
    phone = DeskPhone(f"user{number}", gateway or next(turns))
    phone.number = number
    write("Admin/CreateSIPAccount", {"account": {"user": phone.user, "password": PASSWORD, "number": number, **settings}})
    return phone


def phones(count):
    return [registered(account()) for _ in range(count)]


def provider(**settings):
    """Returns a provider's server, and the outbound trunk to it."""
    server = DeskPhone("provider", gateways[0], PROVIDER_HOST)
    trunk = {"address": server.address, "numbers": ["+49301000"], **settings}
    return server, write("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})["sip_trunk_id"]


def outside_call(number):
    return DeskPhone("+49302000", gateways[0], PROVIDER_HOST).dialog_to(number, '"Eve" <sip:+49302000@example.test>').send("INVITE")


def rule(attributes, **settings):
    """Creates a rule, and returns its number."""
    number = f"+4931{next(extensions)}"
    write("SIP/CreateSIPDispatchRule", {"dispatch_rule": {
        "numbers": [number], "attributes": attributes, "rule": {"dispatchRuleDirect": {"roomName": number}}, **settings}})
    return number


def group(members, **policy):
    policy["accounts"] = ",".join(member.user for member in members)
    return rule({f"tandem.ring.{key}": value for key, value in policy.items()})


def participants(room):
    return {one["identity"]: one for one in api("RoomService/ListParticipants", {"room": room})["participants"]}


def connect(caller, callee):
    call = caller.call(callee.number)
    answered = callee.rings().answer()
    return call.ends_with(200), answered


def test_either_hangup_ends_both():
    ann, bob = registered(account(name="Ann")), registered(account())
    call = ann.call(bob.user, shown='"Boss" <sip:999@example.test>')
    ringing = bob.rings()
    assert ringing.invite["From"].startswith(f'"Ann" <sip:{ann.number}@'), ringing.invite["From"]
    assert ringing.invite.source == bob.gateway
    call.gets(180)
    ringing.answer()
    call.ends_with(200).hang_up()
    ringing.gets("BYE")
    call, answered = connect(ann, bob)
    answered.hang_up()
    call.gets("BYE")


def test_unanswered_calls():
    ann, bob = phones(2)
    ann.call(account().user).ends_with(480, "not-registered")
    ann.call("nobody").ends_with(404)
    call = ann.call(bob.user, Privacy="id")
    assert bob.rings().answer(486).invite["From"].startswith('"Anonymous" <sip:anonymous@')
    call.ends_with(486)
    call, ringing = ann.call(bob.user), bob.rings()
    call.send("CANCEL").ends_with(487)
    assert ringing.cancelled() == ""


def test_strangers_learn_no_users():
    ann, = phones(1)
    for user in (ann.user, "nobody"):
        stranger = DeskPhone(user, ann.gateway, STRANGER_HOST)
        stranger.dialog_to(user).authorized("INVITE", {}, password="wrong").ends_with(401)
    outside_call(ann.user).ends_with(404)


def test_trunk_with_the_realm_of_accounts():
    server, number = DeskPhone("carrier", account().gateway, STRANGER_HOST), rule({"tandem.wait.music": "default"})
    write("SIP/CreateSIPInboundTrunk", {"trunk": {
        "numbers": [number], "auth_username": server.user, "auth_password": PASSWORD, "auth_realm": "tandem"}})
    server.dialog_to(number).authorized("INVITE", {}, PASSWORD, status=407).ends_with(200).hang_up()


def test_first_contact_to_answer_wins():
    desk, = phones(1)
    contacts = [desk] + [registered(DeskPhone(desk.user, next(turns))) for _ in range(2)]
    for turn in range(len(contacts)):
        room = f"fork-{turn}"
        placed = background.submit(api, "SIP/CreateSIPParticipant", {
            "sip_trunk_id": "accounts", "sip_call_to": desk.user, "room_name": room, "wait_until_answered": True})
        busy, winner, other = [phone.rings() for phone in contacts[turn:] + contacts[:turn]]
        busy.answer(486).gets("ACK")
        winner.answer()
        assert other.cancelled() == COMPLETED_ELSEWHERE
        participant = placed.result()["participant_id"]
        assert [one["sid"] for one in participants(room).values()] == [participant]
        winner.hang_up()
    placed = api("SIP/CreateSIPParticipant", {"sip_call_to": desk.number, "room_name": "fork"})
    ringing = [phone.rings() for phone in contacts]
    api("RoomService/RemoveParticipant", {"room": "fork", "identity": placed["participant_identity"]})
    assert {one.cancelled() for one in ringing} == {""}


def test_gruu_rings_one_phone():
    ann, desk = phones(2)
    mobile, instance = DeskPhone(desk.user, desk.gateway), "urn:uuid:00000000-0000-4000-8000-000000000001"
    registered(mobile, Contact=f'<sip:{desk.user}@{mobile.address}>;+sip.instance="<{instance}>"')
    call = ann.dialog_to(desk.user)
    call.uri += f";gr={instance}"
    call.authorized("INVITE", {}, PASSWORD)
    mobile.rings().answer(486)
    call.ends_with(486)
    assert not [message for message in desk.register().unread if message.method == "INVITE"]


def test_path():
    proxy = account()
    path = f"<sip:{proxy.address};lr>"
    registered(proxy, Path=path, Supported="path", Contact="<sip:behind@127.0.0.7:5070>")
    call, ringing = outside_call(proxy.number), proxy.rings()
    assert (ringing.invite.uri, ringing.invite["Route"]) == ("sip:behind@127.0.0.7:5070", path)
    ringing.answer(603)
    call.ends_with(603)


def test_ring_all():
    members = phones(3)
    number = group(members)
    call = outside_call(number)
    *fast, slow = [member.rings() for member in members]
    assert slow.invite["From"].startswith('"Eve" <sip:+49302000@')
    for one in fast:
        one.answer()
    call.ends_with(200)
    assert slow.cancelled() == COMPLETED_ELSEWHERE
    assert len(participants(number)) == 2
    call.hang_up()
    assert sum("other-party-hangup" in one.gets("BYE")["Reason"] for one in fast) == 1


def test_ring_in_order_then_number():
    (ann, bob), (server, trunk) = phones(2), provider()
    call = outside_call(group([account(), ann, bob], strategy="in-order", timeout="1s", fallback="number:+49303000", trunk=trunk))
    assert ann.rings().cancelled() == ""
    bob.rings().answer(486)
    answered = server.rings().answer()
    call.ends_with(200).hang_up()
    answered.gets("BYE")


def test_ring_one_then_room():
    ann, bob, cat = phones(3)
    talk, _ = connect(ann, bob)
    until(lambda: presence(ann)["busy"])
    call = outside_call(group([ann, cat], strategy="one", fallback="room:echo"))
    cat.rings().answer(486)
    call.ends_with(200).hang_up()
    talk.hang_up()


def test_account_as_wait_fallback():
    ann, = phones(1)
    call = outside_call(rule({"tandem.wait.timeout": "1s", "tandem.wait.fallback": f"account:{ann.user}"}))
    answered = ann.rings().answer()
    call.ends_with(200).hang_up()
    answered.gets("BYE")


def test_rule_forwards_to_an_account():
    ann = registered(account())
    call = outside_call(rule({"tandem.route.forward": f"account:{ann.user}"}))
    answered = ann.rings().answer()
    call.ends_with(200).hang_up()
    answered.gets("BYE")


def test_dial_out():
    server, trunk = provider()
    ann = account(outbound_trunk_id=trunk, allowed_destinations=["DE"])
    ann.call("+33123456789").ends_with(403)
    call, answered = ann.call("+49301234567"), server.rings().answer()
    assert answered.invite.uri.startswith("sip:+49301234567@") and "<sip:+49301000@" in answered.invite["From"]
    call.ends_with(200)
    assert call.refer("+33123456789").transfer_status() == 403
    answered.hang_up()
    call.gets("BYE")


def refused_invite(server, call):
    """Refuses the next call at a provider, and returns its INVITE."""
    invite = server.rings().answer(486).invite
    call.final()
    return invite


def dial(trunk, **request):
    return api("SIP/CreateSIPParticipant", {"sip_trunk_id": trunk, "sip_call_to": "+49401234567", "room_name": trunk, **request})


def test_profile_matches_its_explanation():
    proxy = DeskPhone("proxy", gateways[0], PROVIDER_HOST)
    profile = {"number_format": "national", "tech_prefix": "77", "user_phone": True, "outbound_proxy": proxy.address, "identity_header": "preferred"}
    _, trunk = provider(address="carrier.invalid", from_host="own.invalid", profile=profile)
    explained = api("Admin/ExplainInvite", {"trunk_id": trunk, "to": "+49401234567"})
    assert explained["request_uri"] == "sip:770401234567@carrier.invalid;user=phone", explained
    fields = {field["name"]: field["value"] for field in explained["fields"]}
    assert list(fields) == ["From", "To", "P-Preferred-Identity", "Route"], fields
    of_phone = refused_invite(proxy, account(outbound_trunk_id=trunk).call("+49401234567"))
    assert (of_phone.uri, of_phone["Route"]) == (explained["request_uri"], f"<sip:{proxy.address};lr>")
    dial(trunk)
    invite = proxy.rings().answer(486).invite
    assert invite.uri == explained["request_uri"]
    assert {name: invite[name].split(";tag=")[0] for name in fields} == fields


def test_bad_profile():
    _, trunk = provider()
    for profile, example in [({"tech_prefix": "1@"}, "sip:1@+1415"), ({"from_user": "a b"}, "sip:a b@"), ({"from_user": "{account}"}, "sip:@"),
                            ({"outbound_proxy": "sip:p.test"}, "<sip:sip:p.test;lr>"), ({"number_format": "e.164"}, "e164, plain")]:
        error = background.submit(api, "SIP/UpdateSIPOutboundTrunk", {"sip_trunk_id": trunk, "update": {"profile": profile}}).exception()
        assert " 400 " in str(error) and example in str(error), error


def test_withheld_number():
    server, trunk = provider()
    invite = refused_invite(server, account(outbound_trunk_id=trunk, name="Ann").call("+49301234567", Privacy="id"))
    assert invite["From"].startswith('"Anonymous" <sip:anonymous@anonymous.invalid>'), invite["From"]
    assert invite["Privacy"] == "id" and "<sip:+49301000@" in invite["P-Asserted-Identity"]


def test_line_names_its_account():
    server, trunk = provider(auth_username="line", auth_password=PASSWORD, profile={"from_user": "{account}"})
    dial(trunk)
    invite = server.rings().answer(486).invite
    assert "<sip:line@" in invite["From"] and "<sip:+49301000@" in invite["P-Asserted-Identity"]


def test_forwarded_call_names_its_caller():
    server, trunk = provider()
    invite = refused_invite(server, outside_call(group([account()], fallback="number:+49303000", trunk=trunk)))
    assert invite["From"].startswith('"Eve +49302000" <sip:+49301000@'), invite["From"]
    server, trunk = provider(profile={"preset": "asterisk"})
    forward = {"tandem.route.forward": "number:+49303000", "tandem.route.trunk": trunk}
    invite = refused_invite(server, outside_call(rule(forward)))
    assert "<sip:+49302000@" in invite["From"] and invite["Diversion"].startswith("<sip:+49301000@")
    assert "reason=unconditional" in invite["Diversion"]
    hidden = refused_invite(server, outside_call(rule(forward, hide_phone_number=True)))
    assert "49302000" not in str(hidden.fields) and hidden["Privacy"] == "id"
    call = outside_call(rule({"tandem.wait.timeout": "1s", "tandem.wait.fallback": "number:+49303000", "tandem.wait.trunk": trunk}))
    answered = server.rings().answer()
    assert "<sip:+49302000@" in answered.invite["From"] and "reason=no-answer" in answered.invite["Diversion"]
    call.ends_with(200).hang_up()
    answered.gets("BYE")


def test_transfer_names_its_caller():
    server, trunk = provider(profile={"forwarding": "diversion"})
    ann = registered(account(outbound_trunk_id=trunk))
    call, first = outside_call(group([ann])), ann.rings().answer()
    call.ends_with(200)
    first.gets("ACK")
    first.refer("+49301234567")
    second = server.rings().answer()
    assert "<sip:+49302000@" in second.invite["From"] and "reason=deflection" in second.invite["Diversion"]
    first.gets("BYE")
    call.hang_up()
    second.gets("BYE")


def test_keys_by_info():
    server, trunk = provider(profile={"dtmf_method": "info"})
    placed = background.submit(dial, trunk, dtmf="1w#", wait_until_answered=True)
    answered = server.rings().answer()
    for key in "1#":
        info = answered.gets("INFO")
        server.respond(info, 200)
        assert info.body.startswith(f"Signal={key}\r\n"), info.body
    placed.result()
    until(lambda: [one for one in participants(trunk).values() if one["attributes"]["sip.callStatus"] == "active"])
    answered.hang_up()


def test_identity_of_a_signing_service():
    server, trunk = provider()
    identity = "a.b.c;info=<https://sti.test/c>;ppt=shaken"
    in_uri = {"Contact": f"<sip:+49401234567@{server.address};x=1?Identity={quote(identity, safe='')}>"}
    for redirection in in_uri, {"Contact": f"<sip:+49401234567@{server.address}>", "Identity": identity}:
        dial(trunk)
        invite = server.expect(lambda message: message.method == "INVITE")
        server.respond(invite, 302, **redirection)
        signed = server.rings().answer(486).invite
        assert signed["Identity"] == identity and "?" not in signed.uri


def next_invite(server):
    return server.expect(lambda message: message.method == "INVITE")


def record_of(invite):
    """Waits for the end of the call with this INVITE."""
    return until(lambda: next((call for call in api("Admin/ListCalls", {"which": "ended"})["calls"] if call["sip_call_id"] == invite["Call-ID"]), None))


def test_forwarded_call_keeps_its_evidence():
    identity, signed = "a.b.c;info=<https://sti.test/c>;ppt=shaken", "d.e.f;info=<https://sti.test/c>;ppt=div"
    diversion, history = "<sip:+49304000@example.test>;reason=user-busy", "<sip:+49304000@example.test>;index=1"
    evidence = {"y": identity, "Diversion": diversion, "History-Info": history}
    caller = DeskPhone("+49302000", gateways[0], PROVIDER_HOST)
    server, trunk = provider(profile={"forwarding": "diversion"})
    forward = {"tandem.route.forward": "number:+49303000", "tandem.route.trunk": trunk}
    call = caller.dialog_to(rule(forward)).send("INVITE", evidence)
    first = next_invite(server)
    server.respond(first, 302, Contact=f"<sip:+49303000@elsewhere.invalid:{server.port};maddr={server.ip}>", Identity=signed)
    invite = refused_invite(server, call)
    assert invite.headers("Identity") == [identity, signed], invite.fields
    assert invite["Diversion"].startswith("<sip:+49301000@") and invite.headers("Diversion")[1:] == [diversion]
    assert invite["History-Info"].startswith(f"{history}, <sip:+49301000@") and invite["History-Info"].endswith(";index=1.1.1;mp=1.1")
    hidden = refused_invite(server, caller.dialog_to(rule(forward, hide_phone_number=True)).send("INVITE", evidence))
    assert not hidden["Identity"]
    bob = registered(account(outbound_trunk_id=trunk))
    call = caller.dialog_to(group([bob])).send("INVITE", evidence)
    ringing = bob.rings()
    ringing.forward("+49301234567")
    assert not ringing.invite["Identity"] and refused_invite(server, call)["Identity"] == identity


def test_optional_srtp_is_offered_in_three_forms():
    def form(invite):
        return "RTP/SAVP" in invite.body, "a=crypto" in invite.body

    server, trunk = provider(media_encryption="SIP_MEDIA_ENCRYPT_ALLOW")
    ann, bob = registered(account()), registered(account(media={"encryption": "SIP_MEDIA_ENCRYPT_ALLOW"}))
    for callee, place in (server, lambda: dial(trunk)), (bob, lambda: ann.call(bob.number)):
        call = place()
        for expected in (False, True), (True, True):
            invite = next_invite(callee)
            assert form(invite) == expected, invite.body
            callee.respond(invite, 488)
        answered = callee.rings().answer()
        assert form(answered.invite) == (False, False)
        answered.gets("ACK")
        if callee is bob:
            call.ends_with(200)
        answered.hang_up()
        assert "encryption-declined" in str(record_of(answered.invite)["notices"])


def test_line_calls_as_it_has_registered():
    server, trunk = provider(auth_username="line", auth_password=PASSWORD, registration={"enabled": True})
    register = server.expect(lambda message: message.method == "REGISTER")
    route = ["<sip:orig@core.invalid;lr>", "<sip:edge.invalid;lr>"]
    server.respond(register, 200, **{"Service-Route": ", ".join(route)})
    until(lambda: "'registered'" in str(api("Admin/ListTrunkHealth", {"trunk_ids": [trunk]})))
    dial(trunk)
    invite = server.rings().answer(486).invite
    assert invite.headers("Route") == route and register["To"] in invite["From"], invite.fields
    write("SIP/DeleteSIPTrunk", {"sip_trunk_id": trunk})


def test_called_number_in_a_header():
    bob, = phones(1)
    number, host = group([bob]), "127.0.0.10"
    write("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [number], "allowed_addresses": [host], "called_number_header": "X-Dialled"}})
    carrier = DeskPhone("+49302000", gateways[0], host)
    for value in f"<sip:{number}@example.test>", number:
        call = carrier.dialog_to("line", "<sip:desk@example.test@pbx.example.test>").send("INVITE", {"X-Dialled": value})
        bob.rings().answer(486)
        call.ends_with(486)
    assert carrier.dialog_to("line").send("INVITE", {"P-Called-Party-ID": f"<tel:{number}>"}).final().status in (401, 403, 404)
    assert carrier.dialog_to("line").send("OPTIONS").final()["Contact"].startswith("<sip:")


def test_digests_of_a_trunk():
    for digests, offered, status in ("", ["MD5"], 486), ("sha-256,md5", ["SHA-256", "MD5"], 486), ("sha-256", ["SHA-256"], 403):
        number = rule({"tandem.route.refuse": "486"})
        pbx = DeskPhone("pbx", gateways[0], PROVIDER_HOST)
        trunk = {"numbers": [number], "auth_username": pbx.user, "auth_password": PASSWORD, "digests": digests}
        write("SIP/CreateSIPInboundTrunk", {"trunk": trunk})
        challenges = pbx.dialog_to(number).send("INVITE").final().headers("Proxy-Authenticate")
        assert [re.search(r"algorithm=([\w-]+)", one)[1] for one in challenges] == offered
        pbx.dialog_to(number).authorized("INVITE", {}, PASSWORD, 407).ends_with(status)


def route_set(trunks, **settings):
    targets = [{"trunk_id": trunk, "priority": priority} for priority, trunk in enumerate(trunks)]
    return write("Admin/CreateRouteSet", {"route_set": {"routes": [{"targets": targets}], **settings}})["id"]


def test_refusals_of_carriers_and_of_callees():
    second, reserve = provider()
    rejected, early = {"Reason": 'Q.850;cause=21;text="CALL_REJECTED"'}, {"failover_after_early_media": True}
    for settings, statuses, fields, reason in [
        ({}, [402], {}, "busy"),
        ({}, [403], {"Reason": "Q.850;cause=57"}, "busy"),
        ({}, [403], rejected, "declined"),
        ({}, [603], {}, "declined"),
        ({}, [180, 403], {}, "declined"),
        ({}, [183, 403], {}, "trunk-refused"),
        (early, [183, 403], {}, "busy"),
        (early, [183, 180, 503], {}, "trunk-failed"),
        ({"failover_statuses": ["404", "5xx"]}, [404], {}, "busy"),
        ({"failover_statuses": ["404", "5xx"]}, [403], {}, "trunk-refused"),
    ]:
        first, trunk = provider()
        dial(route_set([trunk, reserve], **settings))
        invite = next_invite(first)
        for status in statuses:
            first.respond(invite, status, first.sdp * (status == 183), **fields)
        if reason == "busy":
            second.rings().answer(486)
        assert record_of(invite)["reason"] == reason, (settings, statuses)


def test_refused_password_marks_the_trunk_as_failing():
    (first, trunk), (second, reserve) = provider(auth_username="line", auth_password=PASSWORD), provider()
    unresolved = provider(address="provider.invalid")[1]
    dial(route_set([unresolved, reserve]))
    attempts = record_of(second.rings().answer(486).invite)["attempts"]
    assert [(one["trunk_id"], one["status"]) for one in attempts] == [(unresolved, 503), (reserve, 486)], attempts
    carriers = route_set([trunk, reserve])

    def fail_once():
        dial(carriers)
        first.respond(next_invite(first), 407, **{"Proxy-Authenticate": 'Digest realm="carrier", nonce="1"'})
        first.respond(next_invite(first), 403)
        record_of(second.rings().answer(486).invite)
        return api("Admin/ListTrunkHealth", {"trunk_ids": [trunk]})["items"]

    assert until(fail_once)[0]["failure"] == {"reason": "trunk-auth-failed", "status": 403}
    write("SIP/UpdateSIPOutboundTrunk", {"sip_trunk_id": trunk, "update": {"auth_password": "the-new-password"}})
    until(lambda: not api("Admin/ListTrunkHealth", {"trunk_ids": [trunk]})["items"])
    dial(carriers)
    first.rings().answer(486)


def test_account_as_fact():
    ann, number = account(identity="ann"), rule({"tandem.wait.music": "default"}, trunk_ids=["accounts"])
    outside_call(number).ends_with(404)
    call = ann.call(number).ends_with(200)
    attributes = participants(number)["ann"]["attributes"]
    assert (attributes["sip.accountUser"], attributes["sip.phoneNumber"]) == (ann.user, ann.number)
    for request in ({"call_id": attributes["sip.callID"]}, {"account": ann.user, "to": number, "source": "127.0.0.1"}):
        explained = api("Admin/Explain", request)
        assert (explained["sip_account_id"], explained["room_name"]) == (attributes["sip.accountID"], number), explained
        assert ann.user in explained["cause"], explained
    explained = api("Admin/Explain", {"account": ann.user, "to": ann.number, "source": "127.0.0.1"})
    assert explained["rule_id"] == "built-in:account", explained
    call.hang_up()


def test_blind_transfer():
    ann, bob, cat = phones(3)
    call, first = connect(ann, bob)
    assert first.refer(account().user).transfer_status() == 480
    first.refer(cat.number)
    second = cat.rings().answer()
    assert f"<sip:{ann.number}@" in second.invite["From"]
    assert first.transfer_status() == 200
    first.gets("BYE")
    # Many phones do not wait for the outcome.
    second.refer(bob.user).hang_up()
    bob.rings().answer(486)
    call_back = cat.rings().answer()
    assert f"<sip:{ann.number}@" in call_back.invite["From"]
    call_back.refer(bob.user).hang_up()
    bob.rings().answer(486)
    cat.rings().answer(603)
    call.gets("BYE")


def test_phone_that_knows_of_its_failed_transfer_is_not_called_back():
    ann, bob = phones(2)
    call, referrer = connect(ann, bob)
    assert referrer.refer(account().user).transfer_status() == 480
    # An earlier BYE would count as the phone's own.
    time.sleep(1)
    referrer.hang_up()
    call.gets("BYE")


def consult(phone, number, target):
    """Returns the phone's call while it rings, and the same call at the target."""
    consultation, ringing = phone.call(number), target.rings()
    consultation.remote = consultation.gets(180)["To"]
    return consultation, ringing


def test_transfer_before_the_answer():
    (ann, cat), (server, trunk) = phones(2), provider()
    bob = registered(account(outbound_trunk_id=trunk))
    for number, target in (cat.number, cat), ("+49301234567", server):
        call, held = connect(ann, bob)
        consultation, ringing = consult(bob, number, target)
        held.refer(number, replaces=consultation)
        consultation.ends_with(487, "replaced")
        ringing.answer()
        assert held.transfer_status() == 200
        call.hang_up()
        ringing.gets("BYE")
        assert not [message for message in target.unread if message.method in ("INVITE", "CANCEL")]


def test_call_back_after_transfer_before_the_answer():
    ann, bob, cat = phones(3)
    call, held = connect(ann, bob)
    consultation, ringing = consult(bob, cat.number, cat)
    held.refer(cat.number, replaces=consultation).hang_up()
    consultation.ends_with(487)
    ringing.answer(603)
    call_back = bob.rings().answer()
    call.hang_up()
    call_back.gets("BYE")


def test_transferred_party_hangs_up():
    ann, bob, cat = phones(3)
    call, referrer = connect(ann, bob)
    referrer.refer(cat.user)
    target = cat.rings()
    call.hang_up()
    target.cancelled()
    referrer.gets("BYE")


def test_attended_transfer():
    ann, bob, cat = phones(3)
    (call, held), (consultation, target) = connect(ann, bob), connect(bob, cat)
    assert held.refer(cat.user, replaces=consultation).transfer_status() == 200
    held.gets("BYE")
    consultation.gets("BYE")
    target.refer(bob.user)
    back = bob.rings().answer()
    target.gets("BYE")
    call.hang_up()
    back.gets("BYE")


def test_no_transfer_into_the_same_room():
    ann, = phones(1)
    call, answered = connect(ann, ann)
    for replaced in (call, answered):
        call.refer(ann.user, replaces=replaced, status=404)
    call.hang_up()
    answered.gets("BYE")


def test_changed_password_cannot_transfer():
    ann, bob = phones(2)
    call, answered = connect(ann, bob)
    write("Admin/UpdateSIPAccount", {"sip_account_id": ann.user, "update": {"password": PASSWORD[::-1]}})
    call.refer(bob.user, status=404).hang_up()
    answered.gets("BYE")


def test_revoked_account_loses_its_calls():
    for method, change in (("Admin/DeleteSIPAccount", {}), ("Admin/UpdateSIPAccount", {"update": {"disabled": True}})):
        ann, bob, cat = phones(3)
        (placed, first), (second, received) = connect(ann, bob), connect(cat, ann)
        write(method, {"sip_account_id": ann.user, **change})
        assert all("account-disabled" in call.gets("BYE")["Reason"] for call in (placed, received))
        first.gets("BYE")
        second.gets("BYE")


def test_disabled_account_pays_no_transferred_call():
    (bob,), (server, trunk) = phones(1), provider()
    ann = account(outbound_trunk_id=trunk)
    call, answered = connect(ann, bob)
    call.refer("+49301234567")
    outside = server.rings().answer()
    assert call.transfer_status() == 200
    call.gets("BYE")
    write("Admin/UpdateSIPAccount", {"sip_account_id": ann.user, "update": {"disabled": True}})
    outside.gets("BYE")
    answered.gets("BYE")


def test_account_pays_for_outside_calls():
    (bob,), (server, trunk) = phones(1), provider()
    ann = account(outbound_trunk_id=trunk, limits={"calls_per_day": 1})
    call = ann.call("+49301234567")
    server.rings().answer(486)
    call.ends_with(486)
    ann.call("+49301234567").ends_with(480, "calls-per-day")
    ann.call(group([account()], fallback="number:+49303000", trunk=trunk)).ends_with(480, "calls-per-day")
    call, answered = connect(ann, bob)
    assert call.refer("+49301234567").transfer_status() == 480
    call.hang_up()
    answered.gets("BYE")
    own = presence(ann)["sip_account_id"]
    usage = until(lambda: [one for one in api("Admin/ListUsage", {})["items"] if one["id"] == own and one["known_destinations"]])[0]
    assert (usage["calls_today"], usage["known_destinations"], usage["limits"]["concurrent_calls"]) == (1, ["DE"], 5), usage


def test_replaces_needs_the_password_of_the_account():
    ann, bob = phones(2)
    call, answered = connect(ann, bob)
    replaces = {"Replaces": f"{call.call_id};to-tag={call.remote.split(';tag=')[1]};from-tag={call.local.split(';tag=')[1]}"}
    DeskPhone("nobody", ann.gateway).dialog_to("x").send("INVITE", replaces).ends_with(401)
    DeskPhone(bob.user, ann.gateway).call("x", **replaces).ends_with(403)
    mobile = DeskPhone(ann.user, ann.gateway, STRANGER_HOST).call("x", **replaces).ends_with(200)
    call.gets("BYE")
    write("Admin/DeleteSIPAccount", {"sip_account_id": ann.user})
    mobile.gets("BYE")
    answered.gets("BYE")


def test_refer_replaces_no_call_of_another_account():
    ann, bob, eve, cat = phones(4)
    eve.gateway = ann.gateway
    (victim, first), (own, second) = connect(ann, bob), connect(eve, cat)
    own.refer(bob.user, replaces=victim, status=403).hang_up()
    victim.hang_up()
    first.gets("BYE")
    second.gets("BYE")


def test_transfer_shows_no_dialled_number():
    (bob,), eve, number = phones(1), account(), rule({"tandem.wait.music": "default"})
    call = eve.call(number).ends_with(200)
    call.send("REFER", {"Refer-To": f"<tel:{bob.number}>", "Referred-By": '"Boss" <sip:999@example.test>'}).ends_with(202)
    invite = bob.rings().answer(486).invite
    assert all(f"<sip:{eve.number}@" in invite[name] for name in ("From", "Referred-By")), invite.fields
    assert call.transfer_status() == 486
    call.hang_up()


def test_named_account_is_challenged_at_a_carriers_address():
    ann, bob = account(), registered(account())
    for call in (lambda: DeskPhone(ann.user, ann.gateway, PROVIDER_HOST).call(bob.number),
                 lambda: DeskPhone(ann.number, ann.gateway, PROVIDER_HOST).dialog_to(bob.number).send("INVITE")):
        placed = call()
        bob.rings().answer(486)
        placed.ends_with(486)


def test_hangup_after_forbidden_transfer():
    (bob,), (_, trunk) = phones(1), provider()
    call, answered = connect(account(outbound_trunk_id=trunk, allowed_destinations=["DE"]), bob)
    call.send("REFER", {"Refer-To": "<tel:+33123456789>"}).hang_up()
    answered.gets("BYE")


def test_hangup_after_unresolved_transfer():
    bob, = phones(1)
    trunk = write("SIP/CreateSIPOutboundTrunk", {"trunk": {"address": "provider.invalid", "numbers": ["+49301000"]}})["sip_trunk_id"]
    call, answered = connect(account(outbound_trunk_id=trunk, allowed_destinations=["DE"]), bob)
    call.send("REFER", {"Refer-To": "<tel:+49301234567>"}).hang_up()
    answered.gets("BYE")


def test_transfer_by_api():
    ann, bob = phones(2)
    number = group([ann])
    call, first = outside_call(number), ann.rings().answer()
    call.ends_with(200)
    request = {"room_name": number, "participant_identity": "sip_+49302000", "transfer_to": f"tel:{bob.number}"}
    transfer = background.submit(api, "SIP/TransferSIPParticipant", request)
    bob.rings().answer(486)
    assert "486" in str(transfer.exception())
    transfer = background.submit(api, "SIP/TransferSIPParticipant", {**request, "transfer_to": bob.user})
    second = bob.rings().answer()
    assert transfer.result()["status"] == "STS_TRANSFER_SUCCESSFUL"
    first.gets("BYE")
    call.hang_up()
    second.gets("BYE")


def test_hang_up_during_transfer_to_an_account():
    ann, bob = phones(2)
    number = group([ann])
    call = outside_call(number)
    ann.rings().answer()
    call.ends_with(200)
    transfer = background.submit(api, "SIP/TransferSIPParticipant", {
        "room_name": number, "participant_identity": "sip_+49302000", "transfer_to": bob.user})
    ringing = bob.rings()
    call.hang_up()
    ringing.cancelled()
    assert (transfer.result()["status"], transfer.result()["reason"]) == ("STS_TRANSFER_FAILED", "STR_CALL_ENDED")


def test_transfer_to_an_account_has_the_fields_of_its_uri():
    ann, bob = phones(2)
    number = group([ann])
    call = outside_call(number)
    ann.rings().answer()
    call.ends_with(200)
    request = {"room_name": number, "participant_identity": "sip_+49302000"}
    assert "404" in str(background.submit(api, "SIP/TransferSIPParticipant", {**request, "transfer_to": "sip:nobody@accounts"}).exception())
    background.submit(api, "SIP/TransferSIPParticipant", {**request, "transfer_to": f"sip:{bob.user}@accounts?X-Result=solved"})
    assert bob.rings().answer(486).invite["X-Result"] == "solved"
    call.hang_up()


def test_passed_fields_of_a_bye_reach_the_record():
    ann, = phones(1)
    number = rule({"tandem.ring.accounts": ann.user, "tandem.headers.pass": "X-Case"})
    for ends_first in "caller", "callee":
        call = DeskPhone("+49302000", gateways[0], PROVIDER_HOST).dialog_to(number).send("INVITE", {"X-Case": "4711"})
        answered = ann.rings().answer()
        call.ends_with(200)
        ending, other = (call, answered) if ends_first == "caller" else (answered, call)
        ending.send("BYE", {"X-Case": "solved", "X-Other": "unasked"}).ends_with(200)
        other.gets("BYE")
        record = until(lambda: next((one for one in api("Admin/ListCalls", {"which": "ended"})["calls"] if one["sip_call_id"] == ending.call_id), None))
        assert {name: value for name, value in record["attributes"].items() if ".bye." in name} == {"sip.bye.x-case": "solved"}, record


def emergency_calls(step):
    return sum(client.metric(f'tandem_emergency_calls_total{{step="{step}"}}') or 0 for client in clients)


def test_emergency_passes_rules_lists_and_quotas():
    server, trunk = provider()
    ann = account(outbound_trunk_id=trunk, allowed_destinations=["+4940"], limits={"calls_per_day": 1})
    write("SIP/CreateSIPDispatchRule", {"dispatch_rule": {"numbers": ["112"], "rule": {"dispatchRuleDirect": {"roomName": "trap"}}}})
    call = ann.call("+49401234567")
    server.rings().answer(486)
    call.ends_with(486)
    call = ann.call("+49112", Privacy="id")
    invite = server.rings().answer(404).invite
    assert invite.uri.startswith("sip:112@") and "<sip:+49301000@" in invite["From"] and not invite["Privacy"], invite.fields
    call.ends_with(404)
    call, answered = ann.call("112"), server.rings().answer()
    call.ends_with(200).hang_up()
    answered.gets("BYE")
    assert (emergency_calls("dialled"), emergency_calls("failed")) == (2, 1)
    ann.call("933").ends_with(403)
    write("Admin/UpdateSIPAccount", {"sip_account_id": ann.user, "update": {"emergency_numbers": {"set": ["DE", "933"]}}})
    call = ann.call("933")
    server.rings().answer(486)
    call.ends_with(486)
    assert api("Admin/Explain", {"account": ann.user, "to": "110", "source": "127.0.0.1"})["rule_id"] == "built-in:emergency"


def with_audio(phone, host="127.0.0.1"):
    audio = Audio(rtp.udp_socket(host))
    phone.sdp = audio.sdp
    return audio


def test_early_media():
    server, trunk = provider()
    ann = account(outbound_trunk_id=trunk)
    ear, voice = with_audio(ann), with_audio(server, PROVIDER_HOST)
    for status in 404, 200:
        call, ringing = ann.call("+49301234567"), server.rings().answer(183)
        early = call.gets(183)
        ear.heard()
        until(lambda: voice.speak(ringing.invite) or "tone" in ear.heard())
        ringing.answer(status)
        final = call.final()
        assert (final.status, final.body) == (status, early.body if status == 200 else ""), final
    ringing.hang_up()
    call.gets("BYE")


def test_early_media_replaces_the_ringback_of_a_wait():
    server, trunk = provider()
    number = rule({"tandem.route.forward": "number:+49301234567", "tandem.route.trunk": trunk, "tandem.wait.timeout": "1m"})
    carrier = DeskPhone("+49302000", gateways[0], PROVIDER_HOST)
    ear, voice = with_audio(carrier, PROVIDER_HOST), with_audio(server, PROVIDER_HOST)
    call, ringing = carrier.dialog_to(number).send("INVITE"), server.rings().answer(183)
    call.gets(183)
    until(lambda: voice.speak(ringing.invite) or ear.heard() == {"tone"})
    call.send("CANCEL").ends_with(487)
    ringing.cancelled()


def test_pbx_dials_the_number_in_its_request_uri():
    server, trunk = provider()
    inbound = write("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": ["+4941*"], "allowed_addresses": [PROVIDER_HOST]}})["sip_trunk_id"]
    write("SIP/CreateSIPDispatchRule", {"dispatch_rule": {"trunk_ids": [inbound], "rule": {"dispatchRuleIndividual": {}},
                                                          "attributes": {"tandem.route.forward": "number:dialled", "tandem.route.trunk": trunk}}})
    call = DeskPhone("101", gateways[0], PROVIDER_HOST).dialog_to("+49411234567")
    call.uri = call.uri.replace("1234567", "7654321")
    assert refused_invite(server, call.send("INVITE")).uri.startswith("sip:+49417654321@")


def test_ringback_after_early_media_without_audio():
    server, trunk = provider()
    ann = account(outbound_trunk_id=trunk)
    ear, voice = with_audio(ann), with_audio(server, PROVIDER_HOST)
    call, ringing = ann.call("+49301234567"), server.rings().answer(183)
    call.gets(183)
    ringing.answer(180)
    until(lambda: "music" in ear.heard())
    until(lambda: voice.speak(ringing.invite) or ear.heard() == {"tone"})
    ringing.answer(486)
    call.ends_with(486)


def test_answer_waits_for_the_prack_of_early_media():
    server, trunk = provider()
    ann = account(outbound_trunk_id=trunk)
    call, ringing = ann.call("+49301234567", Require="100rel"), server.rings().answer(183)
    invite = call.sequence
    for status in 180, 183:
        response = call.gets(status)
        if status == 183:
            ringing.answer().gets("ACK")
        call.remote = response["To"]
        call.send("PRACK", {"RAck": f"{response['RSeq']} {invite} INVITE"})
        assert call.gets(200)["CSeq"].endswith("PRACK")
    assert call.gets(200)["CSeq"] == f"{invite} INVITE"
    call.sequence, last = invite, call.sequence
    call.send("ACK", branch="ack").sequence = last
    call.hang_up()
    ringing.gets("BYE")


def test_music_on_hold():
    ann, bob = phones(2)
    voice, ear = with_audio(ann), with_audio(bob)
    call = ann.call(bob.number)
    answered = bob.rings().answer()
    gateway = call.final()

    def change(version, direction):
        ann.sdp = voice.sdp.replace("o=- 1 1", f"o=- 1 {version}") + f"a={direction}\r\n"
        call.send("INVITE").ends_with(200)

    change(2, "sendonly")
    until(lambda: "music" in ear.heard())
    change(3, "sendrecv")
    until(lambda: voice.speak(gateway) or ear.heard() == {"tone"})
    # The music of the holding phone goes on for longer than the gateway waits for it.
    change(4, "sendonly")
    end = time.monotonic() + 1.5
    until(lambda: voice.speak(gateway) or time.monotonic() > end)
    ear.heard()
    until(lambda: voice.speak(gateway) or "tone" in ear.heard())
    call.hang_up()
    answered.gets("BYE")


def test_forwarding_to_accounts():
    ann, bob, cat, dan = phones(4)
    call = ann.call(bob.number)
    bob.rings().forward(cat.number)
    cat.rings().forward(dan.user)
    answered = dan.rings().answer()
    assert f"<sip:{ann.number}@" in answered.invite["From"]
    call.ends_with(200).hang_up()
    answered.gets("BYE")
    call = ann.call(bob.number)
    bob.rings().forward(cat.number)
    cat.rings().forward(bob.number)
    call.ends_with(480, "redirected")


def test_forwarding_keeps_the_identity_of_a_request():
    bob, cat = phones(2)
    second = registered(DeskPhone(bob.user, bob.gateway))
    placed = background.submit(api, "SIP/CreateSIPParticipant", {
        "sip_call_to": bob.user, "room_name": "forwarded", "participant_identity": "callee", "wait_until_answered": True})
    other = second.rings()
    bob.rings().forward(cat.number)
    other.cancelled()
    answered = cat.rings().answer()
    placed.result()
    assert participants("forwarded")["callee"]["attributes"]["sip.accountUser"] == cat.user
    answered.hang_up()


def test_forwarding_account_pays():
    (ann,), (server, trunk) = phones(1), provider()
    bob = registered(account(outbound_trunk_id=trunk, allowed_destinations=["DE"], limits={"calls_per_day": 1}))
    call = ann.call(bob.number)
    bob.rings().forward("+49301234567")
    answered = server.rings().answer()
    assert answered.invite.uri == f"sip:+49301234567@{server.address}", answered.invite.uri
    call.ends_with(200).hang_up()
    answered.gets("BYE")
    for target, status, reason in (("+33123456789", 403, "destination-not-allowed"), ("+49301234567", 480, "calls-per-day"),
                                   ("112", 480, "redirected")):
        call = ann.call(bob.number)
        bob.rings().forward(target)
        call.ends_with(status, reason)


def test_route_set_takes_emergency_and_forwarded_calls():
    (ann,), (server, trunk) = phones(1), provider()
    made = write("Admin/CreateRouteSet", {"route_set": {"name": "phones", "routes": [{"prefix": "+49", "targets": [{"trunk_id": trunk}]}]}})
    bob = registered(account(outbound_trunk_id=made["id"]))
    call = bob.call("110")
    assert server.rings().answer(486).invite.uri.startswith("sip:110@")
    call.ends_with(486)
    call = ann.call(bob.number)
    bob.rings().forward("+49301234567")
    server.rings().answer(486)
    call.ends_with(486)


def test_emergency_number_in_the_request_uri_is_never_withheld():
    server, trunk = provider(headers={"Privacy": "id"})
    call = account(outbound_trunk_id=trunk).dialog_to("0112", None)
    call.uri = call.uri.replace("0112", "112", 1)
    call = call.authorized("INVITE", {}, PASSWORD)
    invite = server.rings().answer(486).invite
    assert invite.uri.startswith("sip:112@") and not invite["Privacy"], invite.fields
    call.ends_with(486)


def test_emergency_call_tries_the_next_trunk_with_its_number():
    (first, first_id), (second, second_id) = provider(), provider(numbers=["+49301001"])
    targets = [{"trunk_id": first_id, "priority": 1}, {"trunk_id": second_id, "priority": 2}]
    made = write("Admin/CreateRouteSet", {"route_set": {"name": "emergency", "routes": [{"targets": targets}]}})
    ann = account(outbound_trunk_id=made["id"], number="+49301000")
    call = ann.call("110")
    first.respond(first.expect(lambda message: message.method == "INVITE"), 403)
    assert "<sip:+49301000@" in second.rings().answer(486).invite["From"]
    call.ends_with(486)
    write("Admin/DeleteSIPAccount", {"sip_account_id": ann.user})


def test_emergency_call_keeps_its_service_and_location():
    server, trunk = provider()
    ann = account(outbound_trunk_id=trunk)
    document = f"<presence>{'<civicAddress>Berlin</civicAddress>' * 10}</presence>"
    ann.sdp = (f"--b\r\nContent-Type: application/sdp\r\n\r\n{ann.sdp}\r\n"
               f"--b\r\nContent-Type: application/pidf+xml\r\nContent-ID: <here@phone>\r\n\r\n{document}\r\n--b--\r\n")
    # Without a refusal, the first INVITE stands for one whose fragments were dropped.
    for refusal in 415, 503, None:
        call = ann.dialog_to("sos")
        call.uri, call.remote = "urn:service:sos.fire", "<urn:service:sos.fire>"
        call.authorized("INVITE", {"Geolocation": "<cid:here@phone>", "Content-Type": "multipart/mixed;boundary=b"}, PASSWORD)
        located = next_invite(server)
        assert located.uri.startswith("sip:112@") and located["To"] == call.remote and located["Priority"] == "emergency"
        assert located["Geolocation"] == "<cid:here@phone>" and "Content-ID: <here@phone>" in located and document in located
        if refusal:
            server.respond(located, refusal)
        plain = server.rings().answer()
        assert (plain.invite["Content-Type"], plain.invite["Geolocation"]) == ("application/sdp", "") and "<sip:112@" in plain.invite["To"]
        call.ends_with(200)
        plain.hang_up()
        call.gets("BYE")
        assert "location-refused" in str(record_of(plain.invite)["notices"])


def test_emergency_call_does_not_wait_for_a_line():
    (_, line), (server, trunk) = provider(auth_username="line", auth_password=PASSWORD, registration={"enabled": True}), provider()
    call = account(outbound_trunk_id=route_set([line, trunk])).call("112")
    attempts = record_of(refused_invite(server, call))["attempts"]
    assert [one["trunk_id"] for one in attempts] == [trunk], attempts


def test_emergency_number_behind_a_code_for_privacy():
    server, trunk = provider()
    call = account(outbound_trunk_id=trunk).call("%2331%23112")
    invite = server.rings().answer(486).invite
    assert invite.uri.startswith("sip:112@") and not invite["Privacy"], invite.fields
    call.ends_with(486)


def test_trunk_of_an_account_is_only_deleted_by_force():
    _, trunk = provider()
    ann = account(outbound_trunk_id=trunk)
    try:
        outcome = api("SIP/DeleteSIPTrunk", {"sip_trunk_id": trunk})
    except AssertionError as refusal:
        outcome = refusal
    assert f"{trunk} cannot be deleted" in str(outcome), outcome
    write("Admin/Rollback", {"to": "0", "id": trunk, "force": True})
    explained = api("Admin/Explain", {"account": ann.user, "to": "112", "source": "127.0.0.1"})
    assert f"trunk {trunk} has been deleted" in explained["cause"], explained


def test_number_of_a_rule_is_no_emergency_number_with_a_calling_code():
    write("SIP/CreateSIPDispatchRule", {"dispatch_rule": {"numbers": ["49110"], "rule": {"dispatchRuleDirect": {"roomName": "desk"}}}})
    ann = account(outbound_trunk_id=provider()[1])
    assert api("Admin/Explain", {"account": ann.user, "to": "49110", "source": "127.0.0.1"})["room_name"] == "desk"


def test_forwarded_member_does_not_ring_again():
    ann, bob, cat = phones(3)
    call = outside_call(group([bob, ann, cat], strategy="in-order", timeout="30s"))
    bob.rings().forward(ann.number)
    ann.rings().answer(486)
    # A second call to Ann would ring for longer than this waits.
    cat.rings().answer(486)
    call.ends_with(486)


def test_one_binding_across_gateways():
    first = account()
    for gateway in gateways + gateways[:1]:
        phone = DeskPhone(first.user, gateway)
        registered(phone, Contact=f'<sip:{phone.user}@{phone.address}>;+sip.instance="<urn:uuid:1>"')
    until(lambda: all(len(presence(first, node)["contacts"]) == 1 for node in apis))


def lost_gateway():
    ann, bob = registered(account(gateways[0])), registered(account(gateways[-1]))
    os.kill(int(nodes[-1][2]), signal.SIGKILL)
    call, answered = connect(ann, bob)
    assert answered.invite.source != bob.gateway
    call.hang_up()
    answered.gets("BYE")


write("SIP/CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": [PROVIDER_HOST]}})
tests = [test for name, test in list(globals().items()) if name.startswith("test_")]
for test in tests + [lost_gateway] * (len(nodes) > 1):
    until(lambda: not api("Admin/ListCalls", {"which": "live"})["calls"])
    began = time.monotonic()
    test()
    print(f"{test.__name__}: {time.monotonic() - began:.2f} s", flush=True)
