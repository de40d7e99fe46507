// The page's own phone, and beside it the node's explanation of its call.
import {Phone, PhoneOff} from "lucide-preact";
import {useEffect, useLayoutEffect, useRef, useState} from "preact/hooks";
import type {CallTrace, Explanation} from "../console/api/messages";
import {pollNow, useAction, useQuery} from "../console/api/query";
import {ExplanationView} from "../console/calls/ExplanationView";
import {Ladder} from "../console/calls/Ladder";
import {Failure, Loaded} from "../console/ui/feedback";
import {Badge, Button, Card, Empty, Field, Form, type Tone} from "../shared/components";
import {Keypad} from "./Keypad";
import {request} from "./node";
import {PhoneCall, type CallState} from "./phone";

/** The number of the agent in examples/voice-agent. */
const DEFAULT_NUMBER = "100";
const TONES: Record<CallState, Tone> = {
  calling: "primary",
  ringing: "primary",
  connected: "success",
  ended: "secondary",
};

function Speaker({audio}: {audio?: MediaStream}) {
  const element = useRef<HTMLAudioElement>(null);
  useEffect(() => {
    element.current!.srcObject = audio ?? null;
  }, [audio]);
  return <audio id="speaker" ref={element} autoplay />;
}

function CallExplanation({sipCallId}: {sipCallId: string}) {
  const explain = () => request<Explanation>("tandem.admin.v1.Admin/Explain", {call_id: sipCallId});
  const readTrace = () => request<CallTrace>("tandem.admin.v1.Admin/TraceCall", {call: sipCallId});
  // Also after the call's end, because the explanation then shows whether a remedy works.
  const explanation = useQuery("always", explain, [sipCallId]);
  const trace = useQuery("always", readTrace, [sipCallId]);
  return (
    <>
      <Loaded query={explanation}>{(data) => <ExplanationView explanation={data} />}</Loaded>
      {trace.data && (
        <details>
          <summary>SIP messages</summary>
          <Ladder trace={trace.data} />
        </details>
      )}
    </>
  );
}

export function PhoneSection() {
  const [number, setNumber] = useState(DEFAULT_NUMBER);
  const dialling = useAction(PhoneCall.dial);
  const call = dialling.data;
  const state = call?.state.value;
  const sipCallId = call?.sipCallId.value;
  const isInCall = call !== undefined && state !== "ended";
  const section = useRef<HTMLDivElement>(null);
  // The keypad vanishes with the call, and the keyboard's focus would vanish with it.
  useLayoutEffect(() => section.current!.querySelector<HTMLElement>("[type=submit]")!.focus(), [isInCall]);
  useEffect(pollNow, [state]);
  // Without a BYE, the node would keep the call until its media times out.
  useEffect(() => {
    if (!isInCall) return;
    const hangUp = () => call.hangUp();
    addEventListener("pagehide", hangUp);
    return () => removeEventListener("pagehide", hangUp);
  }, [call, isInCall]);
  return (
    <div class="columns phone-section" ref={section}>
      <Card title="Phone" aside={<span role="status">{state && <Badge tone={TONES[state]}>{state}</Badge>}</span>}>
        <Form onSubmit={() => (isInCall ? call.hangUp() : dialling.run(number.trim()))}>
          <Field
            label="Number to dial"
            hint="The call enters by SIP, as any phone's does."
            value={number}
            onValue={setNumber}
            required
            maxLength={64}
          />
          <Button
            type="submit"
            look={isInCall ? "danger" : "primary"}
            icon={isInCall ? PhoneOff : Phone}
            busy={dialling.busy}
          >
            {isInCall ? "End the call" : "Call this node"}
          </Button>
        </Form>
        <Failure error={dialling.error} />
        {state === "ringing" && <small>The call rings until an agent or a person in its room has audio.</small>}
        {state === "connected" && <Keypad label="Dial pad of the phone" onKey={(key) => call!.press(key)} />}
        {state === "ended" && <small>{call!.outcome}</small>}
        <Speaker audio={call?.audio.value} />
      </Card>
      <Card title="Explanation">
        {sipCallId ? (
          <CallExplanation sipCallId={sipCallId} />
        ) : (
          <Empty>Call this node to see which trunk admits the call, and which rule picks its room.</Empty>
        )}
      </Card>
    </div>
  );
}
