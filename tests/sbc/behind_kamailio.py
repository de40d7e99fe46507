"""Calls behind Kamailio and rtpengine."""
import functools
import re
import time

from conversations import ONE_GATEWAY, TWO_GATEWAYS, SbcWorld
from kit.wait import until
from servers import IDLE_SECONDS, PORTS, SBC_NAME, kamailio, rtpengine

# rtpengine follows each packet's source for up to 4 s after an offer, and then keeps one. Audio in that time proves nothing.
LEARNING_PACKETS = 200
PARTITION_SECONDS = 12
# A busy machine must not move the calls of a test that has no silent gateway.
LONG_SILENCE_TIMEOUT = {"failover.silence_timeout": "30s"}
# Nor must it move them before a partition. Two gateways then still send for longer than rtpengine learns.
SHORT_SILENCE_TIMEOUT = {"failover.silence_timeout": "4s"}


def start_sbc(world, learning="delayed", idle_seconds=IDLE_SECONDS, has_keep_alives=False):
    world.start(rtpengine(world.host, world.folder, learning))
    world.start(kamailio(world.phones, world.folder, idle_seconds, has_keep_alives))


def add_outbound_trunk(world, transport):
    return world.add_outbound_trunk(f"{SBC_NAME}:{PORTS[transport]}", transport)


def survive(fault, settings=None, learning="delayed", tls_name=SBC_NAME):
    """Twelve calls outlive a fault of their gateway: for each direction and transport, one that each side then hangs up."""
    with SbcWorld(TWO_GATEWAYS, settings) as world:
        start_sbc(world, learning)
        world.add_inbound_trunk(tls_name=tls_name)
        trunks = {transport: add_outbound_trunk(world, transport) for transport in PORTS}
        with world.only_first_gateway():
            first, second = ([world.converse(PORTS["udp"], *trunk) for trunk in trunks.items()] for _ in range(2))
        # A gateway only expects audio after a move from a peer that has sent steadily.
        world.await_audio(LEARNING_PACKETS)

        fault(world, world.gateway)
        world.await_audio(LEARNING_PACKETS)
        world.await_audio()

        world.hang_up_at_phone([talk.caller for talk in first] + [talk.callee for talk in second])
        world.hang_up_at_gateway([talk.callee for talk in first] + [talk.caller for talk in second])
        failed = world.standby.metric('tandem_failover_calls_total{outcome="failed"}')
        assert not failed, f"{failed:.0f} failovers count as failed"


def kill(_world, gateway):
    gateway.kill()


def stop(_world, gateway):
    gateway.stop()


def cut_off(world, gateway, seconds=PARTITION_SECONDS):
    """Separates the gateway from its cluster. It still reaches rtpengine, which so gets the audio of two gateways."""
    world.cut_from_nodes(gateway)
    heals_at = time.monotonic() + seconds
    until("the standby has all calls", lambda: world.standby.metric("tandem_calls_active") == len(world.legs))
    time.sleep(max(0, heals_at - time.monotonic()))
    world.network.heal()
    until("the former gateway drops the calls", lambda: gateway.metric("tandem_calls_active") == 0)


def killed_gateway(**options):
    survive(kill, LONG_SILENCE_TIMEOUT, **options)


def stopped_gateway(**options):
    survive(stop, LONG_SILENCE_TIMEOUT, **options)


def cut_off_gateway(**options):
    survive(cut_off, SHORT_SILENCE_TIMEOUT, **options)


def partition_with_defaults():
    survive(cut_off)


def long_partition():
    """The partition outlasts all offers with which the new gateway tries to get the audio."""
    survive(functools.partial(cut_off, seconds=45))


def derived_tls_name():
    """The inbound trunk has no `tls_name`, but an outbound trunk leads to the same address."""
    killed_gateway(tls_name="")


def idle_tls_connection():
    """The gateway hangs up after Kamailio has closed the connection. Only `tls_name` tells it which certificate to expect."""
    with SbcWorld(ONE_GATEWAY) as world:
        start_sbc(world, idle_seconds=5)
        world.add_inbound_trunk(tls_name=SBC_NAME)
        leg = world.call_in(PORTS["udp"], "tls")
        until("Kamailio closes the connection", lambda: not world.gateway.connections(world.host))
        world.hang_up_at_gateway([leg])


def keep_alives():
    """Kamailio's OPTIONS within a dialog do not have a higher CSeq than the last request. They cause no notice."""
    with SbcWorld(ONE_GATEWAY) as world:
        start_sbc(world, has_keep_alives=True)
        world.add_inbound_trunk()
        talk = world.converse(PORTS["udp"], "udp", add_outbound_trunk(world, "udp"))

        def has_answered_keep_alive(leg):
            response = rf"for OPTIONS {re.escape(leg.dialog.call_id)} .* from udp:{world.gateway.ip}"
            return re.search(response, (world.folder / "kamailio.log").read_text())

        world.await_legs("the gateway answers a keep-alive", has_answered_keep_alive)
        world.await_audio()
        world.hang_up_at_phone([talk.caller, talk.callee])
        notices = [notice["reason"] for leg in world.legs for notice in world.ends.of(leg)[0].call.get("notices", [])]
        assert "out-of-order" not in notices, notices


FAULTS = [cut_off_gateway, killed_gateway, stopped_gateway]
# Twelve calls take almost a core in a development build, so each such test runs beside one that mostly waits.
TESTS = {test.__name__: test for test in [cut_off_gateway, keep_alives, stopped_gateway, idle_tls_connection, killed_gateway]}
LONG_TESTS = {test.__name__: test for test in [partition_with_defaults, long_partition, derived_tls_name]} | {
    f"{test.__name__}_{learning}_learning": functools.partial(test, learning=learning)
    for learning in ("immediate", "heuristic")
    for test in FAULTS
}
