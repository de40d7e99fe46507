"""Rooms in several regions: where they open, and what a broken link does to them."""
from kit.wait import until
from world import GATEWAY, VOTER, World


def room_names(node):
    answer = node.ask("RoomService/ListRooms", {})
    assert answer, answer
    return [room["name"] for room in answer.json().get("rooms", [])], answer.warning


def create(node, names):
    return [node.insist("RoomService/CreateRoom", lambda: {"name": name})["sid"] for name in names]


def rooms_around_a_broken_link():
    """Rooms open where they are requested. With eu and ap apart, each side uses what it reaches, and healing merges the rest."""
    with World({25: VOTER, 11: GATEWAY, 21: GATEWAY, 31: GATEWAY}) as world:
        eu, us, ap = world[11], world[21], world[31]
        # With several names, each of the nodes is the first owner of some.
        in_us = [f"us-{index}" for index in range(6)]
        in_ap = [f"ap-{index}" for index in range(6)]

        def await_counts(expectation, counts):
            until(expectation, lambda: [node.metric("tandem_rooms") for node in (eu, us, ap)] == counts)

        until("all nodes reach each other", lambda: not any(room_names(node)[1] for node in (eu, us, ap)))
        us_sids = create(us, in_us)
        ap_sids = create(ap, in_ap)
        await_counts("the rooms are where they were requested", [0, 6, 6])

        world.network.cut_between(eu, ap)
        names, warning = room_names(eu)
        assert names == in_us, names
        assert warning.startswith("partial answer") and "31" in warning, warning
        assert create(eu, in_us) == us_sids, "the rooms in us are not found"
        create(eu, in_ap)
        await_counts("eu opens its own rooms in place of those in ap", [6, 6, 6])

        world.network.heal()
        await_counts("the younger rooms end", [0, 6, 6])
        until("eu reaches all nodes again", lambda: room_names(eu) == (in_ap + in_us, ""))
        assert create(eu, in_ap) == ap_sids, "the older rooms have not stayed"


TESTS = [rooms_around_a_broken_link]
