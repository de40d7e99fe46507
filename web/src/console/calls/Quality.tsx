import {Badge, Card, type Tone} from "../../shared/components";
import type {Call, Impairment, Media, QualitySample, SentQuality} from "../api/messages";
import {Chart, type Series} from "../ui/Chart";
import {NONE, duration, ifSet, number, percent, score} from "../ui/format";
import {Bar, Facts} from "../ui/layout";

export const BEST_SCORE = 4.5;
/** The limits of "satisfied" and "some users dissatisfied" in ITU-T G.107, Annex B, rounded. */
export const GOOD_SCORE = 4;
export const FAIR_SCORE = 3.6;
const RECEIVED = "From the peer";
const SENT = "To the peer";

function rate(mos: number): {tone: Tone; word: string} {
  if (mos >= GOOD_SCORE) return {tone: "success", word: "Good"};
  return mos >= FAIR_SCORE ? {tone: "warning", word: "Fair"} : {tone: "danger", word: "Poor"};
}

/** The score of the worse direction. A direction without audio has the score 0, which does not count. */
export function worseScore({media, sent_quality}: Call) {
  const scores = [media?.mos || [], sent_quality?.mos || []].flat();
  return scores.length > 0 ? Math.min(...scores) : undefined;
}

export const isPoor = (call: Call) => (worseScore(call) ?? BEST_SCORE) < FAIR_SCORE;

export const ScoreBadge = ({mos}: {mos?: number}) =>
  mos ? (
    <Badge tone={rate(mos).tone}>
      {score(mos)} {rate(mos).word}
    </Badge>
  ) : (
    NONE
  );

const milliseconds = (value: number) => `${Number(value.toFixed(1))}\u00a0ms`;
const lossOf = (lost: number, all: number) => `${percent(Math.min(1, lost / (all || 1)))} (${number(lost)})`;

function Score({direction, mos}: {direction: string; mos: number}) {
  const {tone, word} = rate(mos);
  return (
    <div>
      <strong>{direction}</strong>
      <div class="hstack gap-2">
        <strong class="stat-value text-nowrap">{score(mos)}</strong>
        <small class="me-auto">of {BEST_SCORE}, estimated MOS</small>
        <Badge tone={tone}>{word}</Badge>
      </div>
      <Bar share={mos / BEST_SCORE} tone={tone} />
    </div>
  );
}

function Received({media}: {media: Media}) {
  const lost = Number(media.packets_lost);
  const facts = {
    "Packet loss": lossOf(lost, lost + Number(media.packets_received)),
    Jitter: milliseconds(media.jitter_ms),
    "Concealed frames": number(media.underruns),
    "Speech level": ifSet(media.level_dbov, (level) => `${level.toFixed(0)} dBov`),
    Packets: `${number(media.packets_received)} received, ${number(media.packets_sent)} sent`,
  };
  return (
    <>
      <Score direction={RECEIVED} mos={media.mos} />
      <Facts facts={facts} />
    </>
  );
}

function Sent({quality, packets = "0"}: {quality: SentQuality; packets?: string}) {
  const facts = {
    "Packet loss": lossOf(Number(quality.packets_lost), Number(packets)),
    Jitter: milliseconds(quality.jitter_ms),
    "Round trip": ifSet(quality.round_trip_ms, milliseconds),
  };
  return (
    <>
      <Score direction={SENT} mos={quality.mos} />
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
  const {media, sent_quality} = call;
  return (
    <Card title="Audio quality">
      {media?.mos ? <Received media={media} /> : <span class="text-body-secondary">{whyUnmeasured(call)}</span>}
      {sent_quality?.mos ? <Sent quality={sent_quality} packets={media?.packets_sent} /> : null}
      {!sent_quality && call.answered_at && <small>The peer has sent no RTCP report on the audio that it hears.</small>}
    </Card>
  );
}

export function QualityOverTime({samples}: {samples: QualitySample[]}) {
  if (samples.length === 0) return null;
  const seriesOf = (field: keyof Impairment): Series[] => {
    const from: Series = {label: RECEIVED, color: "blue", values: samples.map(({received}) => received?.[field])};
    const to: Series = {label: SENT, color: "orange", isDashed: true, values: samples.map(({sent}) => sent?.[field])};
    // Without RTCP reports, a legend would suggest a line at zero.
    return samples.some(({sent}) => sent) ? [from, to] : [from];
  };
  const edges = [0, ...samples.map((sample) => sample.offset_seconds)];
  const axis = {
    edges,
    tick: duration,
    name: (step: number) => `${duration(edges[step])} to ${duration(edges[step + 1])}`,
  };
  return (
    <Card title="Quality over time">
      <div class="charts">
        <Chart title="Packet loss" axis={axis} series={seriesOf("loss")} format={percent} leastTop={0.04} />
        <Chart title="Jitter" axis={axis} series={seriesOf("jitter_ms")} format={milliseconds} leastTop={20} />
      </div>
    </Card>
  );
}
