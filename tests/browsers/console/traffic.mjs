// Trunks, rules and SIPp calls for the test of the console.
import {spawn} from "node:child_process";
import {randomUUID} from "node:crypto";
import {createSocket} from "node:dgram";
import {HTTP_URL, load, until} from "../../sdks/clients.mjs";

export const MARKUP = "<img src=x onerror=alert(1)>";
/** SIPp ends by itself after this time, in case this script is killed. */
const SIPP_SECONDS = 600;
const POLLS_PER_ATTEMPT = 50;

let nextHost = 100;

export function tokenWith({sip = {}, video = {}, ttl = "1h"}) {
  const token = new (load("livekit-server-sdk").AccessToken)(undefined, undefined, {identity: "maria", ttl});
  token.addGrant(video);
  token.addSIPGrant(sip);
  return token.toJwt();
}

/** Calls a method, again while a busy cluster has no leader. */
export async function api(method, body = {}, comment = "") {
  const service = /SIP.*(Trunk|Rule)/.test(method) ? "livekit.SIP" : "tandem.admin.v1.Admin";
  const headers = {
    "Content-Type": "application/json",
    Authorization: `Bearer ${await tokenWith({sip: {admin: true}})}`,
    "Idempotency-Key": randomUUID(),
    "Tandem-Comment": encodeURIComponent(comment),
  };
  let response;
  await until(method, async () => {
    response = await fetch(`${HTTP_URL}/twirp/${service}/${method}`, {
      method: "POST",
      headers,
      body: JSON.stringify(body),
    });
    return response.status < 500 && response.status !== 408;
  });
  if (!response.ok) throw new Error(`${method}: ${await response.text()}`);
  return response.json();
}

/** Returns the members, once all of them have the objects. */
export async function provision() {
  const trunk = async (name, numbers, network, comment) => {
    const created = await api("CreateSIPInboundTrunk", {trunk: {name, numbers, allowed_addresses: [network]}}, comment);
    return created.sip_trunk_id;
  };
  const rule = (name, id, rule) => api("CreateSIPDispatchRule", {dispatch_rule: {name, trunk_ids: [id], rule}});
  const berlin = await trunk("Berlin hotline", ["+493055501", "+493055502"], "127.0.0.0/8", "Port the hotline");
  const office = await trunk("New York office", ["+12125550100"], "203.0.113.0/24", "Open the office");
  await rule("Support", berlin, {dispatch_rule_individual: {room_prefix: "support"}});
  await rule("Board meeting", office, {dispatch_rule_direct: {room_name: "board", pin: "471108"}});
  await api("CreateSIPOutboundTrunk", {trunk: {name: "Carrier", address: "127.0.0.1:9", numbers: ["+493055501"]}});
  let {members} = await api("ClusterStatus");
  await api(
    "SetCountryRoute",
    {country: "DE", regions: [members[0].region], policy: "never_leave"},
    "Keep calls at home",
  );
  await until("replication", async () => {
    ({members} = await api("ClusterStatus"));
    return members.length === 3 && members.every(({load}) => load?.state === "ready" && load.revision === "6");
  });
  return members;
}

/** Places lasting, short and rejected calls at all nodes. */
export function startCalls(members) {
  const [first, second, third] = members.map(({http}) => http.split(":")[0]);
  return Promise.all([
    callUntil({node_id: 1, which: "active"}, () => sipp(first, "+493055501", SIPP_SECONDS)),
    callUntil({node_id: 2, which: "active"}, () => sipp(second, "+493055501", SIPP_SECONDS)),
    callUntil({node_id: 3}, () => sipp(third, "+493055502", 1)),
    callUntil({reason: "source-not-allowed"}, () => sipp(first, "+12125550100", 1)),
    callUntil({reason: "no-trunk"}, () => sendMarkup(first)),
  ]);
}

/** Places a lasting call to a number at a node, and returns its record. */
export async function startCall({http}, number) {
  const filter = {which: "active", to: number};
  await callUntil(filter, () => sipp(http.split(":")[0], number, SIPP_SECONDS, 1));
  return (await api("ListCalls", filter)).calls[0];
}

/** Places a call that a node rejects for a reason, and returns its record. */
export async function rejectedCall({http}, reason) {
  await callUntil({reason}, () => sipp(http.split(":")[0], "+493055501", 1, 1));
  return (await api("ListCalls", {reason})).calls[0];
}

/** Calls again until a record matches the filter, because a node on a busy machine may answer with 503. */
function callUntil(filter, call) {
  let polls = 0;
  return until(JSON.stringify(filter), async () => {
    if (polls++ % POLLS_PER_ATTEMPT === 0) call();
    return (await api("ListCalls", filter)).calls.length > 0;
  });
}

/** Each SIPp has an address of its own in the network of the nodes, so its ports are free. */
function sipp(node, number, seconds, calls = 2) {
  const own = node.replace(/\d+$/, nextHost++);
  const options = `-sn uac ${node}:5060 -i ${own} -mi ${own} -ci ${own} -p 5070 -mp 6100 -s ${number} -rtp_echo -m ${calls}`;
  const limits = `-d ${seconds * 1000} -timeout ${SIPP_SECONDS} -nostdin`;
  const child = spawn("sipp", `${options} ${limits}`.split(" "), {stdio: "ignore"});
  child.unref();
  process.on("exit", () => child.kill("SIGKILL"));
}

function sendMarkup(host) {
  const id = randomUUID();
  const lines = [
    `INVITE sip:+493055599@${host} SIP/2.0`,
    `Via: SIP/2.0/UDP 127.0.0.1:9;branch=z9hG4bK${id}`,
    "Max-Forwards: 70",
    `From: "${MARKUP}" <sip:+447700900123@127.0.0.1>;tag=${id}`,
    `To: <sip:+493055599@${host}>`,
    "Call-ID: <script>alert(1)</script>",
    "CSeq: 1 INVITE",
    "Contact: <sip:127.0.0.1:9>",
    "Content-Length: 0",
    "",
    "",
  ];
  const socket = createSocket("udp4");
  socket.send(lines.join("\r\n"), 5060, host, () => socket.close());
}
