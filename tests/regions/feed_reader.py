"""A billing program that reads the feed of ended calls while nodes fail."""
import itertools
import time

POLL_SECONDS = 0.5
TIMEOUT_SECONDS = 15
# Small pages make the reader change its node in the middle of a backlog too.
PAGE_SIZE = 5


class FeedReader:
    """Keeps one cursor, and takes it to the next node after each request that fails or is incomplete."""

    def __init__(self, nodes):
        self.nodes = itertools.cycle(nodes)
        self.node = next(self.nodes)
        self.cursor = ""
        self.durations = {}
        self.losses = []
        self.items = 0
        self.corrections = 0
        self.node_changes = 0

    def __str__(self):
        return f"{len(self.durations)} calls in {self.items} items, {self.corrections} corrected durations, {self.node_changes} changes of node"

    def follow(self, is_over):
        while not is_over():
            self.read_page()
            time.sleep(POLL_SECONDS)

    def read_page(self):
        """Returns whether the feed says that the reader now has everything."""
        page = self.node.ask("Admin/GetCallFeed", {"cursor": self.cursor, "limit": PAGE_SIZE}, timeout=TIMEOUT_SECONDS)
        if page:
            for item in page["items"]:
                self.keep(item["call"])
            self.losses += page["losses"]
            self.cursor = page["cursor"]
        if not page or page["unreachable_nodes"] or page["problems"]:
            self.node = next(self.nodes)
            self.node_changes += 1
            return False
        return not page["has_more"]

    def keep(self, call):
        seconds = call["duration_seconds"]
        self.items += 1
        self.corrections += self.durations.get(call["call_id"], seconds) != seconds
        self.durations[call["call_id"]] = seconds

    def differences(self, records):
        recorded = {record["call_id"]: record["duration_seconds"] for record in records}
        return [
            f"{call} has {self.durations.get(call)} s in the feed, and {recorded.get(call)} s in the records"
            for call in sorted(recorded | self.durations)
            if self.durations.get(call) != recorded.get(call)
        ]
