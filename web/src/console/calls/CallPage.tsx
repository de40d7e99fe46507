import {FlaskConical, PhoneOff} from "lucide-preact";
import {Card} from "../../shared/components";
import {admin} from "../api/client";
import type {Call} from "../api/messages";
import {pollNow, useQuery} from "../api/query";
import {may} from "../api/session";
import {link} from "../shell/location";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded, toast} from "../ui/feedback";
import {capitalized, dateAndTime} from "../ui/format";
import {Facts, Page} from "../ui/layout";
import {CallState, durationOf, partiesOf} from "./CallTable";
import {ExplanationView} from "./ExplanationView";
import {Ladder} from "./Ladder";
import {Quality} from "./Quality";

const ENCRYPTION: Record<string, string> = {
  "": "None",
  dtls: "DTLS-SRTP",
  sdes: "SRTP",
  "sdes-in-clear": "SRTP, keys sent without TLS",
};

const withoutPort = (address: string) => address.replace(/^\[?(.*?)\]?:\d+$/, "$1");

function Actions({call}: {call: Call}) {
  const hangUp = async () => {
    await admin("HangUpCall", {call_id: call.call_id});
    toast("The call has ended.");
    pollNow();
  };
  const dialog = (close: () => void) => (
    <Confirm title="Hang up this call?" verb="Hang up" destructive onConfirm={hangUp} onClose={close}>
      {partiesOf(call)}
    </Confirm>
  );
  return (
    <>
      {call.direction === "inbound" && (
        <a
          class="btn btn-plain"
          href={link("dry-run", {
            from: call.from,
            to: call.to,
            account: call.sip_account_id,
            source: withoutPort(call.source),
          })}
        >
          <FlaskConical size={16} />
          Repeat as dry run
        </a>
      )}
      {call.state !== "ended" && may.value.write && (
        <DialogButton look="danger" icon={PhoneOff} dialog={dialog}>
          Hang up
        </DialogButton>
      )}
    </>
  );
}

function Panels({call}: {call: Call}) {
  const trace = useQuery("live", () => admin("TraceCall", {call: call.call_id}));
  const explanation = useQuery("live", () => admin("Explain", {call_id: call.call_id}));
  const facts = {
    Direction: capitalized(call.direction),
    Started: dateAndTime(call.started_at),
    Duration: durationOf(call),
    Peer: `${call.source} ${call.transport}`,
    Participant: call.participant_identity,
    "Held by": capitalized(call.held_by),
    Codec: call.codec,
    Encryption: call.codec && ENCRYPTION[call.media_encryption],
    "Peer's reason": call.peer_reason,
    "Call-ID": <code>{call.sip_call_id}</code>,
  };
  return (
    <div class="columns">
      <div class="vstack gap-3">
        <Card title="Explanation">
          <Loaded query={explanation}>{(data) => <ExplanationView explanation={data} />}</Loaded>
        </Card>
        <Card title="Messages" aside={<small>Select a message to read it</small>}>
          <Loaded query={trace}>{(data) => <Ladder trace={data} />}</Loaded>
        </Card>
      </div>
      <div class="vstack gap-3">
        <Quality call={call} />
        <Card title="Details">
          <Facts facts={facts} />
        </Card>
      </div>
    </div>
  );
}

export function CallPage({id}: {id: string}) {
  const query = useQuery("live", () => admin("GetCall", {call_id: id}));
  const call = query.data;
  return (
    <Page
      title={call ? partiesOf(call) : "Call"}
      summary={
        <span class="actions">
          {call && <CallState call={call} />}
          <code>{id}</code>
        </span>
      }
      actions={call && <Actions call={call} />}
    >
      <Loaded query={query}>{(call) => <Panels call={call} />}</Loaded>
    </Page>
  );
}
