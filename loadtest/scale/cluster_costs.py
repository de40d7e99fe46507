"""The costs of calls and exports among many gateways, and of idle trunks."""
import contextlib
import itertools
import re
import socket
import time

from call_rows import fill_sqlite, first_row
from job_counter import JobCounter
from kit.api import ApiKey, new_trunk
from kit.node import Node
from kit.resources import work_folder
from kit.sip import Phone
from kit.wait import until
from network import NEARBY_MS
from world import GATEWAY, VOTERS_IN_EU, World

CALLER = "+15105550100"
GATEWAY_NUMBERS = [*range(20, 29), *range(30, 39), *range(40, 49)]
# Jobs prefer the workers of their region, so all nodes have the same. They share the machine, and must not reject calls for that.
SETTINGS = {"node.region": "eu", "limits.thread_load": 100, "sip.limits.queue_delay": "20s", "rtp.initial_timeout": "10m"}
WORKERS = 8
JOBS = 64
PROJECT_CALLS = 50
EXPORTED_PER_GATEWAY = 1000
# Longer than the intervals at which nodes report their workers and their counts.
SETTLING_SECONDS = 3
IDLE_SECONDS = 5
# Longer than a node holds back the counts of a project without limits.
COUNT_DELAY_SECONDS = 13


def add_route(node, key=None, **rule):
    """Returns a number whose callers each get a room."""
    trunk = new_trunk()["trunk"] | {"allowed_addresses": [node.world.phone_hosts["eu"].ip]}
    created = node.ask("SIP/CreateSIPInboundTrunk", {"trunk": trunk}, key=key)
    assert created, created.text
    rule |= {"trunk_ids": [created["sip_trunk_id"]], "rule": {"dispatch_rule_individual": {"room_prefix": "call-"}}}
    created = node.ask("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule}, key=key)
    assert created, created.text
    node.world.await_same_revision()
    return trunk["name"]


def busiest_worker(gateways, phone):
    """Returns the most jobs that one worker gets of calls that arrive together."""
    number = add_route(gateways[0], room_config={"agents": [{"agent_name": "desk"}]})
    with contextlib.ExitStack() as stack:
        workers = [stack.enter_context(JobCounter(gateways[index % len(gateways)], "desk")) for index in range(WORKERS)]
        time.sleep(SETTLING_SECONDS)
        calls = [phone.dialog_to(number, gateway=gateways[index % len(gateways)].sip_address).send("INVITE") for index in range(JOBS)]
        for call in calls:
            call.ends_with(200)
        until("each call has a job", lambda: sum(len(worker.jobs) for worker in workers) >= JOBS)
        most = max(len(worker.jobs) for worker in workers)
        for call in calls:
            call.hang_up()
    return most


def usage_requests(world):
    pages = "\n".join(node.get("/metrics").text for node in world.nodes)
    return sum(map(float, re.findall(r'(?m)^tandem_peer_requests_total{.*method="[^"]*Usage[^"]*".*} (\S+)$', pages)))


def usage_requests_per_call(world, gateways, phone, limits):
    created = gateways[0].api("Admin/CreateProject", {"settings": {"name": "limited" if limits else "unlimited", "limits": limits}})
    world.await_same_revision()
    number = add_route(gateways[0], ApiKey(created["project"]["first_key"], created["secret"]))
    time.sleep(SETTLING_SECONDS)
    before = usage_requests(world)
    for gateway in itertools.islice(itertools.cycle(gateways), PROJECT_CALLS):
        assert phone.try_call(number, gateway=gateway.sip_address) == 200
        time.sleep(0.05)
    time.sleep(COUNT_DELAY_SECONDS)
    return (usage_requests(world) - before) / PROJECT_CALLS


def bytes_between_nodes(world):
    return sum(world.network.link(*pair).bytes for pair in itertools.permutations(world.nodes, 2))


def bytes_per_exported_record(world, gateways, row):
    """The result is net of the traffic of the idle cluster."""
    for gateway in gateways:
        fill_sqlite(gateway, row, EXPORTED_PER_GATEWAY)
    before = bytes_between_nodes(world)
    time.sleep(IDLE_SECONDS)
    idle_rate = (bytes_between_nodes(world) - before) / IDLE_SECONDS
    before = bytes_between_nodes(world)
    begun = time.monotonic()
    export = gateways[0].run("call", "list", "--state", "ended", "--since", "30d", "--page-size", EXPORTED_PER_GATEWAY // 2, "-o", "csv", timeout=None)
    sent = bytes_between_nodes(world) - before - idle_rate * (time.monotonic() - begun)
    records = len(export.splitlines()) - 1
    assert records >= EXPORTED_PER_GATEWAY * len(gateways), f"the export has only {records} records"
    return sent / records


def measure_cluster(size):
    numbers = GATEWAY_NUMBERS[:size]
    # With the quick timeouts, the load of 30 nodes on one machine would cause elections.
    with World(VOTERS_IN_EU | dict.fromkeys(numbers, GATEWAY), round_trips=NEARBY_MS, settings=SETTINGS, timing="regions") as world:
        gateways = [world[number] for number in numbers]
        with Phone(CALLER, bound=world.phone_hosts["eu"].socket(socket.SOCK_DGRAM)) as phone:
            phone.retransmits = True
            jobs = busiest_worker(gateways, phone)
            row = first_row(gateways[0])
            return {
                f"jobs at the busiest of {WORKERS} workers, of {JOBS}": jobs,
                "requests for usage, per call of a project without limits": usage_requests_per_call(world, gateways, phone, {}),
                "the same below half of a limit": usage_requests_per_call(world, gateways, phone, {"calls_per_day": 3 * PROJECT_CALLS}),
                "bytes between nodes, per exported record": bytes_per_exported_record(world, gateways, row),
            }


def measure_idle_trunks(count):
    with work_folder() as folder, Node(folder) as node, Phone() as carrier:
        settings = {"address": carrier.address, "transport": "SIP_TRANSPORT_UDP", "numbers": [CALLER], "health_interval": "3600s"}
        node.apply([{"outbound_trunk": {"name": f"carrier-{index}", **settings}} for index in range(count)])

        def is_probing():
            carrier.forget()
            return carrier.take(lambda message: message.method == "OPTIONS", SETTLING_SECONDS)

        until("the first probes are over", lambda: not is_probing())
        before = node.processor_ms()
        time.sleep(IDLE_SECONDS)
        return {"ms of processor time in each idle second": (node.processor_ms() - before) / IDLE_SECONDS}
