// The fields of a call's record.
import {Badge, Card, type Tone} from "../../shared/components";
import type {Call, CallProtection, CallStep} from "../api/messages";
import {ObjectLink} from "../catalog/ObjectLink";
import {capitalized, dateAndTime, ifSet, printable, seconds, timeOfDay} from "../ui/format";
import {Facts} from "../ui/layout";
import {durationOf} from "./CallTable";

const ENCRYPTION: Record<string, string> = {
  "": "None",
  dtls: "DTLS-SRTP",
  sdes: "SRTP",
  "sdes-in-clear": "SRTP, keys sent without TLS",
};

const PeerText = ({text}: {text: string}) => <code>{printable(text)}</code>;

function standbysOf({standby_node_ids: nodes, has_other_region}: CallProtection) {
  if (nodes.length === 0) return <Badge tone="warning">None holds this call</Badge>;
  const names = nodes.map((node) => `Node ${node}`).join(", ");
  return has_other_region ? names : `${names} (none in another region)`;
}

function factsOf(call: Call) {
  const after = (at?: string | null) => at && `After ${seconds((Date.parse(at) - Date.parse(call.started_at)) / 1000)}`;
  return {
    Direction: capitalized(call.direction),
    Started: dateAndTime(call.started_at),
    Rang: after(call.ring_time),
    Answered: after(call.answered_at),
    Ended: call.ended_at && dateAndTime(call.ended_at) + (call.end_is_estimated ? " (estimated)" : ""),
    Duration: durationOf(call),
    "SIP status": call.final_status,
    Reason: call.reason,
    Blame: call.failure && `${call.blame} (${call.failure})`,
    "Q.850 cause": call.q850_cause,
    "Peer's reason": call.peer_reason,
    Peer: `${call.source} ${call.transport}`,
    "From URI": call.from_uri && <PeerText text={call.from_uri} />,
    "Request-URI": call.to_uri && <PeerText text={call.to_uri} />,
    "Caller's name": call.caller_name && <PeerText text={call.caller_name} />,
    "Forwarded from": call.forwarded_from && <PeerText text={call.forwarded_from} />,
    Number: call.number_is_hidden && "Hidden",
    Country: call.country,
    Region: call.region,
    Standbys: call.protection && standbysOf(call.protection),
    "Route set": call.route_set_id && <ObjectLink kind="route_set" id={call.route_set_id} />,
    "API key": call.api_key,
    Participant: call.participant_identity,
    Agent: call.agent_name,
    "First word": ifSet(call.first_word_seconds, (delay) => `${seconds(delay)} after the answer`),
    "Answered by": capitalized(call.answered_by.replaceAll("_", " ")),
    Beep: ifSet(call.beep_seconds, (delay) => `${seconds(delay)} after the answer`),
    "Held by": capitalized(call.held_by),
    Codec: call.codec,
    Encryption: call.codec && ENCRYPTION[call.media_encryption],
    "Call-ID": <PeerText text={call.sip_call_id} />,
  };
}

function toneOf(status: number): Tone {
  if (status === 0) return "secondary";
  return status < 300 ? "success" : "danger";
}

function Steps({title, steps}: {title: string; steps: CallStep[]}) {
  if (steps.length === 0) return null;
  return (
    <Card title={title} flush>
      <ol class="list-group list-group-flush">
        {steps.map(({start_time, trunk_id, target, status}) => (
          <li class="list-group-item hstack gap-2 justify-content-between">
            <div>
              <PeerText text={target} />
              {trunk_id && (
                <small>
                  <ObjectLink kind="outbound_trunk" id={trunk_id} />
                </small>
              )}
              {start_time && <small>{timeOfDay(start_time)}</small>}
            </div>
            <Badge tone={toneOf(status)}>{status || "No status"}</Badge>
          </li>
        ))}
      </ol>
    </Card>
  );
}

export function CallDetails({call}: {call: Call}) {
  const attributes = Object.entries(call.attributes).sort();
  return (
    <>
      <Card title="Details">
        <Facts facts={factsOf(call)} />
      </Card>
      <Steps title="Attempts" steps={call.attempts} />
      <Steps title="Transfers" steps={call.transfers} />
      {attributes.length > 0 && (
        <Card title="Attributes">
          <div class="stacked">
            <Facts facts={Object.fromEntries(attributes)} />
          </div>
        </Card>
      )}
    </>
  );
}
