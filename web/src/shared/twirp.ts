/** Longer than a node waits for a leader or a revision, so that its own error arrives first. */
const DEFAULT_TIMEOUT_MS = 15_000;

/** A Twirp error, or one with the code "disconnected" or "invalid_token". */
export class ApiError extends Error {
  constructor(
    readonly code: string,
    message: string,
    readonly meta: Record<string, string> = {},
  ) {
    super(message);
  }
}

export interface RequestOptions {
  headers?: Record<string, string>;
  timeoutMs?: number;
  /** Lets the request outlast its tab. */
  keepalive?: boolean;
}

function disconnected(): never {
  throw new ApiError("disconnected", "The node does not answer. Check your connection, and try again.");
}

/** Calls a method, such as "livekit.SIP/ListSIPTrunk", at the node that served the page. Throws `ApiError`. */
export function twirp<T>(token: string, method: string, body: object, options: RequestOptions = {}) {
  const request = {
    method: "POST",
    headers: {"Content-Type": "application/json", Authorization: `Bearer ${token}`, ...options.headers},
    body: JSON.stringify(body),
    keepalive: options.keepalive,
  };
  return exchange<T>(`/twirp/${method}`, request, options.timeoutMs);
}

/** The node as this page reaches it, with the path prefix of a proxy, and without a slash at the end. */
export const NODE_URL = new URL(".", location.href).href.slice(0, -1);

/** Sends a request to a path of the node that answers with JSON, and with errors as Twirp does. Throws `ApiError`. */
export async function exchange<T>(path: string, request: RequestInit, timeoutMs = DEFAULT_TIMEOUT_MS) {
  const response = await fetch(NODE_URL + path, {...request, signal: AbortSignal.timeout(timeoutMs)}).catch(
    disconnected,
  );
  const text = await response.text().catch(disconnected);
  if (!response.headers.get("Content-Type")?.includes("json")) {
    // A node sends its own server errors as JSON, so this one comes from a proxy that cannot reach it.
    if (response.status >= 500) disconnected();
    throw new ApiError(response.status === 401 ? "invalid_token" : "unknown", text || response.statusText);
  }
  const message = JSON.parse(text);
  if (!response.ok) throw new ApiError(message.code, message.msg, message.meta);
  return {message: message as T, headers: response.headers};
}
