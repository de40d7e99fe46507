import {Card} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {Loaded} from "../ui/feedback";
import {Player, RecordingState, lengthAndSize, listRecordings} from "./recording";

/** Has no `recording` if it was deleted, which the record of its call does not say. */
async function loadRecording(egress_id: string) {
  try {
    return {recording: (await listRecordings({egress_id})).message.items.at(0)};
  } catch (error) {
    if (error instanceof ApiError && error.code === "not_found") return {};
    throw error;
  }
}

function CallRecording({id}: {id: string}) {
  const query = useQuery("live", () => loadRecording(id));
  return (
    <Loaded query={query}>
      {({recording}) =>
        recording ? (
          <div class="actions justify-content-between">
            <div>
              <RecordingState recording={recording} /> {lengthAndSize(recording)}
              <small>{recording.error || recording.details || id}</small>
            </div>
            <Player recording={recording} />
          </div>
        ) : (
          <span class="text-body-secondary">The recording {id} was deleted, or has expired.</span>
        )
      }
    </Loaded>
  );
}

export function CallRecordings({ids}: {ids: string[]}) {
  if (ids.length === 0) return null;
  return (
    <Card title="Recording">
      {may.value.listen ? (
        ids.map((id) => <CallRecording key={id} id={id} />)
      ) : (
        <span class="text-body-secondary">
          This call was recorded. Listening needs the grant video.roomRecord and the role application.
        </span>
      )}
    </Card>
  );
}
