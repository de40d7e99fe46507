// The participants of a room. ListParticipants needs `roomAdmin` for that one room, which the console's token cannot have
// for every room. Without it, the phones and agents are taken from the calls and jobs.
import {twirp} from "../../shared/twirp";
import {admin} from "../api/client";
import type {Call, Job, Participant} from "../api/messages";
import {fullPage} from "../calls/fullPage";
import {millisecondsOf} from "../ui/format";

/** The most phones that a room's page lists. */
const MAX_CALLS = 1000;
const KINDS: Record<string, string> = {
  STANDARD: "WebRTC client",
  SIP: "Phone",
  AGENT: "Agent",
  EGRESS: "Recorder",
  CONNECTOR: "Stream",
};

export interface Attendee {
  identity: string;
  name: string;
  kind: string;
  state: string;
  /** Unix milliseconds. 0 if it is unknown. */
  joinedAt: number;
  callId?: string;
}

function ofParticipant({identity, name, kind, state, joined_at, tracks, attributes}: Participant): Attendee {
  const isMuted = tracks.length > 0 && tracks.every(({muted}) => muted);
  return {
    identity,
    name,
    kind: KINDS[kind] ?? kind,
    state: isMuted ? "muted" : (attributes["sip.callStatus"] ?? state.toLowerCase()),
    joinedAt: Number(joined_at) * 1000,
    callId: kind === "SIP" ? attributes["sip.callID"] : undefined,
  };
}

const ofCall = (call: Call): Attendee => ({
  identity: call.participant_identity,
  name: call.direction === "inbound" ? call.from : call.to,
  kind: KINDS.SIP,
  state: call.held_by ? "on hold" : call.state,
  joinedAt: Date.parse(call.started_at),
  callId: call.call_id,
});

const ofJob = ({agent_name, state}: Job): Attendee => ({
  identity: state?.participant_identity ?? "",
  name: agent_name,
  kind: KINDS.AGENT,
  state: "active",
  joinedAt: millisecondsOf(state?.started_at ?? "0"),
});

/** `roomToken` has `roomAdmin` for the room. */
export async function loadParticipants(room: string, roomToken: string) {
  const {message} = await twirp<{participants: Participant[]}>(roomToken, "livekit.RoomService/ListParticipants", {
    room,
  });
  return message.participants.map(ofParticipant);
}

export async function loadPhonesAndAgents(room_name: string) {
  const [{calls}, {jobs}] = await Promise.all([
    fullPage((page) => admin("ListCalls", {which: "live", room_name, ...page}), undefined, MAX_CALLS),
    admin("ListAgents", {}),
  ]);
  const running = jobs.filter(({room, state}) => room?.name === room_name && state?.status === "JS_RUNNING");
  return [...calls.map(ofCall), ...running.map(ofJob)];
}
