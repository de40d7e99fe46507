// One timeline of changes, calls and nodes, in which a change stands beside the calls that it broke.
import type {ComponentChild} from "preact";
import {Badge, Card, Empty, Segments, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {Call, HistoryEntry} from "../api/messages";
import {useQuery} from "../api/query";
import {blameTone, hasFailed} from "../blame";
import {CallLink, failureCause} from "../calls/CallTable";
import {loadLatestCalls} from "../calls/latest";
import {authorOf} from "../history/Changes";
import {summarize} from "../history/summary";
import {bindParameter, link} from "../shell/location";
import {Loaded, Missing} from "../ui/feedback";
import {Age, Prose, timeOfDay} from "../ui/format";
import {Page} from "../ui/layout";
import {nodeEvents} from "./status";

const MAX_EVENTS = 100;
/** A revision may bring 100 objects with it. */
const MAX_REVISIONS = 25;

interface FeedEvent {
  key: string;
  /** Unix milliseconds. */
  at: number;
  tone: Tone;
  label: string;
  subject: ComponentChild;
  detail?: string;
}

function callEvents(call: Call): FeedEvent[] {
  const event = (at: string, tone: Tone, label: string, detail: string) =>
    at ? [{key: call.call_id + label, at: Date.parse(at), tone, label, detail, subject: <CallLink call={call} />}] : [];
  if (call.state === "ringing") return event(call.started_at, "primary", "Call ringing", call.source);
  return [
    ...event(call.ended_at, blameTone(call), hasFailed(call) ? "Call failed" : "Call ended", failureCause(call)),
    ...event(call.answered_at, "success", "Call answered", call.room_name && `Room ${call.room_name}`),
  ];
}

function changeEvent(entry: HistoryEntry): FeedEvent {
  return {
    key: entry.revision,
    at: Date.parse(entry.recorded_at),
    tone: "primary",
    label: `Revision ${entry.revision}`,
    subject: (
      <a class="fw-medium" href={link("history", {until: entry.revision})}>
        {summarize(entry)}
      </a>
    ),
    detail: [authorOf(entry), entry.comment].filter(Boolean).join(": "),
  };
}

async function loadFeed() {
  const [{calls, ...gaps}, {entries}] = await Promise.all([
    loadLatestCalls(MAX_EVENTS),
    admin("ListHistory", {limit: MAX_REVISIONS, former_values: true}),
  ]);
  const bySource: Record<string, FeedEvent[]> = {
    calls: calls.flatMap(callEvents),
    changes: entries.map(changeEvent),
    nodes: nodeEvents.value.map(({at, tone, text}) => ({key: at + text, at, tone, label: "Node", subject: text})),
  };
  return {bySource, gaps};
}

function Feed({events}: {events: FeedEvent[]}) {
  if (events.length === 0) return <Empty>No events yet. New ones appear here.</Empty>;
  const latest = events.toSorted((one, other) => other.at - one.at).slice(0, MAX_EVENTS);
  return (
    <ol class="list-group list-group-flush feed" aria-label="Events">
      {latest.map(({key, at, tone, label, subject, detail}) => (
        <li key={key} class="list-group-item">
          <small>
            {timeOfDay(at)} · <Age at={at} />
          </small>
          <span>
            <Badge tone={tone}>{label}</Badge>
          </span>
          <div>{subject}</div>
          <small>
            <Prose text={detail ?? ""} />
          </small>
        </li>
      ))}
    </ol>
  );
}

export function EventsPage() {
  const source = bindParameter("source");
  const query = useQuery("live", loadFeed);
  return (
    <Page
      title="Events"
      summary="Changes, calls and nodes on one timeline, the latest first."
      actions={
        <Segments
          label="Source"
          options={{"": "All", changes: "Changes", calls: "Calls", nodes: "Nodes"}}
          {...source}
        />
      }
    >
      <Missing gaps={query.data?.gaps} />
      <Card flush>
        <Loaded query={query}>
          {({bySource}) => <Feed events={bySource[source.value] ?? Object.values(bySource).flat()} />}
        </Loaded>
      </Card>
    </Page>
  );
}
