import {KeyRound} from "lucide-preact";
import {useState} from "preact/hooks";
import {Alert, Badge, Card, Field} from "../../shared/components";
import {signToken} from "../../shared/token";
import type {ApiError} from "../../shared/twirp";
import {request} from "../api/client";
import type {Room} from "../api/messages";
import {currentToken} from "../api/provider";
import {useQuery} from "../api/query";
import {claims, describeRefusal, holder, may} from "../api/session";
import {link, route} from "../shell/location";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded} from "../ui/feedback";
import {Age, capitalized, count} from "../ui/format";
import {Page, Table, type Column} from "../ui/layout";
import {loadParticipants, loadPhonesAndAgents, type Attendee} from "./participants";
import {Streams} from "./Streams";

const COLUMNS: Column<Attendee>[] = [
  {
    title: "Participant",
    cell: ({identity, name, callId}) => (
      <>
        {callId && may.value.read ? (
          <a class="fw-medium" href={link(`calls/${callId}`)}>
            {identity}
          </a>
        ) : (
          identity
        )}
        <small>{name}</small>
      </>
    ),
  },
  {title: "Kind", cell: ({kind}) => <span class="text-nowrap">{kind}</span>},
  {
    title: "State",
    cell: ({state}) => <Badge tone={state === "active" ? "success" : "secondary"}>{capitalized(state)}</Badge>,
  },
  {title: "Connected", optional: true, cell: ({joinedAt}) => joinedAt && <Age at={joinedAt} />},
];

/** Asks for the API secret, and signs a token for one room. */
function UnlockButton({room, onToken}: {room: string; onToken(token: string): void}) {
  const key = claims.value.iss ?? "";
  const unlock = async ({secret}: Record<string, string>) => {
    const signed = signToken(key, secret, {sub: claims.value.sub, video: {roomAdmin: true, room}});
    await loadParticipants(room, signed).catch((error: ApiError) => {
      throw error.code === "invalid_token" ? new Error(describeRefusal(error)) : error;
    });
    onToken(signed);
  };
  const dialog = (close: () => void) => (
    <Confirm title="List all participants" verb="List" onConfirm={unlock} onClose={close}>
      <Field
        label={`Secret of the API key ${key}`}
        name="secret"
        autocomplete="current-password"
        secret
        required
        hint="It signs a token with the grant roomAdmin for this room. The secret is neither sent nor stored."
      />
    </Confirm>
  );
  return (
    <DialogButton icon={KeyRound} dialog={dialog}>
      List all
    </DialogButton>
  );
}

function Participants({room}: {room: Room}) {
  const {name} = room;
  const {video} = claims.value;
  const [signed, setSigned] = useState("");
  const hasGrant = holder.value.is_person || (video?.roomAdmin && video.room === name);
  // A function, because the token of a person is renewed.
  const roomToken = hasGrant ? currentToken : signed && (async () => signed);
  const load = async () => {
    if (roomToken) return loadParticipants(name, await roomToken());
    return may.value.read ? loadPhonesAndAgents(name) : [];
  };
  const query = useQuery("live", load, [hasGrant, signed]);
  const unlisted = query.data && !roomToken ? room.num_participants - query.data.length : 0;
  return (
    <>
      <Card title="Participants" aside={!roomToken && <UnlockButton room={name} onToken={setSigned} />} flush>
        <Loaded query={query}>
          {(rows) => <Table label="Participants" columns={COLUMNS} rows={rows} empty="No participant is listed." />}
        </Loaded>
        {unlisted > 0 && (
          <small class="card-footer">
            Not listed: {count(unlisted, "participant")}. Listing WebRTC clients and streams needs the grant roomAdmin
            for this room.
          </small>
        )}
      </Card>
      {roomToken && <Streams room={name} roomToken={roomToken} />}
    </>
  );
}

export function RoomPage() {
  const {name = ""} = route.value.parameters;
  const query = useQuery("live", () => request<{rooms: Room[]}>("livekit.RoomService/ListRooms", {names: [name]}), [
    name,
  ]);
  const room = query.data?.message.rooms.at(0);
  const warning = query.data?.headers.get("Tandem-Warning");
  const summary = room && (
    <span class="actions">
      {room.active_recording && <Badge tone="danger">Recording</Badge>}
      <code>{room.sid}</code>
      <span>
        Opened <Age at={Number(room.creation_time) * 1000} />
      </span>
    </span>
  );
  const actions = (
    <>
      {may.value.read && (
        <a class="btn btn-plain" href={link("calls", {room_name: name})}>
          Show calls
        </a>
      )}
      {may.value.listen && (
        <a class="btn btn-plain" href={link("recordings", {room_name: name})}>
          Show recordings
        </a>
      )}
    </>
  );
  return (
    <Page title={name || "Room"} summary={summary} actions={actions}>
      {warning && <Alert tone="warning">The answer may be incomplete: {warning}</Alert>}
      <Loaded query={query}>
        {() =>
          room ? <Participants key={name} room={room} /> : <Alert tone="secondary">This room is not open.</Alert>
        }
      </Loaded>
    </Page>
  );
}
