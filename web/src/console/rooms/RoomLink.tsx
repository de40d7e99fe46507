import {may} from "../api/session";
import {link} from "../shell/location";

/** The name is a parameter, because it may contain any character. */
export const RoomLink = ({name}: {name: string}) =>
  may.value.listRooms ? (
    <a class="fw-medium" href={link("rooms/room", {name})}>
      {name}
    </a>
  ) : (
    name
  );
