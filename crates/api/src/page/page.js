// The page of `tandem dev`: joins a room, calls phones and sends keys. Tokens are signed here, because the development
// key is not a secret.
"use strict";

const KEY = "devkey";
const SECRET = "secret";
const TOKEN_SECONDS = 6 * 60 * 60;
const KEYS = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "*", "0", "#"];
// The codes of telephone events (RFC 4733).
const KEY_CODES = "0123456789*#";

const {ParticipantKind, Room, RoomEvent, Track} = LivekitClient;
const byId = (id) => document.getElementById(id);

let room;

function log(text) {
  const item = document.createElement("li");
  item.textContent = text;
  byId("log").append(item);
}

function base64url(octets) {
  const text = btoa(String.fromCharCode(...octets));
  return text.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Signs an access token (RFC 7519) with the given grants. */
async function token(identity, grants) {
  if (!crypto.subtle) {
    throw new Error("Browsers allow calls only over HTTPS or on localhost: open this page on the machine of the node.");
  }
  const encoder = new TextEncoder();
  const part = (value) => base64url(encoder.encode(JSON.stringify(value)));
  const expiry = Math.floor(Date.now() / 1000) + TOKEN_SECONDS;
  const claims = {iss: KEY, sub: identity, name: identity, exp: expiry, ...grants};
  const signed = `${part({alg: "HS256", typ: "JWT"})}.${part(claims)}`;
  const algorithm = {name: "HMAC", hash: "SHA-256"};
  const key = await crypto.subtle.importKey("raw", encoder.encode(SECRET), algorithm, false, ["sign"]);
  const signature = await crypto.subtle.sign("HMAC", key, encoder.encode(signed));
  return `${signed}.${base64url(new Uint8Array(signature))}`;
}

function title(participant) {
  return participant.name || participant.identity;
}

function phones() {
  return [...room.remoteParticipants.values()].filter((participant) => participant.kind === ParticipantKind.SIP);
}

function showPeople() {
  byId("hang-up").disabled = phones().length === 0;
  const all = [room.localParticipant, ...room.remoteParticipants.values()];
  byId("people").replaceChildren(...all.map((participant) => {
    const item = document.createElement("li");
    const status = participant.attributes["sip.callStatus"];
    const notes = [
      participant.isLocal && "you",
      participant.isSpeaking && "speaking",
      !participant.isMicrophoneEnabled && participant.trackPublications.size > 0 && "muted",
      status && status !== "active" && status,
    ].filter(Boolean);
    item.textContent = title(participant) + (notes.length ? ` (${notes.join(", ")})` : "");
    item.classList.toggle("speaking", participant.isSpeaking);
    return item;
  }));
}

function follow(room) {
  const shows = [
    RoomEvent.ParticipantConnected, RoomEvent.ActiveSpeakersChanged, RoomEvent.TrackMuted, RoomEvent.TrackUnmuted,
    RoomEvent.TrackPublished, RoomEvent.LocalTrackPublished, RoomEvent.ParticipantAttributesChanged,
  ];
  shows.forEach((event) => room.on(event, showPeople));
  room.on(RoomEvent.ParticipantConnected, (participant) => log(`${title(participant)} joined.`));
  room.on(RoomEvent.ParticipantDisconnected, async (participant) => {
    showPeople();
    const call = participant.attributes["sip.callID"];
    const why = call ? `: ${await endOfCall(call)}` : ".";
    log(`${title(participant)} left${why}`);
  });
  room.on(RoomEvent.TrackSubscribed, (track) => {
    if (track.kind === Track.Kind.Audio) document.body.append(track.attach());
  });
  room.on(RoomEvent.TrackUnsubscribed, (track) => track.detach().forEach((element) => element.remove()));
  room.on(RoomEvent.SipDTMFReceived, (key, participant) => log(`${title(participant)} pressed ${key.digit}.`));
  room.on(RoomEvent.Reconnecting, () => log("The connection is interrupted."));
  room.on(RoomEvent.Reconnected, () => log("The connection is back."));
  room.on(RoomEvent.Disconnected, () => {
    log("You left the room.");
    byId("room").hidden = true;
    byId("entry").hidden = false;
    byId("mute").setAttribute("aria-pressed", "false");
    byId("join").elements.room.focus();
  });
}

async function join(form) {
  const fields = new FormData(form);
  const [name, identity] = [fields.get("room"), fields.get("name")];
  const video = {roomJoin: true, room: name, canUpdateOwnMetadata: true};
  room = new Room();
  follow(room);
  await room.connect(location.origin.replace("http", "ws"), await token(identity, {video}));
  byId("room-name").textContent = name;
  byId("entry").hidden = true;
  byId("room").hidden = false;
  byId("mute").focus();
  log(`You joined the room ${name}.`);
  showPeople();
  await room.localParticipant.setMicrophoneEnabled(true);
  showPeople();
}

/** Sends a request to a service of this node. */
async function request(method, body) {
  const grants = {sip: {admin: true, call: true}, video: {roomAdmin: true, room: room.name}};
  const response = await fetch(`/twirp/${method}`, {
    method: "POST",
    headers: {
      "Content-Type": "application/json",
      Authorization: `Bearer ${await token("page", grants)}`,
    },
    body: JSON.stringify(body),
  });
  const answer = await response.json();
  if (!response.ok) throw new Error(`The request failed: ${answer.msg}`);
  return answer;
}

/** Why a call ended, from its record. */
async function endOfCall(id) {
  const record = await request("tandem.admin.v1.Admin/GetCall", {call_id: id});
  return record.cause || "The call has ended.";
}

/** Makes a dispatch rule, so that all inbound calls enter this room. */
async function admitCallers() {
  const rule = {dispatchRuleDirect: {roomName: room.name}};
  await request("livekit.SIP/CreateSIPDispatchRule", {dispatch_rule: {name: `Room ${room.name}`, rule}});
  log("Calls to this node now enter this room.");
}

async function call(number, server, name = number) {
  log(`Calling ${name}.`);
  await request("livekit.SIP/CreateSIPParticipant", {
    trunk: {hostname: server},
    sip_number: "tandem",
    sip_call_to: number,
    room_name: room.name,
    participant_identity: `phone-${number}`,
    participant_name: name,
  });
}

async function hangUp() {
  // The button is about to be disabled, and would lose the keyboard's focus.
  byId("mute").focus();
  for (const {identity} of phones()) {
    await request("livekit.RoomService/RemoveParticipant", {room: room.name, identity});
  }
}

/** Runs an action of a form or button, and shows its failure. */
function run(element, event, action) {
  element.addEventListener(event, async (fired) => {
    fired.preventDefault();
    try {
      await action(fired.target);
    } catch (error) {
      log(error.message);
    }
  });
}

run(byId("join"), "submit", join);
run(byId("call"), "submit", ({elements}) => call(elements.number.value, elements.server.value));
run(byId("test"), "click", (button) => call("test", button.dataset.server, "Test phone"));
run(byId("hang-up"), "click", hangUp);
run(byId("admit"), "click", admitCallers);
run(byId("leave"), "click", () => room.disconnect());
run(byId("mute"), "click", async (button) => {
  const isMuted = room.localParticipant.isMicrophoneEnabled;
  await room.localParticipant.setMicrophoneEnabled(!isMuted);
  button.setAttribute("aria-pressed", String(isMuted));
  showPeople();
});
byId("keys").append(...KEYS.map((key) => {
  const button = document.createElement("button");
  button.textContent = key;
  run(button, "click", () => room.localParticipant.publishDtmf(KEY_CODES.indexOf(key), key));
  return button;
}));
