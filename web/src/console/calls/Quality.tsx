import {Badge, Card, type Tone} from "../../shared/components";
import type {Call, Media} from "../api/messages";
import {number} from "../ui/format";
import {Bar, Facts} from "../ui/layout";

const BEST_SCORE = 4.5;

/** The limits are those of "satisfied" and "some users dissatisfied" in ITU-T G.107, Annex B, rounded. */
function rate(mos: number): {tone: Tone; word: string} {
  if (mos >= 4) return {tone: "success", word: "Good"};
  return mos >= 3.6 ? {tone: "warning", word: "Fair"} : {tone: "danger", word: "Poor"};
}

export const ScoreBadge = ({mos}: {mos: number}) => (
  <Badge tone={rate(mos).tone}>
    {mos.toFixed(1)} {rate(mos).word}
  </Badge>
);

function Measurements({media}: {media: Media}) {
  const lost = Number(media.packets_lost);
  const {tone, word} = rate(media.mos);
  const facts = {
    "Packet loss": `${((100 * lost) / (lost + Number(media.packets_received))).toFixed(1)} % (${number(lost)})`,
    Jitter: `${media.jitter_ms.toFixed(1)} ms`,
    "Concealed frames": number(media.underruns),
    "Speech level": media.level_dbov != null && `${media.level_dbov.toFixed(0)} dBov`,
    Packets: `${number(media.packets_received)} received, ${number(media.packets_sent)} sent`,
  };
  return (
    <>
      <div class="hstack gap-2">
        <strong class="figure-value text-nowrap">{media.mos.toFixed(1)}</strong>
        <small class="me-auto">of {BEST_SCORE}, estimated MOS</small>
        <Badge tone={tone}>{word}</Badge>
      </div>
      <Bar share={media.mos / BEST_SCORE} tone={tone} />
      <Facts facts={facts} />
    </>
  );
}

function whyUnmeasured(call: Call) {
  if (!call.answered_at) return "The call has not been answered.";
  if (!call.media && call.state !== "ended") return "The first measurement takes a few seconds.";
  return "No audio has arrived from the peer. Check its firewall, and the addresses in the session descriptions.";
}

export function Quality({call}: {call: Call}) {
  return (
    <Card title="Audio quality">
      {call.media?.mos ? (
        <Measurements media={call.media} />
      ) : (
        <span class="text-body-secondary">{whyUnmeasured(call)}</span>
      )}
    </Card>
  );
}
