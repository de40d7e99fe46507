"""Three clients at three nodes talk while the network between the nodes loses datagrams; see `relay-loss`."""
import asyncio
import os
import subprocess

from kit.cluster import Cluster
from livekit_client import Client, run, until_all_hear

LOSS_PERCENT = 10
DURATION_S = 30


async def counts(client):
    """The packets that a client has received, and lost."""
    stats = await client.room.get_rtc_stats()
    streams = [one.inbound_rtp.received for one in [*stats.publisher_stats, *stats.subscriber_stats]
               if one.WhichOneof("stats") == "inbound_rtp"]
    return sum(one.packets_received for one in streams), sum(one.packets_lost for one in streams)


async def talk(cluster):
    clients = [Client("ben"), Client("cleo"), Client("dora")]
    for node, client in zip(cluster.nodes, clients):
        await client.join(node.url)
    await until_all_hear("talking", clients)
    rule = f"udp dport 7883 numgen random mod 100 < {LOSS_PERCENT} counter drop"
    subprocess.run(["nft", f"table inet loss {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}"], check=True)
    before = [await counts(client) for client in clients]
    await asyncio.sleep(DURATION_S)
    assert b"packets 0 " not in subprocess.check_output(["nft", "list table inet loss"]), "no datagram was dropped"
    for node, client, earlier in zip(cluster.nodes, clients, before):
        received, lost = (now - then for now, then in zip(await counts(client), earlier))
        percent = 100 * lost / (received + lost)
        print(f"{LOSS_PERCENT} % loss between nodes: the client at {node} misses {percent:.1f} % of {received + lost} packets")
        assert percent < LOSS_PERCENT / 2
        assert client.events == [], client.events
        await client.leave()


async def main():
    with Cluster() as cluster:
        os.environ.update(cluster[1].key.variables(cluster[1].url))
        await talk(cluster)


run(main())
