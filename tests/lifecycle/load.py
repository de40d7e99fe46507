"""Writes and short calls that go on at every node, and are never repeated after a failure."""
import threading

from carrier import call
from kit.api import new_trunk
from kit.wait import until

# Between two requests of one thread, so that the load leaves processor time for the audio.
PAUSE_SECONDS = 0.2


class Load:
    """A `with` block. `key` signs the writes, and may be changed at any time."""

    def __init__(self, world, key):
        self.key = key
        self.number = world.voters[0].add_route()["name"]
        world.await_same_revision()
        self.trunk_ids = []
        self.answered = []
        self.failures = []
        self.is_over = threading.Event()
        self.threads = [
            threading.Thread(target=self.repeat, args=(request, node)) for node in world.voters for request in (self.write, self.call)
        ]
        # Each thread counts its finished requests.
        self.counts = dict.fromkeys(self.threads, 0)

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.is_over.set()
        for thread in self.threads:
            thread.join()

    def repeat(self, request, node):
        while not self.is_over.wait(PAUSE_SECONDS):
            try:
                request(node)
            except Exception as error:
                self.failures.append(f"{request.__name__} at {node}: {error!r}")
            self.counts[threading.current_thread()] += 1

    def write(self, node):
        """Creates a trunk with a password, which the vault seals."""
        body = new_trunk()
        body["trunk"] |= {"auth_username": "carrier", "auth_password": password_of(body["trunk"])}
        answer = node.ask("SIP/CreateSIPInboundTrunk", body, key=self.key)
        assert answer, answer
        self.trunk_ids.append(answer["sip_trunk_id"])

    def call(self, node):
        status = call(node, self.number)
        assert status == 200, status
        self.answered.append(node)

    def go_on(self):
        """Waits until each thread has begun and finished a further request."""
        goals = {thread: count + 2 for thread, count in self.counts.items()}
        until("the load goes on", lambda: all(self.counts[thread] >= goal for thread, goal in goals.items()))


def password_of(trunk):
    return f"password-of-{trunk['name']}"
