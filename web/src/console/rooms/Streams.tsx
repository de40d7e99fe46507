// The media streams of a room. Those that only listen are no participants, so the list of participants lacks them.
import {Card} from "../../shared/components";
import {twirp} from "../../shared/twirp";
import type {MediaStream} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {link} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {Table, type Column} from "../ui/layout";

const ROLES: Record<string, string> = {
  "": "Talks",
  inbound: "Listens to the phone",
  outbound: "Listens to the others",
  both: "Listens to both sides",
};

const COLUMNS: Column<MediaStream>[] = [
  {
    title: "Stream",
    cell: ({url, name}) => (
      <>
        {url}
        <small>{name}</small>
      </>
    ),
  },
  {title: "Role", cell: ({listen}) => ROLES[listen] ?? listen},
  {
    title: "Format",
    optional: true,
    cell: ({format, sample_rate}) => (format === "pcm" ? `PCM at ${sample_rate / 1000} kHz` : "Twilio"),
  },
  {
    title: "Call",
    optional: true,
    cell: ({call_id}) => (call_id && may.value.read ? <a href={link(`calls/${call_id}`)}>{call_id}</a> : call_id),
  },
];

/** `roomToken` returns a token with `roomAdmin` for the room. Shows nothing for a room without streams. */
export function Streams({room, roomToken}: {room: string; roomToken(): Promise<string>}) {
  const load = async () =>
    twirp<{streams: MediaStream[]}>(await roomToken(), "tandem.admin.v1.Admin/ListStreams", {room});
  const query = useQuery("live", load, [room]);
  if (!query.error && !query.data?.message.streams.length) return null;
  return (
    <Card title="Media streams" flush>
      <Loaded query={query}>
        {({message}) => <Table label="Media streams" columns={COLUMNS} rows={message.streams} empty="" />}
      </Loaded>
    </Card>
  );
}
