"""The access to `/metrics` of a node whose HTTP port is open to the internet."""
import base64
import contextlib
import http.client
import json

from internet import OUTSIDE_IP, public_ip, simulated_internet
from kit.api import ApiKey, admin_token, join_token
from kit.node import HTTP_PORT, Node
from kit.wait import DEADLINE_SECONDS, until

PROXY_IP = "10.0.0.3"


class OpenNode(Node):
    """`tandem serve --init` on the first host behind the NAT. `neighbour` and `proxy` are hosts beside it."""

    def __init__(self, internet, settings=None):
        self.host, self.neighbour, self.proxy = map(internet.add_host, (1, 2, 3))
        self.outside = internet.outside
        super().__init__(internet.folder, settings, ip=self.host.ip)

    def inside(self):
        return self.host.inside()

    def arguments(self):
        return [*super().arguments(), "--init", "--bind", self.ip]

    def scrape(self, host, headers=None):
        """Returns the status. Only a success may have metrics."""
        address = public_ip(1) if host is self.outside else self.ip
        with host.inside(), contextlib.closing(http.client.HTTPConnection(address, HTTP_PORT, timeout=DEADLINE_SECONDS)) as connection:
            connection.request("GET", "/metrics", headers=headers or {})
            response = connection.getresponse()
            assert (b"tandem_" in response.read()) == (response.status == 200)
            return response.status

    def new_key(self, *options):
        created = json.loads(self.run("key", "create", *options, "-o", "json"))
        return ApiKey(created["key"]["id"], created["secret"])


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def basic(key):
    return {"Authorization": "Basic " + base64.b64encode(f"{key.name}:{key.secret}".encode()).decode()}


def forwarded_for(ip):
    return {"X-Forwarded-For": ip}


def metrics_are_private_by_default():
    with simulated_internet() as internet, OpenNode(internet, {"http.trusted_proxies": [PROXY_IP]}) as node:
        assert node.scrape(node.neighbour) == 200
        assert node.scrape(node.outside) == 401
        assert node.scrape(node.outside, forwarded_for("10.0.0.2")) == 401

        for proxy in node.proxy, node.neighbour:
            assert node.scrape(proxy, forwarded_for("10.0.0.2")) == 200
            assert node.scrape(proxy, forwarded_for(OUTSIDE_IP)) == 401
            assert node.scrape(proxy, forwarded_for(f"10.0.0.2, {OUTSIDE_IP}")) == 401

        viewer = node.new_key("--role", "viewer")
        assert node.scrape(node.outside, bearer(admin_token(node.key))) == 200
        until("the new key reads the metrics", lambda: node.scrape(node.outside, basic(viewer)) == 200)
        assert node.scrape(node.outside, basic(ApiKey(viewer.name, "wrong"))) == 401
        assert node.scrape(node.outside, bearer(join_token("guest", "lobby"))) == 403

        node.run("project", "create", "customer")
        customer = node.new_key("--role", "admin", "--project", "customer")
        for headers in bearer(admin_token(customer)), basic(customer):
            assert node.scrape(node.outside, headers) == 403


def metrics_token_is_required_from_every_network():
    with simulated_internet() as internet, OpenNode(internet, {"metrics.token": "scrape"}) as node:
        for host in node.outside, node.neighbour:
            sent = {}, bearer("other"), bearer("scrape"), basic(node.key)
            assert [node.scrape(host, headers) for headers in sent] == [401, 401, 200, 200]


def metrics_for_a_named_network():
    with simulated_internet() as internet, OpenNode(internet, {"metrics.allowed_networks": [OUTSIDE_IP]}) as node:
        assert node.scrape(node.outside) == 200
        assert node.scrape(node.neighbour, forwarded_for("198.51.100.11")) == 401


TESTS = [metrics_are_private_by_default, metrics_token_is_required_from_every_network, metrics_for_a_named_network]
