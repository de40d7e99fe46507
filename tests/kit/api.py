"""Tokens, and requests to a node's HTTP port."""
import base64
import contextlib
import hmac
import http.client
import itertools
import json
import re
import time
from dataclasses import dataclass

from .wait import DEADLINE_SECONDS, until

TOKEN_SECONDS = 3600
ADMINISTRATOR = dict.fromkeys(["agent", "roomAdmin", "roomCreate", "roomList", "roomRecord"], True)

_serials = itertools.count()


@dataclass(frozen=True)
class ApiKey:
    name: str
    secret: str

    def variables(self, url):
        """Returns the environment with which the command line and LiveKit's SDKs use this key at a node."""
        return {"LIVEKIT_URL": url, "LIVEKIT_API_KEY": self.name, "LIVEKIT_API_SECRET": self.secret}


DEV_KEY = ApiKey("devkey", "secret")


def token(key=DEV_KEY, **claims):
    def encoded(octets):
        return base64.urlsafe_b64encode(octets).rstrip(b"=")

    claims = {"iss": key.name, "exp": int(time.time()) + TOKEN_SECONDS, **claims}
    signed = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (signed + b"." + encoded(hmac.digest(key.secret.encode(), signed, "sha256"))).decode()


def admin_token(key=DEV_KEY, **grants):
    return token(key, sip={"admin": True, "call": True}, video=ADMINISTRATOR | grants)


def join_token(identity, room, kind="standard", **grants):
    return token(sub=identity, kind=kind, video={"room": room, "roomJoin": True, **grants})


def new_trunk():
    """Returns a request for an inbound trunk whose name is its unused number."""
    number = f"+1555{next(_serials):07}"
    return {"trunk": {"name": number, "numbers": [number]}}


@dataclass
class Answer:
    """An HTTP response. It is true if its status is 200. The status is 0 if no response came."""

    status: int
    text: str
    warning: str = ""

    def __bool__(self):
        return self.status == 200

    def __getitem__(self, key):
        return self.json()[key]

    def json(self):
        return json.loads(self.text) if self.text.startswith("{") else {}


class Api:
    """The HTTP port of a node. A test that starts the node itself uses `Node`, which adds the process."""

    # The key of all requests and commands.
    key = DEV_KEY

    def __init__(self, url):
        self.url = url

    def __repr__(self):
        return self.url

    def inside(self):
        """Returns the context in which sockets and processes are created. A node in a network namespace enters it."""
        return contextlib.nullcontext()

    def request(self, method, path, body=None, timeout=20, grants=None, key=None, authorization=None, headers=None):
        """Sends a request from the node's own host, so that it also works while the host is cut off."""
        authorization = authorization or f"Bearer {admin_token(key or self.key, **(grants or {}))}"
        headers = {"Authorization": authorization, "Content-Type": "application/json", **(headers or {})}
        connection = http.client.HTTPConnection(self.url.removeprefix("http://"), timeout=timeout)
        try:
            with self.inside():
                connection.connect()
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return Answer(response.status, response.read().decode(errors="replace"), response.getheader("Tandem-Warning", ""))
        except (OSError, http.client.HTTPException) as error:
            return Answer(0, str(error))
        finally:
            connection.close()

    def get(self, path):
        return self.request("GET", path)

    def twilio(self, method, path, form=None):
        """Sends a request of Twilio's API, for a path below the account."""
        credentials = base64.b64encode(f"{self.key.name}:{self.key.secret}".encode()).decode()
        return self.request(method, f"/2010-04-01/Accounts/{self.key.name}/{path}", form, authorization=f"Basic {credentials}")

    def videosdk(self, key, method, path, body=None):
        """Sends a request of VideoSDK's API, for a path below /v2."""
        authorization = token(key, apikey=key.name, permissions=["allow_join"])
        return self.request(method, f"/v2/{path}", body and json.dumps(body), authorization=authorization)

    def ask(self, method, body, grants=None, **options):
        """Calls a Twirp method once, such as SIP/ListSIPDispatchRule or Admin/ClusterStatus, as an administrator of the body's room."""
        package = "tandem.admin.v1" if method.startswith("Admin/") else "livekit"
        grants = {"room": body.get("room_name") or body.get("room") or "", **(grants or {})}
        return self.request("POST", f"/twirp/{package}.{method}", json.dumps(body), grants=grants, **options)

    def api(self, method, body, timeout=DEADLINE_SECONDS):
        """Calls a Twirp method that must succeed at once, and returns its result."""
        answer = self.ask(method, body, timeout=timeout)
        assert answer, f"{method} at {self}: {answer.status} {answer.text}"
        return answer.json()

    def insist(self, method, make_body):
        """Calls a Twirp method until it succeeds, because a busy machine can cause an election at any time."""
        deadline = time.monotonic() + DEADLINE_SECONDS
        while not (answer := self.ask(method, make_body())):
            assert time.monotonic() < deadline, f"{method} at {self}: {answer}"
            time.sleep(0.1)
        return answer

    def metric(self, name):
        """Returns the sum of a metric's series, or None if it has none. `name` may have the labels of one series."""
        values = re.findall(rf"(?m)^{re.escape(name)}(?:{{.*}})? (\S+)$", self.get("/metrics").text)
        return sum(map(float, values)) if values else None

    def raised_checks(self, **options):
        """Returns the name and the severity of each health check that the node has raised."""
        page = self.request("GET", "/metrics", **options).text
        return set(re.findall(r'(?m)^tandem_health_check\{check="(.*)",severity="(.*)"\} [^0]', page))

    def await_ready(self):
        until(f"{self} is ready", lambda: self.get("/readyz"))

    def calls(self, which):
        return self.api("Admin/ListCalls", {"which": which, "limit": 10_000}).get("calls", [])

    def try_write(self, **options):
        """Tries once to create an inbound trunk, and returns the answer."""
        return self.ask("SIP/CreateSIPInboundTrunk", new_trunk(), **options)

    def write(self):
        """Creates an inbound trunk, and returns its id."""
        # Each attempt has a new number, because a failed attempt may have been recorded.
        return self.insist("SIP/CreateSIPInboundTrunk", new_trunk)["sip_trunk_id"]

    def add_route(self, attributes=None):
        """Creates an inbound trunk with a dispatch rule that sets these attributes, and returns the trunk."""
        trunk = self.insist("SIP/CreateSIPInboundTrunk", new_trunk)
        rule = {"trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_individual": {"room_prefix": "call-"}}}
        self.apply([{"dispatch_rule": {"name": trunk["name"], "attributes": attributes or {}, **rule}}])
        return trunk

    def route_by_callee(self):
        """Lets every call from the loopback enter the room that is named like its called number."""
        self.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": "phones", "allowed_addresses": ["127.0.0.0/8"]}})
        self.api("SIP/CreateSIPDispatchRule", {"rule": {"dispatchRuleCallee": {}}})

    def add_rules(self, count, per_change, make_metadata=str):
        """Creates dispatch rules in changes of `per_change` rules each."""
        def rule(index):
            return {
                "name": f"r{index}",
                "numbers": [f"+1444{index:07}"],
                "rule": {"dispatch_rule_direct": {"room_name": "desk"}},
                "metadata": make_metadata(),
            }

        for first in range(0, count, per_change):
            indexes = range(first, min(first + per_change, count))
            self.apply([{"dispatch_rule": rule(index)} for index in indexes])

    def apply(self, objects):
        self.insist("Admin/Apply", lambda: {"draft": {"objects": objects}})

    def trunks(self):
        """Returns the inbound trunks that this node has, by id."""
        trunks = self.insist("SIP/ListSIPInboundTrunk", dict).json().get("items", [])
        return {trunk["sip_trunk_id"]: trunk for trunk in trunks}

    def status(self):
        return self.insist("Admin/ClusterStatus", dict).json()

    def members(self):
        """Returns the members in this node's status, by id."""
        return {int(member["node_id"]): member for member in self.status().get("members", [])}

    def voters(self):
        """Returns the ids of the voters in this node's status."""
        return {number for number, member in self.members().items() if member.get("is_voter")}

    def revision(self):
        return int(self.status().get("revision", 0))

    def term(self):
        return int(self.status().get("term", 0))
