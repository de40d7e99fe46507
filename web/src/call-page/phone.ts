// A SIP phone that calls this node over WebSocket (RFC 7118). The node does not know that it belongs to its own page.
import {signal} from "@preact/signals";
import {C, UA, WebSocketInterface} from "jssip";
import type {EndEvent, RTCSession} from "jssip/lib/RTCSession";
import type {SipServer} from "../console/api/messages";
import {request, requireSecureContext} from "./node";

const CALLER = "browser";

export type CallState = "calling" | "ringing" | "connected" | "ended";

async function findWebSocket() {
  const {items} = await request<{items: SipServer[]}>("tandem.admin.v1.Admin/ListSIPServer", {});
  const transport = location.protocol === "https:" ? "WSS" : "WS";
  const servers = items.filter((server) => server.transport === transport);
  const server = servers.find(({host}) => host === location.hostname) ?? servers[0];
  if (!server) throw new Error(`This node has no SIP listener for ${transport}: add one to \`sip.listeners\`.`);
  // The host is empty if the node listens on all addresses.
  return `${transport.toLowerCase()}://${server.host || location.hostname}:${server.port}`;
}

function connect(url: string) {
  const agent = new UA({
    sockets: [new WebSocketInterface(url)],
    uri: `sip:${CALLER}@${location.hostname}`,
    register: false,
  });
  return new Promise<UA>((resolve, reject) => {
    let hasConnected = false;
    agent.on("connected", () => {
      hasConnected = true;
      resolve(agent);
    });
    agent.on("disconnected", () => {
      // During a call, JsSIP reconnects by itself.
      if (hasConnected) return;
      agent.stop();
      reject(new Error(`The browser cannot connect to ${url}: check that this port is open to it.`));
    });
    agent.start();
  });
}

function describeEnd({originator, cause}: EndEvent) {
  if (cause === C.causes.USER_DENIED_MEDIA_ACCESS) return "The page has no microphone. Allow it, and call again.";
  if (cause === C.causes.BYE || cause === C.causes.CANCELED) {
    return originator === "local" ? "You hung up." : "The other side hung up.";
  }
  return `The call failed: ${cause}.`;
}

/** One call, with a connection of its own that ends with it. */
export class PhoneCall {
  readonly state = signal<CallState>("calling");
  /** The reason why the call has ended, as the phone sees it. */
  readonly outcome = signal("");
  /** The Call-ID, once the node has answered the INVITE and so can explain it. */
  readonly sipCallId = signal("");
  /** The audio of the other side, once the call is answered. */
  readonly audio = signal<MediaStream | undefined>(undefined);
  readonly #session: RTCSession;

  /** Throws if the node's SIP listener cannot be reached, or `number` is no valid user part. */
  static async dial(number: string) {
    requireSecureContext();
    const agent = await connect(await findWebSocket());
    try {
      return new PhoneCall(agent, number);
    } catch (error) {
      agent.stop();
      throw error;
    }
  }

  private constructor(agent: UA, number: string) {
    const session = agent.call(number, {mediaConstraints: {audio: true, video: false}});
    this.#session = session;
    let sentCallId = "";
    const advance = (state: CallState) => {
      this.sipCallId.value = sentCallId;
      this.state.value = state;
    };
    const end = (event: EndEvent) => {
      this.outcome.value = describeEnd(event);
      advance("ended");
      agent.stop();
    };
    // A node that has restarted cannot reach a browser, and waits for its re-INVITE.
    agent.on(
      "connected",
      () => session.isEstablished() && session.renegotiate({rtcOfferConstraints: {iceRestart: true}}),
    );
    session.on("sending", ({request}) => (sentCallId = request.getHeader("Call-ID")));
    session.on("progress", () => advance("ringing"));
    session.on("confirmed", () => advance("connected"));
    session.on("ended", end);
    session.on("failed", end);
    session.connection.addEventListener("track", ({track}) => (this.audio.value = new MediaStream([track])));
  }

  /** Sends a key as an RTP event (RFC 4733). */
  press(key: string) {
    this.#session.sendDTMF(key, {transportType: C.DTMF_TRANSPORT.RFC2833});
  }

  hangUp() {
    this.#session.terminate();
  }
}
