import {Send} from "lucide-preact";
import {Badge, Card, Field, Segments, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {WebhookEvent} from "../api/messages";
import {pollNow, useQuery} from "../api/query";
import {may} from "../api/session";
import {bindParameter, link, route} from "../shell/location";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded, Missing, toast} from "../ui/feedback";
import {Age, capitalized, count, dateAndTime, number} from "../ui/format";
import {Facts, Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";

/** The API has no pages, and the browser searches these events. */
const MAX_EVENTS = 500;
const STATES = {"": "All", pending: "Pending", failed: "Failed", delivered: "Delivered"};
const TONES: Record<string, Tone> = {pending: "warning", failed: "danger", delivered: "success"};

async function resend(filter: object) {
  const {queued, unreachable_nodes} = await admin("ResendWebhookEvents", {filter});
  const missing = unreachable_nodes > 0 ? ` ${count(unreachable_nodes, "node")} did not answer.` : "";
  toast(`Queued ${count(queued, "event")} again.${missing}`);
  pollNow();
}

function EventDialog({event, onClose}: {event: WebhookEvent; onClose(): void}) {
  const filter = {id: event.id, receiver: event.receiver};
  const query = useQuery("revision", () => admin("ListWebhookEvents", {filter}));
  return (
    <Confirm
      title={event.event}
      verb="Send again"
      disabled={event.state === "pending"}
      onConfirm={() => resend(filter)}
      onClose={onClose}
    >
      <Facts
        facts={{
          Id: event.id,
          Created: dateAndTime(event.created_at),
          Receiver: event.receiver,
          Attempts: event.attempts,
          "Last error": event.error,
        }}
      />
      <Loaded query={query}>
        {({events}) => <pre class="body">{events.at(0)?.body ?? "The event has expired."}</pre>}
      </Loaded>
    </Confirm>
  );
}

const COLUMNS: Column<WebhookEvent>[] = [
  {
    title: "Event",
    cell: ({event, created_at, room_name, call_id, error}) => (
      <>
        {call_id ? (
          <a class="fw-medium" href={link(`calls/${call_id}`)}>
            {event}
          </a>
        ) : (
          <span class="fw-medium">{event}</span>
        )}
        <small>
          <Age at={created_at} />
          <span class="optional">{room_name && ` · ${room_name}`}</span>
        </small>
        <small class="narrow-only">{error}</small>
      </>
    ),
  },
  {
    title: "Delivery",
    cell: ({state, error}) => (
      <>
        <Badge tone={TONES[state]}>{capitalized(state)}</Badge>
        <small class="optional">{error}</small>
      </>
    ),
  },
  {title: "Receiver", optional: true, cell: ({receiver}) => receiver},
  {title: "Attempts", optional: true, numeric: true, cell: ({attempts}) => number(attempts)},
];

/** The body may have dialled keys, so the node shows it only with the grant sip.admin. */
const DETAILS: Column<WebhookEvent> = {
  title: "Body",
  numeric: true,
  cell: (event) => <DialogButton dialog={(close) => <EventDialog event={event} onClose={close} />}>Show</DialogButton>,
};

function ResendFailed() {
  const dialog = (close: () => void) => (
    <Confirm
      title="Send all failed events again?"
      verb="Send again"
      onConfirm={() => resend({state: "failed"})}
      onClose={close}
    >
      The receivers get them with their ids and in their order.
    </Confirm>
  );
  return (
    <DialogButton icon={Send} dialog={dialog}>
      Resend failed events
    </DialogButton>
  );
}

export function WebhooksPage() {
  const {state} = route.value.parameters;
  const query = useQuery("live", () => admin("ListWebhookEvents", {filter: {state}, limit: MAX_EVENTS}), [state]);
  return (
    <Page
      title="Webhooks"
      summary={`The latest ${MAX_EVENTS} deliveries of events to your receivers.`}
      actions={
        <>
          <Segments label="State" options={STATES} {...bindParameter("state")} />
          {may.value.write && <ResendFailed />}
        </>
      }
    >
      <div class="filters" role="search">
        <Field label="Search" placeholder="Event, room, call or receiver" {...bindParameter("search")} />
      </div>
      <Missing subject="events" gaps={query.data} />
      <Card flush>
        <Loaded query={query}>
          {({events}) => (
            <SearchedTable
              label="Deliveries"
              columns={may.value.write ? [...COLUMNS, DETAILS] : COLUMNS}
              rows={events}
              keyOf={({id, receiver, node_id}) => `${id} ${receiver} ${node_id}`}
              empty={
                state
                  ? `No event is ${state}.`
                  : "No events yet. The section [webhooks] of the configuration names the receivers."
              }
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
