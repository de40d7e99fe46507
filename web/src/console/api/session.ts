// The user's token. Its grants only select the controls to show: the node checks every request.
import {computed, signal} from "@preact/signals";
import {claimsOf, type Claims} from "../../shared/token";
import {ApiError, twirp} from "../../shared/twirp";

const STORAGE_KEY = "tandem.token";
export const EXPIRED = "The token has expired.";

export const token = signal(sessionStorage.getItem(STORAGE_KEY) ?? "");
/** The reason why the token no longer works. Empty while it does. */
export const tokenProblem = signal("");
export const claims = computed(() => claimsOf(token.value) ?? {});
export const may = computed(() => permissions(claims.value));

function permissions({sip, video}: Claims) {
  return {
    read: Boolean(sip?.admin || sip?.read),
    write: Boolean(sip?.admin),
    listRooms: Boolean(video?.roomList),
    listen: Boolean(video?.roomRecord),
  };
}

/** Puts an error with the code "invalid_token" into the user's words. */
export function describeRefusal({message}: ApiError) {
  if (/expired/i.test(message)) return EXPIRED;
  if (/InvalidSignature|API key/.test(message)) return "The API key or its secret is wrong.";
  return `The node refuses the token: ${message}.`;
}

/** Keeps a token for this tab, after the node has accepted it. */
export async function signIn(candidate: string) {
  const claimed = claimsOf(candidate);
  if (!claimed) throw new Error("This text is not a token. Create one with `tandem token create --sip-admin --list`.");
  const {read, listRooms} = permissions(claimed);
  if (!read && !listRooms) {
    throw new Error("This token may see nothing here. It needs the grant sip.admin, sip.read or video.roomList.");
  }
  const method = read ? "tandem.admin.v1.Admin/ClusterStatus" : "livekit.RoomService/ListRooms";
  await twirp(candidate, method, {}).catch((error: ApiError) => {
    throw error.code === "invalid_token" ? new Error(describeRefusal(error)) : error;
  });
  sessionStorage.setItem(STORAGE_KEY, candidate);
  token.value = candidate;
  tokenProblem.value = "";
}

/** Forgets the token, the drafts and all loaded data. */
export function signOut() {
  sessionStorage.clear();
  location.reload();
}
