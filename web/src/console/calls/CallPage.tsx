import {Download, FlaskConical, PhoneOff} from "lucide-preact";
import {useEffect} from "preact/hooks";
import {Alert, Button, Card} from "../../shared/components";
import {admin, now} from "../api/client";
import type {Call, CallTrace, Explanation} from "../api/messages";
import {pollNow, useQuery} from "../api/query";
import {inProject, isOtherProject, may} from "../api/session";
import {afterPrefix} from "../catalog/destination";
import {Hops} from "../paths/Hops";
import {CallRecordings} from "../recordings/CallRecordings";
import {link} from "../shell/location";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded, toast} from "../ui/feedback";
import {saveFile} from "../ui/files";
import {dateAndTime} from "../ui/format";
import {Page} from "../ui/layout";
import {ApplicationTimeline} from "./ApplicationTimeline";
import {CallDetails} from "./CallDetails";
import {CallState, partiesOf} from "./CallTable";
import {ConversationCard} from "./Conversation";
import {Candidates, Decision} from "./ExplanationView";
import {Ladder} from "./Ladder";
import {MoveButton} from "./MoveButton";
import {pcapOf} from "./pcap";
import {Quality, QualityOverTime, isPoor} from "./Quality";

/** A call that ended this long ago hardly changes any more. */
const SETTLED_MS = 60_000;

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
            at: call.started_at,
            keys: call.path.map(({exit}) => afterPrefix(exit, "key-")).join(""),
          })}
        >
          <FlaskConical size={16} />
          Repeat as dry run
        </a>
      )}
      <MoveButton call={call} />
      {call.state !== "ended" && may.value.hangUp && (
        <DialogButton look="danger" icon={PhoneOff} dialog={dialog}>
          Hang up
        </DialogButton>
      )}
    </>
  );
}

function PcapButton({call, trace}: {call: Call; trace?: CallTrace}) {
  if (!trace?.entries.some((entry) => entry.message)) return null;
  const save = () => saveFile(`${call.call_id}.pcap`, "application/vnd.tcpdump.pcap", [pcapOf(trace)]);
  return (
    <div class="actions">
      <small>Select a message to read it</small>
      <Button icon={Download} onClick={save}>
        Download pcap
      </Button>
    </div>
  );
}

/** Why a call that has not failed is still no plain success. */
function flawOf(call: Call, {notices}: Explanation, trace?: CallTrace) {
  if (notices.some(({reason}) => reason === "twiml-verb-skipped")) return "skipped TwiML";
  const hasError = trace?.entries.some(({application: step}) => step?.error && step.error !== "abandoned");
  if (hasError || call.application_failures.length > 0) return "errors of the application";
  return isPoor(call) ? "poor audio" : undefined;
}

function Panels({call}: {call: Call}) {
  const refresh = now() - Date.parse(call.ended_at) > SETTLED_MS ? "slow" : "live";
  const trace = useQuery(refresh, () => admin("TraceCall", {call: call.call_id}));
  const explanation = useQuery(refresh, () => admin("Explain", {call_id: call.call_id}));
  return (
    <div class="columns">
      <div class="vstack gap-3">
        <Card title="Explanation">
          <Loaded query={explanation}>
            {(data) => <Decision explanation={data} called={call.to} flaw={flawOf(call, data, trace.data)} />}
          </Loaded>
        </Card>
        {call.path.length > 0 && (
          <Card title="Path">
            <Hops path={call.path} />
          </Card>
        )}
        <ConversationCard call={call} />
        <CallRecordings ids={call.recording_ids} />
        <QualityOverTime samples={call.quality} />
        <div class="traces">
          {trace.data && <ApplicationTimeline trace={trace.data} />}
          <Card title="Messages" aside={<PcapButton call={call} trace={trace.data} />}>
            <Loaded query={trace}>{(data) => <Ladder trace={data} />}</Loaded>
          </Card>
        </div>
        {explanation.data && explanation.data.considered.length > 0 && (
          <Card title="Trunks and rules">
            <Candidates explanation={explanation.data} />
          </Card>
        )}
      </div>
      <div class="vstack gap-3">
        <Quality call={call} />
        <CallDetails call={call} />
      </div>
    </div>
  );
}

export function CallPage({id}: {id: string}) {
  const query = useQuery("live", () => admin("GetCall", {call_id: id}));
  const project = query.data?.project;
  // An operator finds any call by its id, but the call's rules, room and recordings exist only in its project.
  const call = isOtherProject(project) ? undefined : query.data;
  useEffect(() => {
    if (isOtherProject(project)) location.replace(inProject(project, location.hash));
  }, [project]);
  return (
    <Page
      title={call ? partiesOf(call) : "Call"}
      summary={
        <span class="actions">
          {call && <CallState call={call} />}
          {call && dateAndTime(call.started_at)}
          <code>{id}</code>
        </span>
      }
      actions={call && <Actions call={call} />}
    >
      {call?.end_is_estimated && (
        <Alert tone="warning" title="The end of this call is estimated">
          Its node was lost, so nobody saw the end. The real duration may differ.
        </Alert>
      )}
      <Loaded query={{...query, data: call}}>{(call) => <Panels call={call} />}</Loaded>
    </Page>
  );
}
