import {Alert, Card, Empty, Field, Segments} from "../../shared/components";
import type {Recording} from "../api/messages";
import {useQuery, useSettled} from "../api/query";
import {may} from "../api/session";
import {bindParameter, link, route} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {dayAndTime, millisecondsOf} from "../ui/format";
import {Page, Pager} from "../ui/layout";
import {Player, RecordingState, lengthAndSize, listRecordings} from "./recording";

function Row({recording}: {recording: Recording}) {
  const {egress_id, room_name, sip_call_id, started_at, error, details} = recording;
  const facts = [dayAndTime(millisecondsOf(started_at)), lengthAndSize(recording), egress_id];
  return (
    <li class="list-group-item actions justify-content-between">
      <div>
        <div class="actions">
          {sip_call_id && may.value.read ? (
            <a class="fw-medium" href={link(`calls/${sip_call_id}`)}>
              {room_name}
            </a>
          ) : (
            <span class="fw-medium">{room_name}</span>
          )}
          <RecordingState recording={recording} />
        </div>
        <small>{facts.filter(Boolean).join(" · ")}</small>
        {(error || details) && <small class={error && "text-danger-emphasis"}>{error || details}</small>}
      </div>
      <Player recording={recording} />
    </li>
  );
}

export function RecordingsPage() {
  const {page, active, room_name = "", phone_number = ""} = route.value.parameters;
  const filter = {
    room_name: useSettled(room_name.trim()),
    phone_number: useSettled(phone_number.trim()),
    active: Boolean(active),
    page_token: page && {token: page},
  };
  const query = useQuery(active ? "live" : "slow", () => listRecordings(filter), [filter]);
  const warning = query.data?.headers.get("Tandem-Warning");
  return (
    <Page
      title="Recordings"
      summary="The recordings of calls and rooms, the latest first."
      actions={<Segments label="State" options={{"": "All", yes: "Running"}} {...bindParameter("active")} />}
    >
      <div class="filters" role="search">
        <Field label="Room" placeholder="The whole name" {...bindParameter("room_name")} />
        <Field label="Number" placeholder="The whole number" {...bindParameter("phone_number")} />
      </div>
      {warning && <Alert tone="warning">Some recordings may be missing: {warning}</Alert>}
      <Card flush>
        <Loaded query={query}>
          {({message: {items}}) =>
            items.length > 0 ? (
              <ul class="list-group list-group-flush" aria-label="Recordings">
                {items.map((recording) => (
                  <Row key={recording.egress_id} recording={recording} />
                ))}
              </ul>
            ) : (
              <Empty>
                {active || room_name || phone_number
                  ? "No recording matches these filters."
                  : "No recordings yet. A rule can record its calls."}
              </Empty>
            )
          }
        </Loaded>
      </Card>
      <Pager next={query.data?.message.next_page_token?.token} />
    </Page>
  );
}
