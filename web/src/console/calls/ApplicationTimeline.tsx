// The steps of a call's application: requests with their responses, the connections of bots, and TwiML verbs.
import {Badge, Card} from "../../shared/components";
import type {ApplicationStep, CallTrace} from "../api/messages";
import {capitalized, count, number, printable} from "../ui/format";
import {offsetIn} from "./Ladder";

const KINDS: Record<string, string> = {
  "voice-url": "TwiML request",
  "fallback-url": "Fallback URL",
  "status-callback": "Status callback",
  "routing-callback": "Routing callback",
  "audio-file": "Audio file",
  "bot-connect": "Bot handshake",
  "bot-message": "Bot message",
  "bot-close": "Bot disconnected",
  transcription: "Speech recognition",
  verb: "Verb",
};

/** A broken document is open from the start, with its mistake marked. */
function ResponseBody({step: {document, document_bytes, line}}: {step: ApplicationStep}) {
  const size = count(document_bytes, "byte");
  if (!document) return document_bytes > 0 ? <small>{size}, not shown</small> : null;
  return (
    <details open={line > 0}>
      <summary class="small py-1">Response, {size}</summary>
      <ol class="document">
        {document
          .trimEnd()
          .split("\n")
          .map((text) => printable(text.replaceAll("\t", "  ")))
          .map((text, index) => (
            <li>{index + 1 === line ? <mark>{text}</mark> : text}</li>
          ))}
      </ol>
    </details>
  );
}

function Step({step}: {step: ApplicationStep}) {
  const {kind, method, url, status, duration_ms, error, detail, line, element} = step;
  const facts = [
    status > 0 && `${kind === "bot-close" ? "Close code" : "Status"} ${status}`,
    (method || duration_ms > 0) && `${number(duration_ms)}\u00a0ms`,
    line > 0 && `Line ${line}`,
  ];
  return (
    <div>
      <div class="actions">
        {kind === "skipped" ? <Badge tone="warning">Skipped</Badge> : <strong>{KINDS[kind] ?? kind}</strong>}
        {error && <Badge tone="danger">Failed</Badge>}
        <small>{facts.filter(Boolean).join(" · ")}</small>
        {element && <code>{printable(element)}</code>}
      </div>
      {url && <code class="d-block">{printable(`${method} ${url}`)}</code>}
      <div class={error ? "text-danger-emphasis" : "text-body-secondary"}>{capitalized(printable(detail))}</div>
      <ResponseBody step={step} />
    </div>
  );
}

/** Shows nothing for a call without an application. */
export function ApplicationTimeline({trace}: {trace: CallTrace}) {
  const steps = trace.entries.flatMap(({at, application}) => (application ? [{at, application}] : []));
  if (steps.length === 0) return null;
  const hasSpeech = steps.some(({application}) => application.kind === "transcription" && !application.error);
  return (
    <Card title="Application" flush>
      <ol class="list-group list-group-flush application-timeline" aria-label="Application timeline">
        {steps.map(({at, application}) => (
          <li class="list-group-item">
            <small>{offsetIn(trace, at)}</small>
            <Step step={application} />
          </li>
        ))}
      </ol>
      {hasSpeech && (
        <small class="d-block border-top px-3 py-2">
          The caller's words are not kept. Responses and queries after them are left out, because they may repeat them.
        </small>
      )}
    </Card>
  );
}
