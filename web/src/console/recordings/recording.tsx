// The parts of a recording that the list and the page of a call share.
import {Download, Play, Trash2} from "lucide-preact";
import {useEffect, useRef} from "preact/hooks";
import {Badge, Button, type Tone} from "../../shared/components";
import {NODE_URL} from "../../shared/twirp";
import {request} from "../api/client";
import type {Recording} from "../api/messages";
import {currentToken} from "../api/provider";
import {projectHeaders} from "../api/session";
import {pollNow, useAction} from "../api/query";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Failure} from "../ui/feedback";
import {duration, megabytes, millisecondsOf} from "../ui/format";

/** Enough for the WAV file of an hour over 10 Mbit/s. */
const DOWNLOAD_TIMEOUT_MS = 300_000;

const STATES: Record<string, [Tone, string]> = {
  EGRESS_STARTING: ["primary", "Starting"],
  EGRESS_ACTIVE: ["primary", "Recording"],
  EGRESS_ENDING: ["warning", "Uploading"],
  EGRESS_COMPLETE: ["success", "Complete"],
  EGRESS_FAILED: ["danger", "Failed"],
};

export const listRecordings = (filter: object) =>
  request<{items: Recording[]; next_page_token?: {token: string}}>("livekit.Egress/ListEgress", filter);

export function RecordingState({recording: {status, paused}}: {recording: Recording}) {
  const [tone, text] = STATES[status] ?? ["secondary", status];
  return paused ? <Badge tone="warning">Paused</Badge> : <Badge tone={tone}>{text}</Badge>;
}

/** Empty until the recording has ended. */
export const lengthAndSize = ({file}: Recording) =>
  file && Number(file.size) ? `${duration(millisecondsOf(file.duration) / 1000)} · ${megabytes(file.size)}` : "";

/** A node serves no ranges, so a player can only seek in a file that the page has loaded whole. */
async function loadAudio(id: string) {
  const response = await fetch(`${NODE_URL}/v1/recordings/${encodeURIComponent(id)}`, {
    headers: {Authorization: `Bearer ${await currentToken()}`, ...projectHeaders},
    signal: AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS),
  });
  if (response.ok) return response.blob();
  const error = await response.json().catch(() => ({msg: response.statusText}));
  throw new Error(`The recording cannot be loaded: ${error.msg}.`);
}

/** Starts at once, and takes the focus from the button that it replaces. */
function Audio({file, label}: {file: Blob; label: string}) {
  const element = useRef<HTMLAudioElement>(null);
  useEffect(() => {
    const url = URL.createObjectURL(file);
    element.current!.src = url;
    element.current!.focus();
    return () => URL.revokeObjectURL(url);
  }, [file]);
  return <audio ref={element} controls autoplay aria-label={label} />;
}

function DeleteButton({recording: {egress_id, room_name}}: {recording: Recording}) {
  const remove = () => request("livekit.Egress/DeleteEgress", {egress_id}).then(pollNow);
  const dialog = (close: () => void) => (
    <Confirm
      title={`Delete the recording of ${room_name}?`}
      verb="Delete"
      destructive
      onConfirm={remove}
      onClose={close}
    >
      Every copy of {egress_id} is deleted, also in a bucket. You cannot undo this.
    </Confirm>
  );
  return <DialogButton icon={Trash2} dialog={dialog} aria-label="Delete the recording" title="Delete the recording" />;
}

export function Player({recording}: {recording: Recording}) {
  const {egress_id, download_url, status} = recording;
  const loading = useAction(() => loadAudio(egress_id));
  if (!download_url) return /COMPLETE|FAILED/.test(status) ? <DeleteButton recording={recording} /> : null;
  // The link's host is `recordings.public_url`, which this browser may not reach. Every node accepts its signature.
  const href = NODE_URL + download_url.slice(download_url.lastIndexOf("/v1/recordings/"));
  return (
    <div class="player">
      {loading.data ? (
        <Audio file={loading.data} label={`Recording ${egress_id}`} />
      ) : (
        <Button icon={Play} busy={loading.busy} onClick={() => loading.run()}>
          Play
        </Button>
      )}
      <a class="btn btn-plain" href={href} download aria-label="Download the recording" title="Download the recording">
        <Download size={16} />
      </a>
      <DeleteButton recording={recording} />
      <Failure error={loading.error} />
    </div>
  );
}
