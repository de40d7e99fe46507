// A carrier that answers every call.
import {bind, sessionDescription} from "./caller.mjs";

const COPIED_HEADER = /^(Via|From|To|Call-ID|CSeq):/;

function success(request, address, body) {
  const copied = request.split("\r\n").filter((line) => COPIED_HEADER.test(line));
  const lines = [
    "SIP/2.0 200 OK",
    ...copied.map((line) => (line.startsWith("To:") && !line.includes(";tag=") ? `${line};tag=1` : line)),
    `Contact: <sip:${address}>`,
    ...(body ? ["Content-Type: application/sdp"] : []),
    `Content-Length: ${body.length}`,
  ];
  return `${lines.join("\r\n")}\r\n\r\n${body}`;
}

/** Returns its address, and the growing set of the caller IDs that it has received. */
export async function startCarrier() {
  const [sip, rtp] = await Promise.all([bind(), bind()]);
  const address = `127.0.0.1:${sip.address().port}`;
  const callerIds = new Set();
  sip.on("message", (message, source) => {
    const request = String(message);
    if (request.startsWith("ACK ")) return;
    const isInvite = request.startsWith("INVITE ");
    if (isInvite) callerIds.add(/^From:.*sip:(.*?)@/m.exec(request)[1]);
    const body = isInvite ? sessionDescription(rtp.address().port) : "";
    sip.send(success(request, address, body), source.port, source.address);
  });
  return {address, callerIds};
}
