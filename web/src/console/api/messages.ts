// The fields of proto/tandem/admin/v1 that the console reads, in their JSON form. The proto files document them.

/** JSON carries 64-bit integers as text. */
type Uint64 = string;

export interface Call {
  sip_account_id: string;
  call_id: string;
  sip_call_id: string;
  node_id: Uint64;
  direction: "inbound" | "outbound";
  from: string;
  to: string;
  source: string;
  state: "ringing" | "active" | "ended";
  started_at: string;
  answered_at: string;
  ended_at: string;
  final_status: number;
  reason: string;
  cause: string;
  room_name: string;
  participant_identity: string;
  codec: string;
  transport: string;
  media_encryption: string;
  peer_reason: string;
  held_by: string;
  media?: Media;
}

export interface Media {
  packets_received: Uint64;
  packets_lost: Uint64;
  packets_sent: Uint64;
  underruns: Uint64;
  jitter_ms: number;
  mos: number;
  level_dbov?: number;
}

export interface SipMessage {
  sent: boolean;
  transport: string;
  local: string;
  peer: string;
  /** Base64. */
  octets: string;
  is_retransmission: boolean;
  malformed: string;
}

export interface MediaFact {
  kind: string;
  codec: string;
  local: string;
  remote: string;
  direction: string;
  is_encrypted: boolean;
  numbers?: Media;
}

export interface CallTrace {
  node_id: Uint64;
  entries: {at: string; message?: SipMessage; media?: MediaFact}[];
  left_out: number;
}

export interface Candidate {
  kind: string;
  id: string;
  name: string;
  outcome: string;
  detail: string;
  failed: {field: string; text: string}[];
}

export interface CallRouting {
  verdict: string;
  trunk_id: string;
  trunk_name: string;
  room_name: string;
}

export interface Explanation {
  sip_account_id: string;
  verdict: string;
  status: number;
  reason: string;
  cause: string;
  remedy: string;
  trunk_id: string;
  rule_id: string;
  room_name: string;
  revision: Uint64;
  considered: Candidate[];
  candidates_left_out: number;
  notices: {reason: string; cause: string; remedy: string}[];
  now?: CallRouting;
}

export interface Placement {
  node_id?: Uint64;
  region: string;
  text: string;
  remedy: string;
  considered: {region: string; why: string; node_id?: Uint64; outcome: string}[];
  residency: string[];
  parts: {part: string; regions: string[]; why: string}[];
}

export interface WhatIf {
  replayed: number;
  changed: number;
  unreachable_nodes: number;
  calls: {call_id: string; from: string; to: string; before: CallRouting; after: CallRouting}[];
}

/** Untyped, because the editor must preserve fields that it does not know. */
export type Settings = Record<string, any>;
/** The settings under the name of the object's kind, beside its terms. */
export type CatalogObject = Record<string, Settings>;

export interface ObjectChange {
  action: "create" | "update" | "delete";
  kind: string;
  id: string;
  name: string;
  fields: {path: string; before: string; after: string}[];
}

export interface Problem {
  field: string;
  text: string;
}

export interface Plan {
  changes: ObjectChange[];
  revision: Uint64;
  warnings?: Problem[];
}

export interface HistoryEntry {
  revision: Uint64;
  recorded_at: string;
  actor: string;
  identity: string;
  source: string;
  comment: string;
  changes: ObjectChange[];
  changes_left_out: number;
}

export interface NodeLoad {
  state: string;
  calls: number;
  most_calls: number;
  cpu_permille: number;
  uptime_s?: Uint64;
  disk_free_bytes?: Uint64;
  disk_total_bytes?: Uint64;
  heard_ms: Uint64;
  revision: Uint64;
  version: string;
}

export interface Member {
  node_id: Uint64;
  http: string;
  region: string;
  roles: string[];
  is_voter: boolean;
  is_leader: boolean;
  lag?: Uint64;
  load?: NodeLoad;
  /** Measured by the answering node, and so absent for that node itself. */
  round_trip_ms?: number;
  /** Positive if the member's clock is ahead of the answering node's. */
  clock_skew_ms?: number;
  journal_differs: boolean;
  /** A fault that the leader has found, and its remedy. */
  notice: string;
}

export interface ClusterStatus {
  cluster: string;
  node_id: Uint64;
  leader_id?: Uint64;
  term: Uint64;
  revision: Uint64;
  members: Member[];
  can_write: boolean;
  write_obstacle: string;
}

export interface TrunkHealth {
  node_id: Uint64;
  fault: string;
  targets: {transport: string; address: string; state: string; round_trip_ms: number}[];
  registration?: {registrar: string; state: string};
}

export interface Room {
  sid: string;
  name: string;
  num_participants: number;
  creation_time: Uint64;
  active_recording: boolean;
}

export interface Contact {
  uri: string;
  source: string;
  transport: string;
  user_agent: string;
  node_id: Uint64;
  refreshed_at: string;
  expires_at: string;
}

export interface Presence {
  sip_account_id: string;
  user: string;
  name: string;
  number: string;
  state: string;
  contacts: Contact[];
  messages: {new: number};
}

export interface SipServer {
  transport: string;
  host: string;
  port: number;
}

/** The response of each method of `tandem.admin.v1.Admin`. */
export interface AdminResponses {
  Apply: Plan;
  ClusterStatus: ClusterStatus;
  Diff: {changes: ObjectChange[]; next_page_token: string; from_revision: Uint64; to_revision: Uint64};
  Drain: ClusterStatus;
  Explain: Explanation;
  ExplainPlacement: Placement;
  GetCall: Call;
  GetObjects: {objects: CatalogObject[]; next_page_token: string; revision: Uint64};
  HangUpCall: object;
  ListCalls: {calls: Call[]; next_page_token: string; unreachable_nodes: number};
  ListHistory: {entries: HistoryEntry[]; next_page_token: string};
  ListSIPPresence: {items: Presence[]; next_page?: {after_id: string}};
  ListSIPServer: {items: SipServer[]};
  ListTrunkHealth: {items: TrunkHealth[]; unreachable_nodes: number};
  Rollback: Plan;
  TraceCall: CallTrace;
  Undrain: ClusterStatus;
  WhatIf: WhatIf;
}
