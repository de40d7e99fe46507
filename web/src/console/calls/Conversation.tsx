// When the peer and its agent spoke, and how long the peer waited.
import {Card} from "../../shared/components";
import type {Call, Conversation, Utterance} from "../api/messages";
import {count, duration, number, seconds} from "../ui/format";
import {Facts} from "../ui/layout";

/** The height of one speaker's lane in the SVG's coordinates, in which x is in seconds. */
const LANE = 10;
const LANE_MARGIN = 2;

const endOf = ({offset_seconds, length_seconds}: Utterance) => offset_seconds + length_seconds;

function lanePath(utterances: Utterance[], lane: number) {
  const top = lane * LANE + LANE_MARGIN;
  const bottom = (lane + 1) * LANE - LANE_MARGIN;
  return utterances
    .map((one) => `M${one.offset_seconds} ${top}H${endOf(one)}V${bottom}H${one.offset_seconds}Z`)
    .join("");
}

function Voices({call, utterances}: {call: Call; utterances: Utterance[]}) {
  const peer = utterances.filter(({speaker}) => speaker === "peer");
  const agent = utterances.filter(({speaker}) => speaker === "agent");
  const span = Math.max(call.duration_seconds, ...utterances.map(endOf));
  return (
    <figure class="chart voices">
      <div class="y-ticks" aria-hidden>
        <small>{call.direction === "inbound" ? "Caller" : "Callee"}</small>
        <small>Agent</small>
      </div>
      <svg
        viewBox={`0 0 ${span} ${2 * LANE}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${count(peer.length, "utterance")} of the peer, and ${number(agent.length)} of the agent`}
      >
        <path class="grid" d={`M0 0H${span}M0 ${LANE}H${span}M0 ${2 * LANE}H${span}`} />
        <path class="bars blue" d={lanePath(peer, 0)} />
        <path class="bars orange" d={lanePath(agent, 1)} />
      </svg>
      <div class="x-ticks" aria-hidden>
        {[0, 0.5, 1].map((share) => (
          <small>{duration(share * span)}</small>
        ))}
      </div>
    </figure>
  );
}

function factsOf(conversation: Conversation) {
  const replies = conversation.reply_seconds;
  const mean = replies.reduce((sum, time) => sum + time, 0) / replies.length;
  return {
    Replies: replies.length > 0 ? `${number(replies.length)}, after ${seconds(mean)} on average` : "None",
    "Longest wait": seconds(conversation.longest_wait_seconds),
    Speech: `${duration(conversation.peer_talk_seconds)} by the peer, ${duration(conversation.agent_talk_seconds)} by the agent`,
    "Ignored interruptions": conversation.ignored_interruptions,
  };
}

export function ConversationCard({call}: {call: Call}) {
  const {conversation} = call;
  if (!conversation) return null;
  return (
    <Card title="Conversation">
      {conversation.utterances.length > 0 && <Voices call={call} utterances={conversation.utterances} />}
      <Facts facts={factsOf(conversation)} />
    </Card>
  );
}
