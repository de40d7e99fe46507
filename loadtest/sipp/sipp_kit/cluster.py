"""The cluster's API, and the objects that a scenario creates there."""
import base64
import hmac
import http.client
import json
import re
import secrets
import threading
import time
import urllib.error
import urllib.request
from dataclasses import dataclass

from . import KitError

SIP = "livekit.SIP"
ADMIN = "tandem.admin.v1.Admin"
# Returns each caller's own audio, so calls are answered without an agent.
ROOM = "echo"
TIMEOUT_SECONDS = 40
# Long enough for the election of a leader.
REMOVAL_SECONDS = 20
PAGE_SIZE = 10_000
# Nodes report their load at about this interval.
SAMPLE_SECONDS = 1


class ApiError(KitError):
    """A request was refused, or got no answer. `summary` is the same for all failures of one kind. `field` is the rejected one."""

    def __init__(self, summary, detail, field=None):
        super().__init__(f"{summary}: {detail}")
        self.summary = summary
        self.field = field

    @classmethod
    def from_response(cls, method, status, body):
        try:
            twirp = json.loads(body)
            detail = twirp["msg"]
            meta = twirp.get("meta") or {}
        except (ValueError, KeyError, TypeError):
            # A proxy in front of the node has answered.
            detail = body
            meta = {}
        remedy = "; check --api-key and --api-secret" if status in (401, 403) else ""
        return cls(f"{method} got {status} {meta.get('reason', '')}".rstrip(), detail + remedy, meta.get("field"))


class Api:
    """A Twirp client."""

    def __init__(self, url, key, secret):
        # LIVEKIT_URL often has the scheme ws or wss.
        self._url = ("http" + url[2:] if url.startswith("ws") else url).rstrip("/")
        self._key = key
        self._secret = secret
        # The name of a project's key ends with the project's id. None for the default project.
        self.project = found[1] if (found := re.search(r"\.(p-\w+)$", key)) else None

    def call(self, service, method, body):
        """Returns the response. Raises ApiError."""
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self._token()}"}
        try:
            request = urllib.request.Request(f"{self._url}/twirp/{service}/{method}", json.dumps(body).encode(), headers)
            with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            raise ApiError.from_response(method, error.code, error.read().decode(errors="replace")) from error
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise ApiError(f"{method} got no answer", f"{self._url}: {error}; check --url") from error

    def now(self):
        """The node's clock, for the filter `since`."""
        return self.call(ADMIN, "ListCalls", {"which": "live", "limit": 1})["listed_at"]

    def variables(self):
        """The environment with which LiveKit's SDKs use this node and key."""
        return {"LIVEKIT_URL": self._url, "LIVEKIT_API_KEY": self._key, "LIVEKIT_API_SECRET": self._secret}

    def members(self):
        """The running nodes. Empty if the cluster does not tell, as for the key of a project."""
        try:
            members = self.call(ADMIN, "ClusterStatus", {}).get("members", [])
        except ApiError:
            return []
        return [member for member in members if member.get("load") and member["load"].get("state") != "away"]

    def loads(self):
        """The latest `NodeLoad` of each running node, by its id."""
        return {member["node_id"]: member["load"] for member in self.members()}

    def metrics_urls(self):
        """The pages at the nodes' HTTP addresses."""
        members = self.members()
        if not members:
            raise KitError("--size-for needs the nodes' metrics, and this key may not list the nodes: name their pages with --metrics")
        # A single node may not know the address at which it is reached.
        addresses = [member.get("http", "") for member in members] if len(members) > 1 else [self._url]
        scheme = self._url.partition("://")[0]
        return [f"{address.rstrip('/') if '://' in address else f'{scheme}://{address}'}/metrics" for address in addresses]

    def gateway_regions(self):
        return {member.get("region") for member in self.members() if "gateway" in member.get("roles", [])}

    def releases(self):
        """The releases that the nodes run: several during an upgrade."""
        return sorted({load["version"] for load in self.loads().values() if load.get("version")})

    def hang_up(self, records):
        for record in list(records):
            self.call(ADMIN, "HangUpCall", {"call_id": record["call_id"]})

    def calls(self, which, **filters):
        """Yields the records that match these fields of ListCalls. `which` is "live" or "ended"."""
        request = {"which": which, "limit": PAGE_SIZE, **filters}
        while True:
            page = self.call(ADMIN, "ListCalls", request)
            yield from page.get("calls", [])
            request["page_token"] = page.get("next_page_token")
            if not request["page_token"]:
                return

    def _token(self):
        def encode(data):
            return base64.urlsafe_b64encode(data).rstrip(b"=")

        claims = {"iss": self._key, "exp": int(time.time()) + 600, "sip": {"admin": True, "call": True},
                  "video": {"roomAdmin": True, "room": ROOM}}
        signed = encode(b'{"alg":"HS256","typ":"JWT"}') + b"." + encode(json.dumps(claims).encode())
        return (signed + b"." + encode(hmac.digest(self._secret.encode(), signed, "sha256"))).decode()


class ProcessorUse:
    """Samples the processor use of the nodes inside its `with`. 100 % is all cores of a node's machine."""

    def __init__(self, api):
        self._api = api
        self._done = threading.Event()
        self._thread = threading.Thread(target=self._sample)
        # The highest sample of each node, by its id.
        self.peak_percent = {}

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._done.set()
        self._thread.join()

    def _sample(self):
        while not self._done.wait(SAMPLE_SECONDS):
            for node, load in self._api.loads().items():
                self.peak_percent[node] = max(self.peak_percent.get(node, 0), round(load.get("cpu_permille", 0) / 10))


@dataclass(frozen=True)
class Kind:
    """How objects of one kind are listed and deleted."""

    service: str
    noun: str
    id_field: str
    delete_method: str


RULE = Kind(SIP, "SIPDispatchRule", "sip_dispatch_rule_id", "DeleteSIPDispatchRule")
INBOUND_TRUNK = Kind(SIP, "SIPInboundTrunk", "sip_trunk_id", "DeleteSIPTrunk")
OUTBOUND_TRUNK = Kind(SIP, "SIPOutboundTrunk", "sip_trunk_id", "DeleteSIPTrunk")
ACCOUNT = Kind(ADMIN, "SIPAccount", "sip_account_id", "DeleteSIPAccount")


class Objects:
    """The trunks, rule and accounts of one scenario. They share a random name, and leaving the `with` removes them."""

    def __init__(self, api, source):
        self._api = api
        self._source = source
        self._kinds = []
        self.name = f"sipp-kit-{secrets.token_hex(4)}"
        # No country has the code 999, so the trunk takes no real call.
        self.number = f"+999{secrets.randbelow(10**9):09}"
        self.password = secrets.token_hex(12)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        deadline = time.monotonic() + REMOVAL_SECONDS
        while self._kinds:
            try:
                # The newest go first, because they refer to the older ones.
                self._remove(self._kinds[-1])
                self._kinds.pop()
            except ApiError as error:
                if time.monotonic() > deadline:
                    raise KitError(f"delete the trunks, rules and accounts named {self.name} yourself: {error}") from error
                time.sleep(1)

    def create_inbound_trunk(self, **fields):
        fields["allowed_addresses"] = [self._source]
        try:
            return self._create(INBOUND_TRUNK, "trunk", numbers=[self.number], **fields)
        except ApiError as error:
            if not self._api.project or error.field != "trunk.numbers":
                raise
        # The project may list only reserved numbers. A trunk without numbers gets the calls to the project's domain.
        return self._create(INBOUND_TRUNK, "trunk", **fields)

    def create_outbound_trunk(self, port):
        address = f"{self._source}:{port}"
        return self._create(OUTBOUND_TRUNK, "trunk", numbers=[self.number], address=address, transport="SIP_TRANSPORT_UDP")

    def create_rule(self, trunk_id, pin):
        self._create(RULE, "dispatch_rule", trunk_ids=[trunk_id], rule={"dispatch_rule_direct": {"room_name": ROOM, "pin": pin}})

    def create_agent_rule(self, trunk_id):
        """Gives each call a room with the agent that has the objects' name."""
        self._create(RULE, "dispatch_rule", trunk_ids=[trunk_id], rule={"dispatch_rule_individual": {"room_prefix": f"{self.name}-"}},
                     room_config={"agents": [{"agent_name": self.name}]})

    def create_account(self, user):
        self._create(ACCOUNT, "account", user=user, password=self.password, allowed_addresses=[self._source])

    def _create(self, kind, key, **fields):
        # Noted first, because an object may be stored although its response is lost.
        if kind not in self._kinds:
            self._kinds.append(kind)
        return self._api.call(kind.service, f"Create{kind.noun}", {key: {"name": self.name, **fields}})[kind.id_field]

    def _remove(self, kind):
        request = {"search": self.name} if kind is ACCOUNT else {}
        for item in self._api.call(kind.service, f"List{kind.noun}", request).get("items", []):
            if item.get("name") != self.name:
                continue
            if kind in (INBOUND_TRUNK, OUTBOUND_TRUNK):
                # An interrupted SIPp leaves its calls behind.
                self._api.hang_up(self._api.calls("live", trunk_id=item[kind.id_field]))
            self._api.call(kind.service, kind.delete_method, {kind.id_field: item[kind.id_field]})
