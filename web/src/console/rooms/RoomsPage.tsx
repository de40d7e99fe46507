import {Alert, Badge, Card, Field} from "../../shared/components";
import {request} from "../api/client";
import type {Room} from "../api/messages";
import {useQuery} from "../api/query";
import {bindParameter} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {Age, number} from "../ui/format";
import {Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";
import {RoomLink} from "./RoomLink";

const COLUMNS: Column<Room>[] = [
  {
    title: "Room",
    cell: ({name, sid}) => (
      <>
        <RoomLink name={name} />
        <small>{sid}</small>
      </>
    ),
  },
  {title: "Participants", cell: (room) => number(room.num_participants)},
  {title: "Recording", optional: true, cell: (room) => room.active_recording && <Badge tone="danger">Recording</Badge>},
  {title: "Opened", optional: true, cell: (room) => <Age at={Number(room.creation_time) * 1000} />},
];

export function RoomsPage() {
  const query = useQuery("live", () => request<{rooms: Room[]}>("livekit.RoomService/ListRooms", {}));
  // LiveKit's list has no field for missing nodes, so the node says that in a header.
  const warning = query.data?.headers.get("Tandem-Warning");
  return (
    <Page title="Rooms" summary="Callers, people and agents meet in rooms.">
      <div class="filters" role="search">
        <Field label="Search" placeholder="Name" {...bindParameter("search")} />
      </div>
      {warning && <Alert tone="warning">Some rooms may be missing: {warning}</Alert>}
      <Card flush>
        <Loaded query={query}>
          {({message}) => (
            <SearchedTable
              label="Rooms"
              columns={COLUMNS}
              rows={message.rooms}
              keyOf={(room) => room.sid}
              empty="No room is open."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
