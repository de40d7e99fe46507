"""The tests of `run`."""
import asyncio
import contextlib
import json
import os
import re
import socket
import sqlite3
import subprocess
import sys
from pathlib import Path

import nats
from nats.js.errors import NotFoundError

sys.path.append(str(Path(__file__).resolve().parents[2]))
from kit import ROOT
from kit.api import ApiKey
from kit.cluster import Cluster
from kit.node import Node, use_build
from kit.resources import program, work_folder
from kit.runner import Runner, isolate
from kit.sip import Phone
from kit.wait import until

NATS = ("127.0.0.1", 4222)
ANNA, BERT, CORA = "+4940555111", "+4940555222", "+4940555333"


def complete_call(node, caller):
    """Returns the call's record."""
    with Phone(caller, node.sip_address) as phone:
        assert phone.try_call("1000") == 200
    return until("the call has ended", lambda: next((call for call in node.calls("ended") if call["from"] == caller), None))


@contextlib.contextmanager
def nats_server(folder):
    def is_listening():
        with socket.socket() as probe:
            return probe.connect_ex(NATS) == 0

    command = [ROOT / "target/tools/nats/usr/sbin/nats-server", "--jetstream", "--store_dir", folder, "--addr", NATS[0]]
    with program(command, folder / "nats.log"):
        until("NATS listens", is_listening)
        yield


async def stream_items():
    """Returns the messages that the stream still has, by their sequence numbers."""
    items = {}
    async with await nats.connect("nats://%s:%d" % NATS) as connection:
        jetstream = connection.jetstream()
        for stream in await jetstream.streams_info():
            if stream.config.name == "CALLS":
                for number in range(1, stream.state.last_seq + 1):
                    with contextlib.suppress(NotFoundError):
                        items[number] = json.loads((await jetstream.get_msg("CALLS", number)).data)
    return items


def await_callers(*callers):
    """Waits until the stream has exactly one message for each caller. An erased call has an empty one."""
    def found():
        return sorted(item["call"]["from"] for item in asyncio.run(stream_items()).values())

    until(f"the stream has {callers}", lambda: found() == sorted(callers))


def nats_gets_every_call():
    with Cluster() as cluster:
        cluster[1].route_by_callee()
        created = cluster[1].insist("Admin/CreateKey", lambda: {"role": "viewer"})
        cluster.await_same_revision()
        environment = os.environ | ApiKey(created["key"]["id"], created["secret"]).variables(cluster[1].url)
        command = [sys.executable, ROOT / "examples/nats/copy_calls.py", *(node.url for node in cluster.nodes)]
        complete_call(cluster[2], ANNA)
        with nats_server(cluster.folder), program(command, cluster.folder / "copy.log", environment):
            await_callers(ANNA)
        complete_call(cluster[1], BERT)
        with nats_server(cluster.folder), program(command, cluster.folder / "copy.log", environment):
            await_callers(ANNA, BERT)
            cluster[3].run("call", "erase", "--number", ANNA)
            await_callers("", BERT)
            cluster[1].kill()
            complete_call(cluster[3], CORA)
            await_callers("", BERT, CORA)


def documented_billing_program():
    source = re.search(r"```python\n(.*?)```", (ROOT / "docs/applications/call-feed.md").read_text(), re.DOTALL)[1]
    with work_folder() as folder, Node(folder) as node:
        environment = os.environ | {"LIVEKIT_URL": node.url, "TOKEN": node.run("token", "create", "--sip-read").strip()}

        def billed():
            subprocess.run([sys.executable, "-c", source], cwd=folder, env=environment, check=True)
            with contextlib.closing(sqlite3.connect(folder / "billing.db")) as database:
                return database.execute("SELECT * FROM calls").fetchall()

        node.route_by_callee()
        call = complete_call(node, ANNA)
        until("the call is billed", lambda: billed() == [(call["call_id"], ANNA, call["duration_seconds"])])
        node.run("call", "erase", "--number", ANNA)
        assert billed() == [(call["call_id"], None, call["duration_seconds"])]


def main():
    isolate()
    use_build("debug")
    tests = {test.__name__: test for test in (nats_gets_every_call, documented_billing_program)}
    with Runner("tests/examples/nats/run", tests) as runner:
        for name in runner.selected:
            runner.run(name, tests[name])


main()
