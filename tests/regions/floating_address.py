"""A floating address in the network of network.py, which carries no VRRP."""
import contextlib
import threading

from kit.node import SIP_PORT

# The same times as in examples/keepalived.
CHECK_SECONDS = 1
CHECK_TIMEOUT_SECONDS = 5


class FloatingAddress:
    """The address of host x8 in a region. Its packets go to `holder`, or nowhere while that is None.

    Within a `with` block, it leaves a holder that is not ready or is cut off, as it would with keepalived.
    """

    def __init__(self, world, region):
        self.world = world
        self.phone_host = world.phone_hosts[region]
        self.number = self.phone_host.number - 1
        self.ip = f"10.77.0.{self.number}"
        self.sip_address = (self.ip, SIP_PORT)
        self.candidates = [node for node in world.nodes if node.region == region]
        self.holder = None
        # The faults that keep the address from following its checks.
        self.freezes = 0
        self.lock = threading.RLock()
        self.is_over = threading.Event()
        self.thread = threading.Thread(target=self.watch)

    def __enter__(self):
        self.move(self.candidates[0])
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.is_over.set()
        self.thread.join()

    def add(self, node):
        node.run_ip(f"address replace {self.ip}/32 dev eth0")

    def move(self, holder):
        """Gives the address to one node, or to none."""
        with self.lock:
            for node in self.candidates:
                if node is holder:
                    self.add(node)
                else:
                    node.run_ip(f"address flush dev eth0 to {self.ip}/32")
            self.holder = holder
            self.world.network.route(self.number, holder)

    @contextlib.contextmanager
    def frozen(self):
        """Suspends the checks. Afterwards, only the holder has the address."""
        with self.lock:
            self.freezes += 1
        yield
        with self.lock:
            self.freezes -= 1
            self.move(self.holder)

    def is_ready(self, node):
        return self.world.reaches(node, self.phone_host) and node.request("GET", "/readyz", timeout=CHECK_TIMEOUT_SECONDS)

    def watch(self):
        while not self.is_over.wait(CHECK_SECONDS):
            ready = list(filter(self.is_ready, self.candidates))
            with self.lock:
                if ready and self.holder not in ready and not self.freezes:
                    self.move(ready[0])
