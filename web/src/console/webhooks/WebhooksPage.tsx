import {Send} from "lucide-preact";
import {Badge, Card, Field, Segments, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {WebhookEvent} from "../api/messages";
import {pollNow, useQuery, useSettled} from "../api/query";
import {may} from "../api/session";
import {bindParameter, link, route} from "../shell/location";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded, Missing, toast} from "../ui/feedback";
import {Age, capitalized, count, dateAndTime, number} from "../ui/format";
import {Facts, Page, Pager, Table, type Column} from "../ui/layout";
import {FailingReceivers} from "./FailingReceivers";

const PAGE_SIZE = 50;
const STATES = {"": "All", pending: "Pending", failed: "Failed", delivered: "Delivered"};
const TONES: Record<string, Tone> = {pending: "warning", failed: "danger", delivered: "success"};

async function resend(filter: object) {
  const {queued, unreachable_nodes} = await admin("ResendWebhookEvents", {filter});
  const missing = unreachable_nodes > 0 ? ` ${count(unreachable_nodes, "node")} did not answer.` : "";
  if (queued === 0) throw new Error(`No event was queued. Pending events are sent again by themselves.${missing}`);
  toast(`Queued ${count(queued, "event")} again.${missing}`);
  pollNow();
}

/** The URLs of the catalog's receivers by id. Those of the nodes' settings have their host in their name. */
async function loadUrls() {
  const {objects} = await admin("GetObjects", {kind: "webhook", limit: 1000});
  return new Map<string, string>(objects.map(({webhook}) => [webhook.id, webhook.url]));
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

const columnsFor = (urls?: Map<string, string>): Column<WebhookEvent>[] => [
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
    cell: ({state, error, attempts}) => (
      <>
        <Badge tone={TONES[state]}>{capitalized(state)}</Badge>
        <small class="optional">{error || (state === "pending" && attempts === 0 && "Waits for its turn")}</small>
      </>
    ),
  },
  {title: "Receiver", optional: true, cell: ({receiver}) => urls && (urls.get(receiver) ?? receiver)},
  {title: "Attempts", optional: true, numeric: true, cell: ({attempts}) => number(attempts)},
];

/** The body may have dialled keys, so the node shows it only with the grant sip.admin. */
const DETAILS: Column<WebhookEvent> = {
  title: "Body",
  numeric: true,
  cell: (event) => <DialogButton dialog={(close) => <EventDialog event={event} onClose={close} />}>Show</DialogButton>,
};

function ResendFailed({disabled}: {disabled: boolean}) {
  const dialog = (close: () => void) => (
    <Confirm
      title="Send all failed events again?"
      verb="Send again"
      onConfirm={() => resend({state: "failed"})}
      onClose={close}
    >
      The receivers get them with their ids and in their order. Those of deleted receivers are left out.
    </Confirm>
  );
  return (
    <DialogButton icon={Send} disabled={disabled} dialog={dialog}>
      Resend failed events
    </DialogButton>
  );
}

export function WebhooksPage() {
  const {state, page} = route.value.parameters;
  const search = useSettled(route.value.parameters.search?.trim());
  const urls = useQuery("revision", loadUrls).data;
  // Events know their receiver only by its id.
  const [receiver] = [...(urls ?? [])].find(([, url]) => url === search) ?? [];
  const request = {filter: {state}, search: receiver ?? search, page_token: page, limit: PAGE_SIZE};
  const query = useQuery("live", () => admin("ListWebhookEvents", request), [request]);
  const failing = query.data?.failing_receivers;
  const columns = columnsFor(urls);
  return (
    <Page
      title="Webhooks"
      summary="The deliveries of events to your receivers, the latest first."
      actions={
        <>
          <Segments label="State" options={STATES} {...bindParameter("state")} />
          {may.value.write && (
            <ResendFailed disabled={!failing?.some(({url, failed_events}) => url && failed_events > 0)} />
          )}
        </>
      }
    >
      <div class="filters" role="search">
        <Field label="Search" placeholder="Event, room, call or receiver" {...bindParameter("search")} />
      </div>
      <FailingReceivers receivers={failing} />
      <Missing subject="events" gaps={query.data} />
      <Card flush>
        <Loaded query={query}>
          {({events}) => (
            <Table
              label="Deliveries"
              columns={may.value.write ? [...columns, DETAILS] : columns}
              rows={events}
              keyOf={({id, receiver, node_id}) => `${id} ${receiver} ${node_id}`}
              empty={
                search
                  ? "Nothing matches the search."
                  : state
                    ? `No event is ${state}.`
                    : "No events yet. The section [webhooks] of the configuration names the receivers."
              }
            />
          )}
        </Loaded>
      </Card>
      <Pager next={query.data?.next_page_token} />
    </Page>
  );
}
