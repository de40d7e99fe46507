// Access tokens (RFC 7519). WebCrypto is not used, because browsers withhold it from pages that are served over HTTP.
import {hmac} from "@noble/hashes/hmac.js";
import {sha256} from "@noble/hashes/sha2.js";

/** The lifetime of tokens that a page signs: one working day. */
export const TOKEN_HOURS = 8;

export interface Claims {
  iss?: string;
  sub?: string;
  name?: string;
  /** Unix seconds. */
  exp?: number;
  sip?: {admin?: boolean; read?: boolean; call?: boolean};
  video?: Record<string, boolean | string>;
}

const utf8 = (text: string) => new TextEncoder().encode(text);

function base64url(octets: Uint8Array) {
  return btoa(String.fromCharCode(...octets))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
}

/** Decodes both alphabets of RFC 4648. Octets that are not UTF-8 become U+FFFD. */
export function textOfBase64(encoded: string) {
  const binary = atob(encoded.replaceAll("-", "+").replaceAll("_", "/"));
  return new TextDecoder().decode(Uint8Array.from(binary, (octet) => octet.charCodeAt(0)));
}

export function signToken(key: string, secret: string, claims: Claims) {
  const exp = Math.floor(Date.now() / 1000) + TOKEN_HOURS * 3600;
  const parts = [
    {alg: "HS256", typ: "JWT"},
    {iss: key, exp, ...claims},
  ];
  const signed = parts.map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
  return `${signed}.${base64url(hmac(sha256, utf8(secret), utf8(signed)))}`;
}

/** The claims, which only the node can verify; `undefined` if the text is no token. */
export function claimsOf(token: string): Claims | undefined {
  if (!/^[\w=-]+(\.[\w=-]+){2}$/.test(token)) return undefined;
  try {
    return JSON.parse(textOfBase64(token.split(".")[1])) ?? undefined;
  } catch {
    return undefined;
  }
}
