"""The costs of writes, searches, statistics and sweeps, and the space that records take."""
import contextlib
import re
import statistics
import time
from pathlib import Path

from call_rows import database, database_file, fill_postgres, fill_sqlite, first_row
from conversations import add_route, rows_of_calls
from kit.cluster import Cluster
from kit.node import Node
from kit.postgres import Postgres
from kit.resources import own_network, work_folder
from kit.sip import Phone
from kit.wait import until

CALLER = "+15105550100"
ROUNDS = 3
TRUNKS = 25
HOURS = 30 * 24
# Enough for the empty tables not to count, and for more than one block.
SIZED_RECORDS = 10_000
# A sweep that has deleted nothing for this long is over.
SWEEP_PAUSE_SECONDS = 1.5
# A node writes one transaction a second, so a record's cost depends on the rate.
CALLS_PER_SECOND = 200
# After a node's start, until it has built the indexes that are no migrations.
INDEX_BUILD_SECONDS = 2
# Traces would hide a change in the cost of records.
NO_TRACES = {"records.trace_retention": "0s"}


@contextlib.contextmanager
def node_with_postgres(settings=None):
    with Postgres(f"{own_network()}.1", fsync="off") as postgres, work_folder() as folder:
        with Node(folder, {"records.postgres_url": postgres.url} | (settings or {})) as node:
            until("the node creates its tables", lambda: postgres.query("SELECT to_regclass('stats')"))
            yield node, postgres


def make_call(node):
    with Phone(CALLER, node.sip_address) as phone:
        assert phone.try_call(add_route(node)) == 200


def costs(node, work):
    """Returns the medians of the node's processor time and of the elapsed time, in ms."""
    def measure():
        before = node.processor_ms()
        begun = time.monotonic()
        work()
        return node.processor_ms() - before, 1000 * (time.monotonic() - begun)

    return [statistics.median(values) for values in zip(*(measure() for _ in range(ROUNDS)))]


def count_in_sqlite(node):
    with database(node) as connection:
        return connection.execute("SELECT count(*) FROM calls").fetchone()[0]


def count_in_postgres(postgres):
    return int(postgres.query("SELECT count(*) FROM calls"))


def processor_us(tasks):
    """`tasks` are the folders of threads or processes in /proc. One that has ended counts as 0."""
    total = 0
    for task in tasks:
        with contextlib.suppress(OSError):
            total += int((task / "schedstat").read_text().split()[0]) / 1000
    return total


def record_threads(node):
    threads = []
    for task in Path(f"/proc/{node.process.pid}/task").iterdir():
        # Other threads come and go.
        with contextlib.suppress(OSError):
            if (task / "comm").read_text().startswith("records"):
                threads.append(task)
    return threads


def growth_per_call(node, calls, count_records, read_meters):
    """Makes calls, and returns how much each of the meters has grown for each of them."""
    node.route_by_callee()
    before = read_meters()
    with Phone(CALLER, node.sip_address) as phone:
        phone.retransmits = True
        begun = time.monotonic()
        for index in range(calls):
            time.sleep(max(0, begun + index / CALLS_PER_SECOND - time.monotonic()))
            # The number also names the room. The factor scatters them, as those of real calls are.
            assert phone.try_call(f"+1555{index * 3_141_593 % 10**7:07}") == 200
            phone.forget()
    until("all records are stored", lambda: count_records() >= calls)
    return {name: (value - before[name]) / calls for name, value in read_meters().items()}


def writes_to_sqlite(calls):
    with work_folder() as folder, Node(folder, NO_TRACES) as node:
        threads = record_threads(node)

        def read_meters():
            with database(node) as connection:
                size = connection.execute("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size").fetchone()[0]
            return {
                "SQLite: µs of processor time in the node's threads for records": processor_us(threads),
                "SQLite: bytes written": sum(int(re.search(r"wchar: (\d+)", (thread / "io").read_text())[1]) for thread in threads),
                "SQLite: bytes stored": size,
            }

        return growth_per_call(node, calls, lambda: count_in_sqlite(node), read_meters)


def writes_to_postgres(calls):
    with node_with_postgres(NO_TRACES) as (node, postgres):
        time.sleep(INDEX_BUILD_SECONDS)
        threads = record_threads(node)

        def read_meters():
            server = [Path("/proc", pid) for pid in postgres.query("SELECT pid FROM pg_stat_activity").split()]
            return {
                "PostgreSQL: µs of processor time in those threads and the server": processor_us(threads + server),
                "PostgreSQL: bytes of write-ahead log": int(postgres.query("SELECT pg_current_wal_insert_lsn() - '0/0'")),
                "PostgreSQL: bytes stored": int(postgres.query("SELECT pg_total_relation_size('calls') + pg_total_relation_size('feed')")),
            }

        return growth_per_call(node, calls, lambda: count_in_postgres(postgres), read_meters)


def measure_writes(calls):
    return writes_to_sqlite(calls) | writes_to_postgres(calls)


def measure_search(count):
    with work_folder() as folder, Node(folder) as node:
        make_call(node)
        row = first_row(node)
        node.stop()
        fill_sqlite(node, row, count)
        node.start()
        node.await_ready()
        room = first_row(node, "1 ORDER BY started_ns")["room"]

        def search_room():
            return node.ask("Admin/ListCalls", {"which": "ended", "room_name": room}).json().get("calls")

        until("the first page has the room's call", search_room, seconds=600)
        return {
            "ms of processor time to find the oldest call by its room": costs(node, search_room)[0],
            "the same for one page of a search by a status that no call has": costs(node, lambda: node.ask("Admin/ListCalls", {"final_status": 486}))[0],
        }


def fill_stats(postgres, gateways):
    """Copies the rows of a real call for each hour, trunk and gateway, in the order in which nodes would write them."""
    names = postgres.query("SELECT attname FROM pg_attribute WHERE attrelid = 'stats'::regclass AND attnum > 0 ORDER BY attnum").split()
    for dimension, trunks, key in ("trunk", TRUNKS, "'ST_' || trunk"), ("all", 1, "''"):
        changes = {"start_seconds": "start_seconds - 3600 * hour", "key": key, "trunk_id": key, "origin": "gateway", "peak": "2"}
        postgres.query(f"""
            INSERT INTO stats SELECT {", ".join(changes.get(name, name) for name in names)}
            FROM (SELECT * FROM stats WHERE step_seconds = 3600 AND dimension = '{dimension}' AND attempts > 0) AS real,
            generate_series(1, {HOURS - 1}) AS hour, generate_series(1, {gateways}) AS gateway, generate_series(1, {trunks}) AS trunk
            ORDER BY hour DESC""")
    postgres.query("VACUUM ANALYZE stats")
    return names[names.index("attempts"):]


def measure_stats(gateways):
    with node_with_postgres() as (node, postgres):
        make_call(node)
        until("the call is counted", lambda: postgres.query("SELECT 1 FROM stats WHERE attempts > 0"))
        sums = ", ".join(f"sum({name})" for name in fill_stats(postgres, gateways))
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 3600 * HOURS))
        answers = []

        def read_month():
            answers.append(node.ask("Admin/GetCallStats", {"by": "trunk", "since": since, "limit": 2 * TRUNKS}).json())

        memory = node.memory("VmHWM")
        processor_ms, elapsed_ms = costs(node, read_month)
        complete = [answer for answer in answers if not answer.get("problems") and len(answer.get("groups", [])) > TRUNKS]
        _, group_by_ms = costs(node, lambda: postgres.query(f"SELECT key, {sums} FROM stats WHERE step_seconds = 3600 AND dimension = 'trunk' GROUP BY key"))
        _, psql_ms = costs(node, lambda: postgres.query("SELECT 1"))
        return {
            "% of the answers for a month by trunk that are complete": 100 * len(complete) / len(answers),
            "ms for one answer, from PostgreSQL": elapsed_ms,
            "the same as a multiple of one GROUP BY over those rows": elapsed_ms / (group_by_ms - psql_ms),
            "ms of the node's processor time": processor_ms,
            "MB by which the node's peak memory grows": (node.memory("VmHWM") - memory) / 1e6,
        }


def measure_sweeps(nodes):
    """Each node is due for a sweep when it starts, and then once a minute."""
    with Postgres(f"{own_network()}.1", fsync="off", log_statement="mod") as postgres:
        with Cluster(range(1, nodes + 1), {"records.postgres_url": postgres.url}):
            time.sleep(SWEEP_PAUSE_SECONDS)
            return {"sweeps while the nodes start": postgres.log().count("DELETE FROM deleted_orphans")}


def evicted_percent(node, size, count_records):
    """Returns the part of the records that the node deletes if `max_bytes` is a tenth below the size of the database."""
    before = count_records()
    node.kill()
    node.settings["records.max_bytes"] = size * 9 // 10
    node.configure()
    node.start()
    until("the oldest records are deleted", lambda: count_records() < before)

    def is_over():
        left = count_records()
        time.sleep(SWEEP_PAUSE_SECONDS)
        return count_records() == left

    until("the sweep ends", is_over)
    return 100 * (1 - count_records() / before)


def space_in_sqlite(row):
    """Returns the bytes of a record, and the result of `evicted_percent`."""
    with work_folder() as folder, Node(folder) as node:
        fill_sqlite(node, row, SIZED_RECORDS)
        size = database_file(node).stat().st_size
        return size / SIZED_RECORDS, evicted_percent(node, size, lambda: count_in_sqlite(node))


def space_in_postgres(row):
    with node_with_postgres() as (node, postgres):
        fill_postgres(postgres, row, SIZED_RECORDS)
        # `max_bytes` does not count the feed.
        size, feed_size = (int(postgres.query(f"SELECT pg_total_relation_size('{table}')")) for table in ("calls", "feed"))
        return (size + feed_size) / SIZED_RECORDS, evicted_percent(node, size, lambda: count_in_postgres(postgres))


def measure_size(seconds):
    with work_folder() as folder, Node(folder) as node:
        rows = rows_of_calls(node, seconds)
        with database(node) as connection:
            trace_bytes = until("a trace is stored", lambda: connection.execute("SELECT max(length(trace)) FROM traces").fetchone()[0])
    figures = {"bytes of a compressed SIP trace": trace_bytes}
    for kind, row in zip(("without an agent", "with an agent"), rows):
        for name, measure in ("SQLite", space_in_sqlite), ("PostgreSQL", space_in_postgres):
            record_bytes, percent = measure(row)
            figures[f"bytes of a record {kind} in {name}"] = record_bytes
            figures[f"% deleted when 10 % must go, {kind} in {name}"] = percent
    return figures
