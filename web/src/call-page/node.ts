// Requests to the node that served the page. Tokens are signed here, because the key of `tandem dev` is not a secret.
import {signToken, type Claims} from "../shared/token";
import {twirp} from "../shared/twirp";

export const token = (name: string, grants: Claims) => signToken("devkey", "secret", {sub: name, name, ...grants});

/** Calls a method as an administrator of SIP, and of `room` if one is named. Throws `ApiError`. */
export async function request<T>(method: string, body: object, room = "") {
  const grants = {sip: {admin: true, call: true}, video: {roomAdmin: true, room}};
  return (await twirp<T>(token("page", grants), method, body, {keepalive: true})).message;
}

export function requireSecureContext() {
  if (isSecureContext) return;
  throw new Error("Browsers allow calls only over HTTPS or on localhost: open this page on the machine of the node.");
}
