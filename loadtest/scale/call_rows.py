"""Fills the table `calls` with copies of a real call's row, because making millions of calls would take hours."""
import contextlib
import csv
import io
import random
import sqlite3
import time

from kit.wait import until

# As in crates/records/call-store/src/database/blocks.rs.
BLOCK_CALLS = 8192
PERIOD_NS = 20 * 86_400 * 10**9
ID_LETTERS = "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"
# The last characters of each column that differ between calls, and the letters that they are made of.
RANDOM_ENDS = {"call_id": (10, ID_LETTERS), "sip_call_id": (16, "0123456789abcdef"), "room": (10, ID_LETTERS), "from_number": (7, "0123456789")}
TIMES = "started_ns", "ringing_ns", "answered_ns", "ended_ns"


def database_file(node):
    return node.storage / "records/calls.db"


@contextlib.contextmanager
def database(node):
    with contextlib.closing(sqlite3.connect(database_file(node), timeout=60)) as connection:
        connection.row_factory = sqlite3.Row
        yield connection


def first_row(node, condition="1"):
    """Waits until the node has stored a call that meets a condition in SQL, and returns its columns."""
    with database(node) as connection:
        return dict(until(f"{node} stores the call", lambda: connection.execute(f"SELECT * FROM calls WHERE {condition}").fetchone()))


def encoded(value):
    """Returns a text or a time as it is in the column `record`. Times of this century are varints of nine octets."""
    if isinstance(value, str):
        return value.encode()
    return bytes(value >> shift & 0x7F | 0x80 for shift in range(0, 56, 7)) + bytes([value >> 56])


def copy_at(row, started_ns):
    """Returns the row of another call. Each new value is as long as the old one, so it can replace that within the record."""
    changes = {name: row[name][:-count] + "".join(random.choices(letters, k=count)) for name, (count, letters) in RANDOM_ENDS.items()}
    changes |= {name: row[name] - row["started_ns"] + started_ns for name in TIMES if row[name]}
    record = row["record"]
    for name, value in changes.items():
        record = record.replace(encoded(row[name]), encoded(value))
    copy = row | changes | {"record": record}
    # The caller's number was also replaced where these fields of the record contain it.
    return copy | {name: copy[name].replace(row["from_number"], copy["from_number"]) for name in ("room", "identity", "from_uri") if copy[name]}


def batches(row, count):
    """Yields lists of copies, the oldest first. The last call has started an hour ago."""
    first = time.time_ns() - PERIOD_NS - 3600 * 10**9
    starts = range(first, first + PERIOD_NS, PERIOD_NS // count)[:count]
    for index in range(0, count, BLOCK_CALLS):
        yield [copy_at(row, started_ns) for started_ns in starts[index:index + BLOCK_CALLS]]


def fill_sqlite(node, row, count):
    """Adds calls with their blocks and their rows in the feed. The statistics do not count them."""
    insert = f"INSERT INTO calls ({', '.join(row)}) VALUES ({', '.join(f':{name}' for name in row)})"
    with database(node) as connection:
        for calls in batches(row, count):
            block = connection.execute("SELECT coalesce(max(block), 0) + 1 FROM blocks").fetchone()[0]
            with connection:
                connection.execute("INSERT INTO blocks VALUES ('calls', ?, ?, ?, ?)", (block, len(calls), calls[0]["started_ns"], calls[-1]["started_ns"]))
                connection.executemany(insert, (call | {"block": block} for call in calls))
                connection.executemany("INSERT INTO feed (started_ns, call_id, project, ended_ns) VALUES (:started_ns, :call_id, :project, :ended_ns)", calls)
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")


def fill_postgres(postgres, row, count):
    def cell(value):
        return f"\\x{value.hex()}" if isinstance(value, bytes) else "NULL" if value is None else value

    names = [name for name in row if name != "block"]
    for calls in batches(row, count):
        table = io.StringIO()
        csv.writer(table, lineterminator="\n").writerows([cell(call[name]) for name in names] for call in calls)
        postgres.query(f"COPY calls ({', '.join(names)}) FROM STDIN (FORMAT csv, NULL 'NULL')", table.getvalue())
