// The user's token and role. They only select the controls to show: the node checks every request.
import {computed, signal} from "@preact/signals";
import {claimsOf, type Claims} from "../../shared/token";
import {ApiError, NODE_URL, exchange} from "../../shared/twirp";

const TOKEN_KEY = "tandem.token";
const HOLDER_KEY = "tandem.holder";
const FOREIGN_LINK_KEY = "tandem.foreign-link";
export const DEFAULT_PROJECT = "default";
export const EXPIRED = "The token has expired.";

/** Each role includes those before it. */
const ROLES = ["viewer", "application", "editor", "admin"] as const;
export type Role = (typeof ROLES)[number];

/** The person or API key that the node finds in a token. */
export interface Holder {
  name: string;
  role: Role;
  is_person: boolean;
  /** The project that requests act in. */
  project: string;
  /** The projects in which a person has a role. */
  projects: string[];
  /** True for admins of the default project, and for keys that act in all projects with a lower role. */
  all_projects: boolean;
  /** Whether the cluster has any project besides the default one. */
  has_projects: boolean;
  /** True for admins, and for a project's first key, which manages the keys of the project's agents. */
  manages_keys: boolean;
}

/** A person has every grant that their role allows. */
const PERSON_GRANTS: Claims = {sip: {admin: true}, video: {roomList: true, roomRecord: true}};
const NOBODY: Holder = {
  name: "",
  role: "viewer",
  is_person: false,
  project: DEFAULT_PROJECT,
  projects: [],
  all_projects: false,
  has_projects: false,
  manages_keys: false,
};

export const token = signal(sessionStorage.getItem(TOKEN_KEY) ?? "");
export const holder = signal<Holder>(JSON.parse(sessionStorage.getItem(HOLDER_KEY) ?? "null") ?? NOBODY);
/** The reason why the token no longer works. Empty while it does. */
export const tokenProblem = signal("");
export const claims = computed(() => claimsOf(token.value) ?? {});
export const may = computed(() => permissions(claims.value, holder.value));

export const includes = (role: Role, required: Role) => ROLES.indexOf(role) >= ROLES.indexOf(required);

function permissions(claimed: Claims, {role, is_person, project, projects, all_projects, manages_keys}: Holder) {
  const {sip, video} = is_person ? PERSON_GRANTS : claimed;
  const operate = Boolean(sip?.admin) && includes(role, "admin");
  const write = Boolean(sip?.admin) && includes(role, "editor");
  const enterProjects = (operate || all_projects) && project === DEFAULT_PROJECT;
  return {
    read: Boolean(sip?.admin || sip?.read),
    readCluster: Boolean(sip?.admin || sip?.read) && project === DEFAULT_PROJECT,
    /** See the cluster's warnings, also from within a customer's project. */
    watchCluster:
      Boolean(sip?.admin || sip?.read) && (all_projects || [project, ...projects].includes(DEFAULT_PROJECT)),
    hangUp: Boolean(sip?.admin) && includes(role, "application"),
    write,
    operate,
    manageKeys: operate || manages_keys,
    enterProjects,
    manageProjects: enterProjects && write,
    /** Close projects, require reservations, and create keys for all projects. */
    administerProjects: enterProjects && operate,
    listRooms: Boolean(video?.roomList),
    listen: Boolean(video?.roomRecord) && includes(role, "application"),
  };
}

/** Puts an error with the code "invalid_token" into the user's words. */
export function describeRefusal({message}: ApiError) {
  if (/ExpiredSignature|token has expired/.test(message)) return EXPIRED;
  if (/InvalidSignature|^invalid API key$/.test(message)) return "The API key or its secret is wrong.";
  return `The node refuses the token: ${message}.`;
}

/** The project that the user has switched to; empty for the token's own. */
export const selectedProject = new URLSearchParams(location.search).get("project") ?? "";
export const projectHeaders: Record<string, string> = selectedProject ? {"Tandem-Project": selectedProject} : {};

/** Whether this tab has just left a link to a project that the user has no part in. */
export const hasLeftForeignLink = sessionStorage.getItem(FOREIGN_LINK_KEY) !== null;
sessionStorage.removeItem(FOREIGN_LINK_KEY);

/** A link to a foreign project must not stop a sign-in, so the console then starts again in the token's own. */
async function holderOf(candidate: string) {
  const ask = async (project: object) =>
    (await exchange<Holder>("/v1/whoami", {headers: {Authorization: `Bearer ${candidate}`, ...project}})).message;
  try {
    return await ask(projectHeaders);
  } catch (error) {
    const {code, meta} = error as ApiError;
    const isForeign = ["not_found", "permission_denied"].includes(code) && meta.reason !== "project-suspended";
    if (!selectedProject || !isForeign) throw error;
    sessionStorage.setItem(HOLDER_KEY, JSON.stringify(await ask({})));
    sessionStorage.setItem(TOKEN_KEY, candidate);
    sessionStorage.setItem(FOREIGN_LINK_KEY, "");
    location.replace(projectUrl(""));
    return new Promise<never>(() => {});
  }
}

/**
 * The console's address in a project, or in the token's own for an empty id. The project is in the query, so the
 * browser loads the console again, and no data or request of the former project stays.
 */
export const projectUrl = (project: string) =>
  `${NODE_URL}/console` + (project && `?${new URLSearchParams({project})}`);

export const switchProject = (id: string) => location.assign(projectUrl(id));

/** Tests the field `project` of a response, which may be empty for the present project. */
export const isOtherProject = (id?: string): id is string =>
  Boolean(id) && id !== (selectedProject || holder.value.project);

/** Makes a link to a page lead into the project that owns the page's subject. */
export const inProject = (id: string | undefined, link: string) => (isOtherProject(id) ? projectUrl(id) + link : link);

/** Keeps a token for this tab. */
export function keep(accepted: string, found: Holder) {
  sessionStorage.setItem(TOKEN_KEY, accepted);
  sessionStorage.setItem(HOLDER_KEY, JSON.stringify(found));
  holder.value = found;
  token.value = accepted;
  tokenProblem.value = "";
}

/** Keeps a token after the node has accepted it. */
export async function signIn(candidate: string) {
  const claimed = claimsOf(candidate);
  if (!claimed) throw new Error("This text is not a token. Create one with `tandem token create --sip-admin --list`.");
  const found = await holderOf(candidate).catch((error: ApiError) => {
    throw error.code === "invalid_token" ? new Error(describeRefusal(error)) : error;
  });
  const {read, listRooms} = permissions(claimed, found);
  if (!read && !listRooms) {
    throw new Error("This token may see nothing here. It needs the grant sip.admin, sip.read or video.roomList.");
  }
  keep(candidate, found);
}

/** Asks for the role again, which an admin may have changed. The next request reports any failure. */
export async function reloadHolder() {
  const used = token.value;
  const found = used && (await holderOf(used).catch(() => undefined));
  if (found && used === token.value) keep(used, found);
}

/** Forgets the token, the drafts and all loaded data. */
export function forget() {
  sessionStorage.clear();
  history.replaceState(null, "", projectUrl("") + location.hash);
  location.reload();
}
