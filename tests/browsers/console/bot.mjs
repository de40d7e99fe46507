// A bot for the test of the console, which needs only an open WebSocket.
import {createHash} from "node:crypto";
import {once} from "node:events";
import {createServer} from "node:http";

/** RFC 6455 §1.3. */
const GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

/** Accepts every WebSocket, and discards its messages. Returns the URL. */
export async function startSilentBot() {
  const server = createServer().listen(0, "127.0.0.1").unref();
  server.on("upgrade", ({headers}, socket) => {
    const accept = createHash("sha1").update(`${headers["sec-websocket-key"]}${GUID}`).digest("base64");
    const fields = ["Upgrade: websocket", "Connection: Upgrade", `Sec-WebSocket-Accept: ${accept}`];
    socket.write(["HTTP/1.1 101 Switching Protocols", ...fields, "", ""].join("\r\n"));
    socket.on("error", () => {}).resume().unref();
  });
  await once(server, "listening");
  return `ws://127.0.0.1:${server.address().port}`;
}
