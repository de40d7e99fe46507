// The SIP messages of a call as arrows between the peer and the node. Each arrow opens its message.
import {Empty, type Tone} from "../../shared/components";
import {textOfBase64} from "../../shared/token";
import type {CallTrace, MediaFact, SipMessage} from "../api/messages";
import {count} from "../ui/format";

/** A peer chooses the length of methods and reason phrases. */
const MAX_TITLE_LENGTH = 60;

function toneOf(status: number): Tone {
  if (status < 200) return "secondary";
  if (status < 300) return "success";
  // Redirections and digest challenges are ordinary steps of a call.
  return status < 400 || status === 401 || status === 407 ? "warning" : "danger";
}

function Arrow({message, offset, firstPeer}: {message: SipMessage; offset: string; firstPeer: string}) {
  const text = textOfBase64(message.octets);
  const status = /^SIP\/2\.0 (\d{3}.*)/.exec(text)?.[1];
  const notes = [
    status && /^CSeq\s*:\s*\d+\s+(\w{1,16})/im.exec(text)?.[1],
    /^v=0\r?$/m.test(text) && "SDP",
    message.is_retransmission && "retransmission",
    message.malformed && "malformed",
    message.peer !== firstPeer && message.peer,
  ];
  return (
    <details>
      <summary class="rung">
        <small>{offset}</small>
        <span class="lane">
          <span
            class={`arrow ${message.sent ? "sent" : "received"} text-${status ? toneOf(parseInt(status)) : "primary"}-emphasis`}
          >
            <span class="visually-hidden">{message.sent ? "Sent" : "Received"} </span>
            <bdi class="fw-semibold">{(status ?? text.split(/\s/, 1)[0]).slice(0, MAX_TITLE_LENGTH)}</bdi>{" "}
            <small class="d-inline">{notes.filter(Boolean).join(" · ")}</small>
          </span>
        </span>
      </summary>
      {message.malformed && <p class="text-danger-emphasis my-2">Malformed: {message.malformed}</p>}
      <pre>{text.trimEnd()}</pre>
    </details>
  );
}

function describe({kind, codec, local, remote, direction, is_encrypted, numbers}: MediaFact) {
  const texts: Record<string, string> = {
    agreed: `${is_encrypted ? "SRTP" : "RTP"} ${codec}, ${direction}: ${remote} ↔ ${local}`,
    withheld: `No audio is sent to ${remote}`,
    latched: `Audio arrives from ${remote}`,
    foreign: `Packets from ${remote} are dropped`,
    key: "The peer sent a DTMF digit",
    closed: `Audio ended: ${numbers?.packets_received} packets received, ${numbers?.packets_sent} sent`,
    "after-end": `${remote} still sends audio`,
  };
  return texts[kind] ?? kind;
}

/** The time since the first entry of the trace. */
export const offsetIn = ({entries}: CallTrace, at: string) =>
  `${((Date.parse(at) - Date.parse(entries[0].at)) / 1000).toFixed(3)} s`;

export function Ladder({trace}: {trace: CallTrace}) {
  const {node_id, left_out} = trace;
  const entries = trace.entries.filter((entry) => !entry.application);
  const first = entries.find((entry) => entry.message)?.message;
  if (!first)
    return (
      <Empty>
        The messages of this call were not captured, or have expired. They are kept for a shorter time than its record.
      </Empty>
    );
  return (
    <div class="ladder">
      <div class="rung mb-2">
        <span />
        <div class="hstack gap-2 justify-content-between">
          <div>
            <strong>Peer</strong>
            <small>{first.peer}</small>
          </div>
          <div class="text-end">
            <strong>Node {node_id}</strong>
            <small>{first.local}</small>
          </div>
        </div>
      </div>
      <ol class="list-unstyled m-0" aria-label="Message ladder">
        {entries.map(({at, message, media}) => (
          <li>
            {message && <Arrow message={message} offset={offsetIn(trace, at)} firstPeer={first.peer} />}
            {media && (
              <div class="rung">
                <small>{offsetIn(trace, at)}</small>
                <span class="lane">
                  <small class="media-fact">{describe(media)}</small>
                </span>
              </div>
            )}
          </li>
        ))}
      </ol>
      {left_out > 0 && <small class="mt-2">Not recorded: {count(left_out, "entry", "entries")}.</small>}
    </div>
  );
}
