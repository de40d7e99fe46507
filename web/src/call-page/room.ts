// The room of the call page.
import {signal} from "@preact/signals";
import type {ConnectionError, Participant, Room} from "livekit-client";
import {abridged} from "../console/ui/format";
import type {ApiError} from "../shared/twirp";
import {request, requireSecureContext, token} from "./node";

declare global {
  const LivekitClient: typeof import("livekit-client");
  /** Global, so that developers and tests can use the SDK from the browser's console. */
  var room: Room;
}

const {ConnectionErrorReason, ParticipantKind, RoomEvent, Track} = LivekitClient;
/** The keys in the order of their event codes (RFC 4733 §3.2). */
const KEY_CODES = "0123456789*#";
const MAX_LOG_LINES = 200;
const OWN_RULE = "Created by the call page, which deletes it again.";

type Rule = {sip_dispatch_rule_id: string; name: string; metadata: string};

/** The id of the rule that lets callers in. Empty without one. */
export const admittingRule = signal("");
/** The identities of the phones that this page has called. */
const placedCalls = new Set<string>();

/** The user first. Empty outside a room. */
export const participants = signal<Participant[]>([]);
export const logLines = signal<{id: number; text: string}[]>([]);

export const nameOf = (participant?: Participant) => participant?.name || participant?.identity || "The server";
export const isPhone = (participant: Participant) => participant.kind === ParticipantKind.SIP;

export function log(text: string) {
  const id = (logLines.value.at(-1)?.id ?? 0) + 1;
  logLines.value = [...logLines.value, {id, text}].slice(-MAX_LOG_LINES);
}

function publishParticipants() {
  const isOutside = ["disconnected", "connecting"].includes(room.state);
  participants.value = isOutside ? [] : [room.localParticipant, ...room.remoteParticipants.values()];
}

async function logDeparture(participant: Participant) {
  const call_id = participant.attributes["sip.callID"];
  if (!call_id) return log(`${nameOf(participant)} left.`);
  const record = await request<{cause: string}>("tandem.admin.v1.Admin/GetCall", {call_id}).catch(() => undefined);
  log(`${nameOf(participant)} left: ${record?.cause || "The call has ended."}`);
}

function followRoom() {
  const changes = [
    RoomEvent.ConnectionStateChanged,
    RoomEvent.ParticipantConnected,
    RoomEvent.ParticipantDisconnected,
    RoomEvent.ActiveSpeakersChanged,
    RoomEvent.TrackMuted,
    RoomEvent.TrackUnmuted,
    RoomEvent.TrackPublished,
    RoomEvent.LocalTrackPublished,
    RoomEvent.ParticipantAttributesChanged,
  ] as const;
  changes.forEach((event) => room.on(event, publishParticipants));
  room.on(RoomEvent.ParticipantConnected, (participant) => log(`${nameOf(participant)} joined.`));
  room.on(RoomEvent.ParticipantDisconnected, logDeparture);
  room.on(RoomEvent.TrackSubscribed, (track) => {
    if (track.kind === Track.Kind.Audio) document.body.append(track.attach());
  });
  room.on(RoomEvent.TrackUnsubscribed, (track) => track.detach().forEach((element) => element.remove()));
  room.on(RoomEvent.SipDTMFReceived, (key, participant) => log(`${nameOf(participant)} pressed ${key.digit}.`));
  room.on(RoomEvent.Reconnecting, () => log("The connection is interrupted."));
  room.on(RoomEvent.Reconnected, () => log("The connection is back."));
  room.on(RoomEvent.Disconnected, () => log("You left the room."));
}

/** Firefox reaches the node's HTTP port on the loopback, but not its WebRTC port. */
function addRemedy(error: ConnectionError): never {
  const isMediaError = error.reason === ConnectionErrorReason.InternalError;
  if (!isMediaError || !navigator.userAgent.includes("Firefox/")) throw error;
  throw new Error(
    `${error.message}. Firefox sends no media to the loopback. If the node's WebRTC port is there, ` +
      "start tandem dev with --webrtc-ip and this machine's network address.",
  );
}

export async function join(name: string, identity: string) {
  requireSecureContext();
  globalThis.room = new LivekitClient.Room();
  followRoom();
  const video = {roomJoin: true, room: name, canUpdateOwnMetadata: true};
  await room.connect(location.origin.replace("http", "ws"), token(identity, {video})).catch(addRemedy);
  log(`You joined the room ${name}.`);
  await room.localParticipant.setMicrophoneEnabled(true);
}

/** Creates a dispatch rule, so that inbound calls enter this room until the user leaves it. */
export async function admitCallers() {
  const name = `Room ${room.name}`;
  const {items} = await request<{items: Rule[]}>("livekit.SIP/ListSIPDispatchRule", {});
  // A tab that has crashed may have left its rule behind.
  const known = items.find((rule) => rule.name === name && rule.metadata === OWN_RULE);
  const dispatch_rule = {name, metadata: OWN_RULE, rule: {dispatchRuleDirect: {roomName: room.name}}};
  const created =
    known ?? (await request<Rule>("livekit.SIP/CreateSIPDispatchRule", {dispatch_rule}).catch(explainConflict));
  admittingRule.value = created.sip_dispatch_rule_id;
  const others = items.filter((rule) => rule !== known).map((rule) => rule.name || rule.sip_dispatch_rule_id);
  log(
    others.length === 0
      ? "Calls to this node now enter this room."
      : `Only calls that no other rule takes now enter this room. These rules keep their calls: ${abridged(others, 5)}.`,
  );
}

function explainConflict(error: ApiError): never {
  if (!/conflict/i.test(error.message)) throw error;
  throw new Error("Callers cannot enter this room, because another rule takes all calls. Change it in the console.");
}

export async function stopAdmitting() {
  const sip_dispatch_rule_id = admittingRule.value;
  if (!sip_dispatch_rule_id) return;
  admittingRule.value = "";
  await request("livekit.SIP/DeleteSIPDispatchRule", {sip_dispatch_rule_id});
  log("Calls no longer enter this room.");
}

/** Removes this page's rule and ends the calls that it has placed. All requests start at once, for a tab that closes. */
function cleanUp() {
  const placed = participants.value.filter(({identity}) => placedCalls.has(identity));
  placedCalls.clear();
  return Promise.all([stopAdmitting(), ...placed.map(remove)]);
}

export const leave = () => cleanUp().finally(() => room.disconnect());
addEventListener("pagehide", cleanUp);

export async function call(number: string, server: string, name = number) {
  log(`Calling ${name}.`);
  placedCalls.add(`phone-${number}`);
  await request(
    "livekit.SIP/CreateSIPParticipant",
    {
      trunk: {hostname: server},
      sip_number: "tandem",
      sip_call_to: number,
      room_name: room.name,
      participant_identity: `phone-${number}`,
      participant_name: name,
    },
    room.name,
  );
}

const remove = ({identity}: Participant) =>
  request("livekit.RoomService/RemoveParticipant", {room: room.name, identity}, room.name);

export const hangUp = () => Promise.all(participants.value.filter(isPhone).map(remove));

export const sendKey = (key: string) => room.localParticipant.publishDtmf(KEY_CODES.indexOf(key), key);
