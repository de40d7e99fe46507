// A phone that registers, for the test of the console.
import {createHash, randomUUID} from "node:crypto";
import {createSocket} from "node:dgram";
import {once} from "node:events";
import {until} from "../../sdks/clients.mjs";
import {api} from "./traffic.mjs";

const md5 = (...parts) => createHash("md5").update(parts.join(":")).digest("hex");

export async function register(user, password, userAgent) {
  const {host, port} = (await api("ListSIPServer")).items.find(({transport}) => transport === "UDP");
  const socket = createSocket("udp4").bind(0, "127.0.0.1").unref();
  await once(socket, "listening");
  const [own, uri, callId] = [`127.0.0.1:${socket.address().port}`, `sip:${host}`, randomUUID()];
  let [sequence, isRegistered] = [0, false];
  const send = (...credentials) => {
    const lines = [
      `REGISTER ${uri} SIP/2.0`,
      `Via: SIP/2.0/UDP ${own};branch=z9hG4bK${randomUUID()}`,
      `From: <sip:${user}@${host}>;tag=1`,
      `To: <sip:${user}@${host}>`,
      `Call-ID: ${callId}`,
      `CSeq: ${++sequence} REGISTER`,
      `Contact: <sip:${user}@${own}>`,
      `User-Agent: ${userAgent}`,
      "Max-Forwards: 70",
      ...credentials,
    ];
    socket.send(`${lines.join("\r\n")}\r\n\r\n`, port, host);
  };
  socket.on("message", (message) => {
    isRegistered ||= message.includes("SIP/2.0 200");
    const [realm, nonce] = [/realm="(.*?)"/, /nonce="(.*?)"/].map((pattern) => pattern.exec(message)?.[1]);
    if (!nonce) return;
    const response = md5(md5(user, realm, password), nonce, "00000001:c:auth", md5("REGISTER", uri));
    const quoted = Object.entries({username: user, realm, nonce, uri, response, cnonce: "c"});
    send(`Authorization: Digest qop=auth,nc=00000001,${quoted.map(([name, value]) => `${name}="${value}"`)}`);
  });
  await until("the registration", () => isRegistered || send());
}
