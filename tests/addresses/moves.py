"""The ways in which a floating address moves, or fails to."""
import socket
import subprocess
import time

from books import Quirk
from carrier import RegionalPhone
from echo_agents import route_to_agents, worker_at
from floating import FLOATING_IP, PROOF_PACKETS, REGION, LanWorld
from kit import ROOT, rtp
from kit.node import HTTP_PORT, SIP_PORT
from kit.resources import program
from kit.sip import Phone
from kit.wait import DEADLINE_SECONDS, until

# An Elastic IP of AWS can take this long to move.
LATE_SECONDS = 15
# Longer than a standby takes to miss a primary, wait for the address, and send a re-INVITE.
CALM_PACKETS = 6 * PROOF_PACKETS
DESK_PASSWORD = "password-of-the-desk"


def status_text(node):
    return node.spawn(["status"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).communicate(timeout=DEADLINE_SECONDS)[0]


def await_complaint(node, text):
    until(f"tandem status says {text!r}", lambda: text in status_text(node))


def expect_no_move(world):
    """Lets the calls talk for a while, and expects that none has ever got a re-INVITE."""
    world.await_echo(packets=CALM_PACKETS)
    moved = [leg for leg in world.legs if leg.reinvites]
    assert not moved, f"calls have moved: {moved}"


def start_worker(world):
    """Starts an agent worker behind a load balancer, which closes its connections to a dead host."""
    with world.carrier_host.inside():
        world.start(program(["haproxy", "-f", ROOT / "cluster/haproxy.cfg"], world.folder / "haproxy.log"))
    world.start(worker_at(f"ws://{world.carrier_host.ip}:{HTTP_PORT}", world, REGION, world.folder / "agent-events"))


def power_loss():
    with LanWorld() as world:
        start_worker(world)
        world.start_keepalived(*world.nodes)
        with_agent = world.call_in(number=route_to_agents(world[1], worker_count=1))
        on_hold = world.call_in()
        talking = [world.call_in(world.secure_carrier), world.call_out()]
        world.await_echo()
        on_hold.hold()
        world.await_copies()

        world.holder().power_off()
        world.await_calls_at(world.holder())
        on_hold.resume()
        world.await_echo()
        world.end_calls()
        return f"{world.describe_gap(talking)}, with the agent {with_agent.longest_gap():.2f} s"


def rolling_restart():
    with LanWorld() as world:
        world.start_keepalived(world[1], world[2])
        world.start_calls()
        world[1].stop()
        world.await_calls_at(world[2])

        world[1].start()
        world[1].await_ready()
        world.await_copies()
        world[2].stop()
        world.await_calls_at(world[1])
        world.end_calls()
        return world.describe_gap()


def upgrades_with_agents():
    """The rooms and the address leave a stopping node at the same moment."""
    with LanWorld() as world:
        start_worker(world)
        world.move_address(world[1])
        number = route_to_agents(world[1], worker_count=1)
        for _ in range(3):
            world.call_in(number=number)
        for former, holder in [(world[1], world[2]), (world[2], world[1])] * 2:
            world.await_copies()
            former.process.terminate()
            world.move_address(holder)
            former.stop()
            world.await_calls_at(holder)
            former.start()
            former.await_ready()
        world.end_calls()
        return world.describe_gap()


def crash_with_third_node():
    """The address skips node 2, which is the first standby."""
    with LanWorld() as world:
        world.start_keepalived(world[1], world[3])
        world.call_in(quirk=Quirk.REJECTS)
        world.start_calls()
        world[1].kill()
        world.await_calls_at(world[3])
        world.end_calls()
        return world.describe_gap()


def moves_between_running_nodes():
    with LanWorld() as world:
        world.move_address(world[1])
        world.call_in(quirk=Quirk.NONE)
        world.start_calls()
        for number in 3, 1, 2:
            world.move_address(world[number])
            world.await_calls_at(world[number])
            world.await_copies()
        world.end_calls()
        return world.describe_gap()


def late_address():
    """A peer that accepts a re-INVITE waits no longer for the address than the operator has said. The others do."""
    with LanWorld({"failover.address_timeout": "2s"}) as world:
        world.move_address(world[1])
        following = world.call_in(quirk=Quirk.NONE)
        world.call_in(quirk=Quirk.REJECTS)
        world.start_calls()
        world[1].power_off()
        time.sleep(LATE_SECONDS)
        world.await_echo([following])

        world.move_address(world[3])
        world.await_echo()
        world.end_calls()
        return f"{world.describe_gap()}, by re-INVITE {following.longest_gap():.2f} s"


def address_never_arrives():
    with LanWorld({"failover.max_outage": "10s"}) as world:
        world.move_address(world[1])
        following = world.call_in(quirk=Quirk.NONE)
        lost = [world.call_in(quirk=Quirk.REJECTS), world.call_in()]
        world.await_copies()
        world[1].power_off()
        lost_at = time.time()
        await_complaint(world[2], f"no running node has {FLOATING_IP}")

        world.await_legs("the calls that cannot move end", world.ends.of, lost)
        world.await_echo([following])
        world.end_calls([following])
        for leg in lost:
            world.check_end(leg, "node-lost", lost_at)


def second_holder_without_packets():
    with LanWorld() as world:
        world.move_address(world[1])
        world.call_in().hold()
        world.start_calls()
        world[2].add_address(FLOATING_IP)
        await_complaint(world[3], f"several nodes have {FLOATING_IP}")
        expect_no_move(world)
        world.await_calls_at(world[1])
        world.end_calls()
        return world.describe_gap(world.legs[1:])


def second_holder_with_packets():
    """Two hosts have the address. The carrier's ARP entry points at the second one, and later at the first one again."""
    with LanWorld() as world:
        world.move_address(world[1])
        world.start_calls()
        world[2].add_address(FLOATING_IP)
        for node in world[2], world[1]:
            world.carrier_host.set_neighbour(FLOATING_IP, node)
            world.await_calls_at(node)
            await_complaint(world[3], f"several nodes have {FLOATING_IP}")
            world.await_copies()
        world.end_calls()
        return world.describe_gap()


def isolated_standby():
    """A host that is cut off misses the advertisements of VRRP, and takes the address."""
    with LanWorld() as world:
        world.start_keepalived(*world.nodes)
        world.start_calls()
        world[2].unplug()
        until("the standby takes the address", lambda: world[2].has_address(FLOATING_IP))
        expect_no_move(world)

        world[2].plug_in()
        world.await_calls_at(world.holder())
        world.await_echo(packets=CALM_PACKETS)
        world.end_calls()
        return world.describe_gap()


def isolated_primary():
    """The primary keeps the address while it is cut off. VRRP decides between the two holders when it returns."""
    with LanWorld() as world:
        world.start_keepalived(*world.nodes)
        world.start_calls()
        world[1].unplug()
        world.await_echo(packets=CALM_PACKETS)

        world[1].plug_in()
        world.await_echo(packets=CALM_PACKETS)
        world.await_calls_at(world.holder())
        world.end_calls()
        return world.describe_gap()


def no_quorum():
    with LanWorld() as world:
        world.start_keepalived(*world.nodes)
        world.start_calls()
        world[2].power_off()
        world[1].power_off()
        world.await_calls_at(world[3])
        world.end_calls()
        return world.describe_gap()


def unknown_source():
    """A second host gets the address, and the only packets that reach it there are those of an attacker."""
    with LanWorld() as world:
        world.move_address(world[1])
        world.start_calls()
        attacker = world.add_host(66)
        attacker.set_neighbour(FLOATING_IP, world[2])
        udp = world.start(attacker.socket(socket.SOCK_DGRAM))
        phone = world.start(Phone("attacker", (FLOATING_IP, SIP_PORT), attacker.socket(socket.SOCK_DGRAM)))
        stream = rtp.Stream(udp)

        world[2].add_address(FLOATING_IP)
        for sequence in range(CALM_PACKETS):
            for leg in world.legs:
                udp.sendto(rtp.packet(leg.voice, sequence), leg.signalled_address)
                # The attacker knows the Call-ID, but not the tags.
                if sequence % 10 == 0:
                    phone.dialog_to("probe", call_id=leg.dialog.call_id).send("OPTIONS", branch=f"-{sequence}")
            time.sleep(rtp.PACKET_SECONDS)
        expect_no_move(world)
        assert not list(stream.received()), "the attacker has got audio"
        world.await_calls_at(world[1])
        world.end_calls()


def ringing_call():
    """A ringing call cannot move. Its caller gets a 503 from the address that it has called."""
    # The end is reported only when the silent node is given up.
    settings = {"sip.answer": "when-heard", "failover.max_outage": "15s"}
    with LanWorld(settings) as world, RegionalPhone(world, REGION, (FLOATING_IP, SIP_PORT)) as phone:
        world.start_keepalived(world[1], world[3])
        call = phone.call(world[1].add_route()["name"])
        call.gets(180)
        until("the standbys have the copy", lambda: world[2].copies("standby") and world[3].copies("standby"))
        world[1].power_off()

        response = call.expect(lambda message: message.is_final() and message.source[0] == FLOATING_IP)
        assert response.status == 503, response
        call.acknowledge(response)
        world.await_idle()
        ends = until("the end is reported", lambda: list(world.ends.bodies[call.call_id].values()))
        assert [end.call["reason"] for end in ends] == ["node-lost"], ends


def trunk_requests():
    """The OPTIONS and REGISTER requests of a trunk come from the node that has its `source_ip`."""
    with LanWorld() as world:
        requests = world.carrier.trunk_requests
        login = {"auth_username": "ann", "auth_password": "secret"}
        world.add_outbound_trunk(world.carrier, health_interval="1s", registration={"enabled": True}, **login)
        for number in 1, 3, 2:
            count = len(requests)
            world.move_address(world[number])
            until("the carrier gets both requests", lambda: {request.method for request in requests[count:]} == {"OPTIONS", "REGISTER"})
            # The first move leaves a running node, and the second a dead one.
            if number == 3:
                world[3].power_off()

        assert {request.source[0] for request in requests} == {FLOATING_IP}
        for request in requests:
            if request.method == "REGISTER":
                assert FLOATING_IP in request["Contact"] and request["Expires"] != "0", request.text


def registered_phone():
    """The NAT of a phone admits only the address at which the phone has registered."""
    gateway = (FLOATING_IP, SIP_PORT)
    with LanWorld() as world, RegionalPhone(world, REGION, gateway) as desk, RegionalPhone(world, REGION, gateway) as caller:
        world.move_address(world[1])
        desk.user = "desk"
        world[1].api("Admin/CreateSIPAccount", {"account": {"user": "desk", "password": DESK_PASSWORD}})
        number = world[1].add_route({"tandem.ring.accounts": "desk"})["name"]
        world.await_same_revision()
        desk.dialog_to("desk").authorized("REGISTER", {}, DESK_PASSWORD).ends_with(200)

        def ring_from(holder):
            world.move_address(holder)
            world.await_reported_holders(holder, [holder])
            call = caller.call(number)
            ringing = desk.rings()
            assert ringing.invite.source == gateway, ringing.invite
            ringing.answer().gets("ACK")
            call.ends_with(200).hang_up()
            desk.forget()

        ring_from(world[2])
        world[1].power_off()
        ring_from(world[3])


TESTS = [power_loss, rolling_restart]
LONG_TESTS = [
    crash_with_third_node, moves_between_running_nodes, late_address, address_never_arrives, second_holder_without_packets,
    second_holder_with_packets, isolated_standby, isolated_primary, no_quorum, unknown_source, ringing_call, trunk_requests,
    upgrades_with_agents, registered_phone,
]
