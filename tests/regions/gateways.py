"""Gateways without the log, with an old one, and without a leader."""
import shutil

from carrier import call, options
from kit.wait import until
from world import GATEWAY, VOTER, World


def gateway_without_log():
    """A gateway without the log answers 503. A carrier then tries another gateway, but not after 403 or 404."""
    with World({15: VOTER}, spares={11: GATEWAY}) as world:
        gateway = world[11]
        number = world[15].add_route()["name"]
        gateway.start()
        until("the gateway listens for SIP", lambda: any(f"UDP {gateway.ip}:5060" in line for line in gateway.log_lines()))
        statuses = {"INVITE": call(gateway, number), "OPTIONS": options(gateway), "/readyz": gateway.get("/readyz").status}
        assert set(statuses.values()) == {503}, statuses

        world[15].cluster("join", gateway.url)
        assert_routes_when_ready(gateway, number)
        assert options(gateway) == 200, "the ready gateway refuses OPTIONS"


def gateway_wiped():
    """A gateway with an empty disk catches up without a command and without a further write."""
    with World({15: VOTER, 11: GATEWAY}) as world:
        gateway = world[11]
        number = world[15].add_route()["name"]
        world.await_same_revision()
        gateway.kill()
        shutil.rmtree(gateway.storage)
        gateway.start()
        assert_routes_when_ready(gateway, number)


def gateway_restored():
    """A gateway with an older copy of its directory catches up without a command and without a further write."""
    with World({15: VOTER, 11: GATEWAY}) as world:
        gateway = world[11]
        world[15].write()
        world.await_same_revision()
        older_copy = gateway.copy_storage()
        number = world[15].add_route()["name"]
        world.await_same_revision()
        gateway.kill()
        gateway.restore_storage(older_copy)
        gateway.start()
        world.await_same_revision()
        assert_routes_when_ready(gateway, number)


def assert_routes_when_ready(gateway, number):
    gateway.await_ready()
    status = call(gateway, number)
    assert status == 200, f"{gateway} is ready, and a valid call gets {status}"


def gateway_keeps_last_change():
    """A gateway that crashes while it is cut off keeps its last change. It is ready, and reports that it cannot write."""
    with World({15: VOTER, 21: GATEWAY}) as world:
        voter = world[15]
        gateway = world[21]
        valid_number = voter.add_route()["name"]
        # The loss of a change depends on the moment of the crash, so one round could miss it.
        for _ in range(3):
            deleted = voter.add_route()
            voter.insist("SIP/DeleteSIPTrunk", lambda: {"sip_trunk_id": deleted["sip_trunk_id"]})
            world.await_same_revision()
            world.network.cut_region(gateway.region)
            gateway.kill()
            gateway.start()

            assert_routes_when_ready(gateway, valid_number)
            assert gateway.revision() == voter.revision(), "the gateway has lost its last change"
            status = call(gateway, deleted["name"])
            assert status in (403, 404), f"a call to the deleted trunk gets {status}"
            assert gateway.get("/writez").status == 503, "/writez does not report the missing leader"
            assert gateway.metric("tandem_cluster_writable") == 0, "the metric does not report the missing leader"
            assert not gateway.status().get("can_write"), "the status does not report the missing leader"
            assert gateway.status().get("write_obstacle"), "the status names no cause"

            world.network.heal()
            until("/writez is 200 again", lambda: gateway.get("/writez"))


TESTS = [gateway_keeps_last_change, gateway_without_log, gateway_wiped, gateway_restored]
