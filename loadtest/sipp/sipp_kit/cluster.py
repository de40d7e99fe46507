"""The cluster's API, and the objects that a scenario creates there."""
import base64
import hmac
import http.client
import json
import secrets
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


class ApiError(KitError):
    """A request was refused, or got no answer. `summary` is the same for all failures of one kind."""

    def __init__(self, summary, detail):
        super().__init__(f"{summary}: {detail}")
        self.summary = summary


class Api:
    """A Twirp client."""

    def __init__(self, url, key, secret):
        # LIVEKIT_URL often has the scheme ws or wss.
        self._url = ("http" + url[2:] if url.startswith("ws") else url).rstrip("/")
        self._key = key
        self._secret = secret

    def call(self, service, method, body):
        """Returns the response. Raises ApiError."""
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {self._token()}"}
        try:
            request = urllib.request.Request(f"{self._url}/twirp/{service}/{method}", json.dumps(body).encode(), headers)
            with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            remedy = "; check --api-key and --api-secret" if error.code in (401, 403) else ""
            raise ApiError(f"{method} got {error.code}", f"{error.read().decode(errors='replace')}{remedy}") from error
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise ApiError(f"{method} got no answer", f"{self._url}: {error}; check --url") from error

    def calls(self, which, trunk_id):
        """Yields the records of a trunk's calls. `which` is "live" or "ended"."""
        request = {"which": which, "trunk_id": trunk_id, "limit": PAGE_SIZE}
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
        return self._create(INBOUND_TRUNK, "trunk", numbers=[self.number], allowed_addresses=[self._source], **fields)

    def create_outbound_trunk(self, port):
        address = f"{self._source}:{port}"
        return self._create(OUTBOUND_TRUNK, "trunk", numbers=[self.number], address=address, transport="SIP_TRANSPORT_UDP")

    def create_rule(self, trunk_id, pin):
        self._create(RULE, "dispatch_rule", trunk_ids=[trunk_id], rule={"dispatch_rule_direct": {"room_name": ROOM, "pin": pin}})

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
                for call in list(self._api.calls("live", item[kind.id_field])):
                    self._api.call(ADMIN, "HangUpCall", {"call_id": call["call_id"]})
            self._api.call(kind.service, kind.delete_method, {kind.id_field: item[kind.id_field]})
