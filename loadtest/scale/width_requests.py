"""The requests of `bench width`, in their order. A round deletes what it has created."""
import re
from dataclasses import dataclass

from kit import ROOT

CALLER = "+15105550100"
NUMBER = "+14440000005"


@dataclass(frozen=True)
class Step:
    """`request` is a command, a Twirp method with its body, or a path to get. `$name` stands for a value of the benchmark,
    or for a group that the pattern `keeps` of an earlier step has found in its answer."""

    request: str
    keeps: str = ""
    reads_all: bool = False


FILES = {
    "one.yaml": 'dispatch_rules: [{name: r2, numbers: ["+14440000002"], metadata: "$round", rule: {dispatch_rule_direct: {room_name: a}}}]',
    "one.test.yaml": f'tests: [{{name: one, call: {{from: "{CALLER}", to: "{NUMBER}", source: 127.0.0.1}}, expect: {{trunk: carrier}}}}]',
}

STEPS = [
    Step("tandem trunk in create --name new --numbers +14155550100 --allowed-addresses 127.0.0.1 --json", r"(?P<inbound>ST_\w+)"),
    Step("tandem trunk in get new"),
    Step("tandem trunk in update new --numbers +14155550100,+14155550101"),
    Step("tandem trunk out create --name leaving --numbers +14155550100 --address 127.0.0.1:9 --json", r"(?P<outbound>ST_\w+)"),
    Step("tandem trunk out get leaving"),
    Step("tandem trunk out update leaving --tech-prefix 1"),
    Step("tandem trunk explain leaving --to +14155550123"),
    Step("tandem trunk health leaving"),
    Step("tandem route-set create set --target leaving --target out0"),
    Step("tandem route-set get set"),
    Step("tandem route-set update set --remove out0"),
    Step("tandem route-set list"),
    Step("tandem route-set explain set --to +14155550123"),
    Step("tandem account create ann --number 101 --outbound-trunk leaving"),
    Step("tandem account get ann"),
    Step("tandem account update ann --name Ann"),
    Step("tandem account list ann"),
    Step("tandem account presence ann"),
    Step("tandem account contacts ann"),
    Step("tandem account messages ann --new 1"),
    Step("tandem rule create --name desk --trunks new --numbers +14155550100 --menu Hello. --key 1=account:ann --key 2=rule:r3"),
    Step("tandem rule get desk"),
    Step("tandem rule update desk --hours 'Mo-Fr 09:00-17:00' --time-zone UTC --closed rule:r3"),
    Step("tandem rule close desk"),
    Step("tandem rule open desk"),
    Step("tandem number list +14155550100"),
    Step("tandem region route set DE --regions default"),
    Step("tandem region route list"),
    Step("tandem region explain --trunk leaving"),
    Step("tandem region route delete DE"),
    Step(f"tandem explain --from {CALLER} --to {NUMBER} --source 127.0.0.1"),
    Step(f"tandem explain --from {CALLER} --to {NUMBER} --source 127.0.0.1 --file one.yaml"),
    Step("tandem explain $ended"),
    Step("tandem test one.test.yaml"),
    Step("tandem apply --file one.yaml --json", r'"revision": *"?(?P<revision>\d+)'),
    Step("tandem history --limit 10"),
    Step("tandem history rule desk"),
    Step("tandem history get rule desk"),
    Step("tandem history events rule desk"),
    Step("tandem diff $revision $revision rule r2"),
    Step("tandem rollback --undo $revision"),
    Step("tandem call list --limit 10"),
    Step("tandem call list --rule r5 --limit 10"),
    Step("tandem call list --room $ended_room"),
    Step("tandem call list --call-id $sip_call_id"),
    Step(f"tandem call list --number {CALLER}"),
    Step("tandem call show $ended"),
    Step("tandem call trace $live"),
    Step("tandem call sensitive-input list $live"),
    Step("tandem call erase --number +14155550199"),
    Step("tandem room create lobby"),
    Step("tandem room get lobby"),
    Step("tandem room update lobby --metadata a"),
    Step("tandem room list"),
    Step("tandem room delete lobby"),
    Step("tandem participant list $room"),
    Step("tandem participant get --room $room $identity"),
    Step("tandem participant update --room $room --name Bob $identity"),
    Step("tandem agent list"),
    Step("tandem agent jobs"),
    Step("tandem stream list $room"),
    Step("tandem recording list"),
    Step("tandem webhook create http://127.0.0.1:9/ --events call-started"),
    Step("tandem webhook receivers"),
    Step("tandem webhook list"),
    Step("tandem webhook delete http://127.0.0.1:9/"),
    Step("tandem stats"),
    Step("tandem usage"),
    Step("tandem status"),
    Step("tandem acknowledge"),
    Step("tandem guard list"),
    Step("tandem key create --role viewer --json", r'"id": *"(?P<key>\w+)'),
    Step("tandem key update $key --allowed-trunks leaving"),
    Step("tandem key list"),
    Step("tandem key revoke $key"),
    Step("tandem project create customer$round --json", r'"id": *"(?P<project>[\w-]+)'),
    Step("tandem project get $project"),
    Step("tandem project get customer$round"),
    Step("tandem project update $project --numbers +14155550177"),
    Step("tandem project list"),
    Step("tandem project usage $project"),
    Step("tandem project suspend $project"),
    Step("tandem project resume $project"),
    Step("tandem project close --yes $project"),
    Step("tandem whoami"),
    Step("tandem cluster status"),
    Step("tandem cluster gateways"),
    Step("tandem version"),
    Step("GET /readyz"),
    Step("GET /metrics"),
    Step("Admin/GetHealth {}"),
    Step('Admin/ResolveName {"text": "r5"}'),
    Step('Admin/ListNumbers {"limit": 10}'),
    Step(f'Admin/ListNumbers {{"search": "{NUMBER}"}}'),
    Step('Admin/ListNumbers {"trunk_id": "$inbound"}'),
    Step('Admin/GetCarrierSettings {"trunk_id": "$inbound"}'),
    Step('Admin/GetObjects {"id": "$rule"}'),
    Step('Admin/ListHistory {"id": "$inbound"}'),
    Step('Admin/ListTrunkHealth {"trunk_ids": ["$outbound"]}'),
    Step(f'Admin/Explain {{"from": "{CALLER}", "to": "{NUMBER}", "source": "127.0.0.1"}}'),
    Step('Admin/Apply {"draft": {"objects": [{"dispatch_rule": {"name": "r3", "numbers": ["+14440000003"], "metadata": "$round", '
         '"rule": {"dispatch_rule_direct": {"room_name": "a"}}}}]}}'),
    Step('Admin/GetCall {"call_id": "$ended"}'),
    Step('Admin/ListCalls {"limit": 10}'),
    Step('Admin/GetCallFeed {"limit": 10}'),
    Step("Admin/GetCallStats {}"),
    Step('SIP/GetSIPInboundTrunk {"sip_trunk_id": "$inbound"}'),
    Step('SIP/ListSIPInboundTrunk {"numbers": ["+14155550100"]}'),
    Step('SIP/ListSIPOutboundTrunk {"trunk_ids": ["$outbound"]}'),
    Step('SIP/ListSIPDispatchRule {"dispatch_rule_ids": ["$rule"]}'),
    Step('SIP/CreateSIPDispatchRule {"dispatch_rule": {"numbers": ["+14155550101"], "rule": {"dispatch_rule_direct": {"room_name": "a"}}}}',
         r"(?P<created>SDR_\w+)"),
    Step('SIP/UpdateSIPDispatchRule {"sip_dispatch_rule_id": "$created", "update": {"name": "renamed"}}'),
    Step('SIP/DeleteSIPDispatchRule {"sip_dispatch_rule_id": "$created"}'),
    Step("Twilio Calls.json?PageSize=10", r'"sid": *"(?P<call_sid>CA\w+)'),
    Step("Twilio Calls/$call_sid.json"),
    Step("Twilio Calls.json?From=%2B15105550100"),
    Step("Twilio Recordings.json"),
    Step("Twilio IncomingPhoneNumbers.json?PageSize=10"),
    Step("Twilio IncomingPhoneNumbers.json?PhoneNumber=%2B14440000005", r'"sid": *"(?P<number_sid>PN\w+)'),
    Step("Twilio IncomingPhoneNumbers.json?FriendlyName=r5"),
    Step("Twilio IncomingPhoneNumbers/$number_sid.json"),
    Step("Twilio Usage/Records.json"),
    Step("VideoSDK sip/routing-rule/$rule"),
    Step("VideoSDK sip/routing-rule?perPage=10"),
    Step("VideoSDK sip/inbound-gateways/$inbound"),
    Step("VideoSDK sip/inbound-gateways?perPage=2"),
    Step("VideoSDK sip/outbound-gateways/$outbound"),
    Step("VideoSDK sip/phone-numbers?perPage=10"),
    Step("VideoSDK sip/accounts?perPage=2"),
    Step("VideoSDK sip/call/$ended"),
    Step("VideoSDK sip/call?perPage=10"),
    Step("tandem call hangup $live"),
    Step("tandem rule delete desk"),
    Step("tandem account delete ann"),
    Step("tandem route-set delete set"),
    Step("tandem trunk out delete leaving"),
    Step("tandem trunk in delete new"),
    Step("tandem trunk in list", reads_all=True),
    Step("tandem trunk out list", reads_all=True),
    Step("tandem rule list", reads_all=True),
    Step("tandem number list", reads_all=True),
    Step("SIP/ListSIPDispatchRule {}", reads_all=True),
    # No call has this status, and an index for it would make every record dearer.
    Step("Twilio Calls.json?Status=busy", reads_all=True),
    Step("tandem vault status", reads_all=True),
    Step("tandem export", reads_all=True),
    Step("tandem history export", reads_all=True),
    Step("tandem backup backup-$round-$rule", reads_all=True),
]

# The beginnings of the commands without a step.
UNMEASURED = [
    # They ask no node, or run until they are stopped.
    "dev", "serve", "config", "public-ip", "token", "login", "logout", "context", "completion", "restore", "backup verify",
    "history verify", "recording decrypt", "call watch", "history watch",
    # They change the cluster, or work through all that it has.
    "cluster", "vault", "history compact", "project require-reservations", "import", "what-if", "call feed",
    # They need a further party, audio or a waiting event.
    "doctor", "call create", "call transfer", "call hold", "call unhold", "call sensitive-input", "call move", "participant",
    "stream", "recording", "webhook show", "webhook resend", "guard wait",
]


def unmeasured() -> list[str]:
    """Returns the commands of the reference that have neither a step nor a reason to lack one."""
    usages = re.findall(r"(?m)^Usage: tandem ([a-z -]+?)(?: [\[<-].*)?$", (ROOT / "docs/reference/commands.md").read_text())
    commands = [usage for usage in usages if not any(other.startswith(f"{usage} ") for other in usages)]
    return [
        command for command in commands
        if not any(f"{step.request} ".startswith(f"tandem {command} ") for step in STEPS)
        and not any(f"{command} ".startswith(f"{beginning} ") for beginning in UNMEASURED)
    ]
