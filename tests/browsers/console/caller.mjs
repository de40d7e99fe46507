// A caller that sends RTP, and can lose some of it. SIPp loses no packets.
import {randomUUID} from "node:crypto";
import {createSocket} from "node:dgram";
import {once} from "node:events";
import {until} from "../../sdks/clients.mjs";
import {api} from "./traffic.mjs";

const PACKET_MS = 20;
const SAMPLES_PER_PACKET = 160;

export async function bind() {
  const socket = createSocket("udp4").bind(0, "127.0.0.1").unref();
  await once(socket, "listening");
  return socket;
}

export function sessionDescription(port) {
  const lines = ["v=0", "o=- 1 1 IN IP4 127.0.0.1", "s=-", "c=IN IP4 127.0.0.1", "t=0 0", `m=audio ${port} RTP/AVP 0`];
  return `${lines.join("\r\n")}\r\n`;
}

/** Sends silence in PCMU, and leaves out `lostPercent` of every hundred packets, evenly spread. Returns the timer. */
function sendAudio(socket, answer, lostPercent) {
  const [host, port] = [/c=IN IP4 (\S+)/, /m=audio (\d+)/].map((pattern) => pattern.exec(answer)[1]);
  const began = performance.now();
  let sequence = 0;
  const sendDue = () => {
    for (; sequence * PACKET_MS <= performance.now() - began; sequence++) {
      if (((sequence + 1) * lostPercent) % 100 < lostPercent) continue;
      const packet = Buffer.alloc(12 + SAMPLES_PER_PACKET, 0xff);
      packet.writeUInt16BE(0x8000, 0);
      packet.writeUInt16BE(sequence, 2);
      packet.writeUInt32BE(sequence * SAMPLES_PER_PACKET, 4);
      socket.send(packet, Number(port), host);
    }
  };
  return setInterval(sendDue, PACKET_MS).unref();
}

/** Calls a number, and returns the function that hangs up. */
export async function call(number, lostPercent, from = "+14155550199") {
  const {host, port} = (await api("ListSIPServer")).items.find(({transport}) => transport === "UDP");
  const [sip, rtp] = await Promise.all([bind(), bind()]);
  const [own, uri, callId] = [`127.0.0.1:${sip.address().port}`, `sip:${number}@${host}`, randomUUID()];
  const send = (method, sequence, to, body = "") => {
    const lines = [
      `${method} ${uri} SIP/2.0`,
      `Via: SIP/2.0/UDP ${own};branch=z9hG4bK${callId}${method}`,
      `From: <sip:${from}@${own}>;tag=1`,
      `To: ${to}`,
      `Call-ID: ${callId}`,
      `CSeq: ${sequence} ${method}`,
      `Contact: <sip:${own}>`,
      "Max-Forwards: 70",
      ...(body ? ["Content-Type: application/sdp"] : []),
      `Content-Length: ${body.length}`,
    ];
    sip.send(`${lines.join("\r\n")}\r\n\r\n${body}`, port, host);
  };
  const successes = [];
  sip.on("message", (message) => String(message).startsWith("SIP/2.0 200") && successes.push(String(message)));
  const request = async (method, ...rest) => {
    const success = () => successes.find((response) => response.includes(` ${method}\r\n`));
    await until(`the answer to ${method}`, () => success() ?? send(method, ...rest));
    return success();
  };
  const answer = await request("INVITE", 1, `<${uri}>`, sessionDescription(rtp.address().port));
  const [, to] = /^To: (.*)$/m.exec(answer);
  send("ACK", 1, to);
  const timer = sendAudio(rtp, answer, lostPercent);
  return () => {
    clearInterval(timer);
    return request("BYE", 2, to);
  };
}
