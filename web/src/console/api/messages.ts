// The fields of proto/tandem/admin/v1 that the console reads, in their JSON form. The proto files document them.
// crates/base/wire/tests/wire/console.rs compares their names and types with the descriptors.

/** JSON carries 64-bit integers as text. */
type Uint64 = string;

/** The parts of a response that say what it lacks. */
export interface Gaps {
  unreachable_nodes: number;
  problems?: string[];
}

export interface CallProtection {
  standby_node_ids: Uint64[];
  has_other_region: boolean;
}

export interface Call {
  project: string;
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
  blame: string;
  failure: string;
  notices: Notice[];
  cause: string;
  room_name: string;
  participant_identity: string;
  codec: string;
  transport: string;
  media_encryption: string;
  peer_reason: string;
  held_by: string;
  protection?: CallProtection;
  media?: Media;
  trunk_id: string;
  rule_id: string;
  ring_time?: string;
  duration_seconds: number;
  end_is_estimated: boolean;
  from_uri: string;
  to_uri: string;
  number_is_hidden: boolean;
  country: string;
  api_key: string;
  region: string;
  agent_name: string;
  first_word_seconds?: number;
  beep_seconds?: number;
  caller_name?: string;
  forwarded_from?: string;
  answered_by: string;
  conversation?: Conversation;
  q850_cause: number;
  route_set_id: string;
  attempts: CallStep[];
  transfers: CallStep[];
  path: RuleHop[];
  attributes: Record<string, string>;
  sent_quality?: SentQuality;
  quality: QualitySample[];
  application_failures: ApplicationStep[];
  recording_ids: string[];
}

export interface Conversation {
  reply_seconds: number[];
  longest_wait_seconds: number;
  peer_talk_seconds: number;
  agent_talk_seconds: number;
  ignored_interruptions: number;
  utterances: Utterance[];
}

export interface Utterance {
  speaker: "peer" | "agent";
  offset_seconds: number;
  length_seconds: number;
}

/** A DialAttempt or a CallTransfer. */
export interface CallStep {
  /** Only attempts have a trunk. */
  trunk_id?: string;
  start_time?: string;
  target: string;
  status: number;
}

export interface SentQuality {
  packets_lost: Uint64;
  jitter_ms: number;
  round_trip_ms?: number;
  mos: number;
}

export interface Impairment {
  loss: number;
  jitter_ms: number;
}

export interface QualitySample {
  offset_seconds: number;
  received?: Impairment;
  sent?: Impairment;
}

export interface CallStats {
  attempts: Uint64;
  answered: Uint64;
  asr?: number;
  ner?: number;
  acd_seconds?: number;
  pdd_seconds?: number;
  minutes: number;
  peak_calls: number;
  mos?: number;
  packet_loss?: number;
  first_word_seconds?: number;
  application_failures: Uint64;
  agent_failures: Uint64;
  moved_calls: Uint64;
  lost_calls: Uint64;
  reply_seconds?: number;
  longest_wait_seconds?: number;
  agent_talk_share?: number;
  ignored_interruptions: Uint64;
}

export interface HealthProblem {
  check: string;
  severity: string;
  text: string;
  remedy: string;
  project: string;
  node_ids: Uint64[];
  count: Uint64;
}

export interface CallStatsGroup {
  project: string;
  key: string;
  name: string;
  application: string;
  stats: CallStats;
  steps: {start_time: string; stats: CallStats}[];
}

export interface StatsResponse extends Gaps {
  since: string;
  until: string;
  total?: CallStatsGroup;
  groups: CallStatsGroup[];
  groups_left_out: number;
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

export interface ApplicationStep {
  kind: string;
  method: string;
  url: string;
  status: number;
  duration_ms: number;
  error: string;
  detail: string;
  document: string;
  document_bytes: number;
  line: number;
  element: string;
}

export interface CallTrace {
  node_id: Uint64;
  entries: {at: string; unix_nanos: Uint64; message?: SipMessage; media?: MediaFact; application?: ApplicationStep}[];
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
  path: RuleHop[];
}

export interface Explanation {
  project: string;
  sip_account_id: string;
  verdict: string;
  status: number;
  reason: string;
  blame: string;
  failure: string;
  cause: string;
  remedy: string;
  trunk_id: string;
  rule_id: string;
  room_name: string;
  revision: Uint64;
  considered: Candidate[];
  candidates_left_out: number;
  notices: Notice[];
  now?: CallRouting;
  path: RuleHop[];
  links: RuleLink[];
}

export interface Notice {
  reason: string;
  cause: string;
  remedy: string;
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

export interface WhatIf extends Gaps {
  replayed: number;
  changed: number;
  calls: {call_id: string; from: string; to: string; before: CallRouting; after: CallRouting}[];
}

/** Untyped, because the editor must preserve fields that it does not know. */
export type Settings = Record<string, any>;
/** The settings under the name of the object's kind, beside its options. */
export type CatalogObject = Record<string, Settings>;

export interface ObjectChange {
  /** Only the history has "download", "erase" and "compact", for its audit entries. */
  action: "create" | "update" | "delete" | "download" | "erase" | "compact";
  kind: string;
  id: string;
  name: string;
  fields: {path: string; before: string; after: string}[];
}

export interface RuleDestination {
  kind: string;
  target: string;
  callback_url: string;
}

export interface RuleHop {
  time?: string;
  rule_id: string;
  rule_name: string;
  exit: string;
  target: string;
  next_rule_id: string;
  cause: string;
}

export interface RuleLink {
  rule_id: string;
  rule_name: string;
  exit: string;
  condition: string;
  next_rule_id: string;
  next_rule_name: string;
  destination: RuleDestination;
  is_closed_now?: boolean;
}

export interface NumberRule {
  rule_id: string;
  rule_name: string;
  destination: RuleDestination;
  condition: string;
  links: RuleLink[];
  has_more_links: boolean;
}

export interface NumberRouting {
  number: string;
  trunk_id: string;
  trunk_name: string;
  rules: NumberRule[];
  omitted_rules: number;
  is_in_other_project: boolean;
  reason: string;
}

export interface CarrierSettings {
  uris: {uri: string}[];
  source_ips: string[];
  rtp_ports: string[];
  username: string;
  notes: string[];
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

export interface CallMove {
  followed: boolean;
  signalling: string;
  audio: string;
  further_offers: number;
  summary: string;
  remedy: string;
}

export interface GatewayAddress {
  transport: string;
  ip: string;
  port: number;
}

export interface FloatingIp {
  ip: string;
  /** The running nodes that have the address now. There should be exactly one. */
  holder_ids: Uint64[];
  candidate_ids: Uint64[];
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
  /** Absent if a node of release 0.2.0 answers. */
  sip_addresses?: GatewayAddress[];
  journal_differs: boolean;
  /** A fault that the leader has found, and its remedy. */
  notice: string;
  /** Absent without TLS between the nodes. The authority is "files" for a certificate of `[cluster.tls]`. */
  certificate?: {authority: string; expires_at: string};
}

export interface ClusterStatus {
  cluster: string;
  node_id: Uint64;
  leader_id?: Uint64;
  term: Uint64;
  revision: Uint64;
  members: Member[];
  /** Absent if a node of release 0.2.0 answers. */
  floating_ips?: FloatingIp[];
  can_write: boolean;
  write_obstacle: string;
  /** Why the answering node cannot renew its certificate. */
  certificate_problem: string;
}

export interface TrunkHealth {
  trunk_id: string;
  name: string;
  node_id: Uint64;
  fault: string;
  targets: {transport: string; address: string; state: string; round_trip_ms: number}[];
  registration?: {registrar: string; state: string};
  failure?: {reason: string; status: number};
}

export interface Room {
  sid: string;
  name: string;
  num_participants: number;
  creation_time: Uint64;
  active_recording: boolean;
}

export interface Participant {
  identity: string;
  name: string;
  kind: string;
  state: string;
  joined_at: Uint64;
  tracks: {type: string; muted: boolean}[];
  attributes: Record<string, string>;
}

export interface MediaStream {
  name: string;
  call_id: string;
  url: string;
  format: string;
  sample_rate: number;
  listen: string;
}

export interface AgentWorker {
  id: string;
  agent_name: string;
  deployment: string;
  full: boolean;
  load_percent: number;
  jobs: number;
}

export interface Job {
  id: string;
  agent_name: string;
  room?: Room;
  state?: {status: string; error: string; started_at: Uint64; participant_identity: string; worker_id: string};
}

/** LiveKit's EgressInfo. */
export interface Recording {
  egress_id: string;
  room_name: string;
  status: string;
  started_at: Uint64;
  file?: {filename: string; duration: Uint64; size: Uint64};
  error: string;
  details: string;
  paused: boolean;
  /** Tandem's id of the call, not its Call-ID. */
  sip_call_id: string;
  download_url: string;
}

export interface WebhookEvent {
  id: string;
  event: string;
  created_at: string;
  room_name: string;
  call_id: string;
  receiver: string;
  node_id: Uint64;
  state: string;
  attempts: number;
  error: string;
  body?: string;
}

export interface Usage {
  kind: string;
  id: string;
  limits?: {calls_per_day: number; minutes_per_day: number; concurrent_calls: number};
  calls_today: number;
  seconds_today: number;
  calls_now: number;
  known_destinations: string[];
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

export interface RouteChoice {
  route_set_id: string;
  prefix: string;
  trunk_id: string;
  priority: number;
  share: number;
  depth: number;
  obstacle: string;
}

export interface SipServer {
  transport: string;
  host: string;
  port: number;
}

export interface VaultNode {
  node_id: Uint64;
  key_id: string;
  configured_key_id: string;
  key_ids: string[];
  error: string;
}

export interface VaultStatus {
  key_id: string;
  resealing: boolean;
  keys: {id: string; used_since?: string; state: "in-use" | "replaced" | "lost"}[];
  nodes: VaultNode[];
}

export interface JoinToken {
  id: string;
  role: string;
  state: "valid" | "used-up" | "expired" | "revoked" | "key-ended" | "superseded" | "secret";
  regions: string[];
  /** 0 for a join secret, which has no limit and does not expire. */
  uses: number;
  used: number;
  expires_at?: string;
  description: string;
}

export interface KeyLimits {
  allowed_destinations: string[];
  allowed_trunks: string[];
  deny_changes: boolean;
  own_calls_only: boolean;
  calls_per_day: number;
  minutes_per_day: number;
  concurrent_calls: number;
  calls_per_second: number;
  requests_per_second: number;
  connections: number;
}

export interface Key {
  id: string;
  description: string;
  role: string;
  limits: KeyLimits;
  expires_at?: string;
  signs: boolean;
  state: "active" | "expired" | "revoked";
  source: "log" | "configuration";
  last_used_at?: string;
  configured_at_nodes: Uint64[];
  signing_at_nodes: Uint64[];
}

export interface CreatedKey {
  key: Key;
  secret: string;
}

export interface Project {
  id: string;
  name: string;
  state: "active" | "suspended" | "closed";
  domain: string;
  numbers: string[];
  carriers: string[];
  own_trunks: "allowed" | "forbidden" | "operator-carriers";
  transcription: "allowed" | "forbidden";
  speech_server: "allowed" | "forbidden";
  regions: string[];
  limits: Record<string, number>;
  first_key: string;
}

export interface CreatedProject {
  project: Project;
  secret: string;
}

export interface DirectionUsage {
  calls: Uint64;
  seconds: Uint64;
  minutes: Uint64;
}

export interface UsagePart {
  inbound: DirectionUsage;
  outbound: DirectionUsage;
}

export interface ProjectUsage extends UsagePart {
  id: string;
  month: string;
  lent_carriers: UsagePart;
  own_carriers: UsagePart;
  extensions: UsagePart;
  unclassified: UsagePart;
  transcription_seconds: Uint64;
  speech_characters: Uint64;
  problems: string[];
}

/** The response of each method of `tandem.admin.v1.Admin`. */
export interface AdminResponses {
  Apply: Plan;
  ClusterStatus: ClusterStatus;
  CreateJoinToken: {token: string; info: JoinToken};
  ListJoinTokens: {items: JoinToken[]};
  RevokeJoinToken: JoinToken;
  CreateKey: CreatedKey;
  CreateProject: CreatedProject;
  UpdateProject: Project;
  ListProjects: {items: Project[]; next_page_token: string; reservations_required: boolean};
  RequireReservations: object;
  GetProject: Project;
  GetProjectUsage: ProjectUsage;
  Diff: {changes: ObjectChange[]; next_page_token: string; from_revision: Uint64; to_revision: Uint64};
  Drain: ClusterStatus;
  Explain: Explanation;
  ExplainInvite: {request_uri: string; next_hop: string; fields: {name: string; value: string}[]; dtmf_method: string};
  ExplainPlacement: Placement;
  ExplainRouteSet: {choices: RouteChoice[]};
  GetCall: Call;
  GetCallStats: StatsResponse;
  GetCarrierSettings: CarrierSettings;
  GetObjects: {objects: CatalogObject[]; next_page_token: string; revision: Uint64};
  HangUpCall: object;
  ListKeys: Gaps & {items: Key[]};
  ListAgents: {workers: AgentWorker[]; jobs: Job[]} & Gaps;
  GetVaultStatus: VaultStatus;
  ListCalls: {calls: Call[]; next_page_token: string} & Gaps;
  ListHistory: {entries: HistoryEntry[]; next_page_token: string; revision: Uint64; oldest_revision?: Uint64};
  ListNumbers: {items: NumberRouting[]; next_page_token: string};
  ListSIPPresence: {items: Presence[]; next_page?: {after_id: string}};
  ListSIPServer: {items: SipServer[]; domain: string};
  ListTrunkHealth: {items: TrunkHealth[]; unreachable_nodes: number};
  GetHealth: {problems: HealthProblem[]};
  ListUsage: {items: Usage[]; unreachable_nodes: number};
  ListWebhookEvents: {events: WebhookEvent[]} & Gaps;
  MoveCall: CallMove;
  ResendWebhookEvents: {queued: number} & Gaps;
  RotateVaultKey: {key_id: string; warnings: string[]};
  RevokeKey: Key;
  UpdateKey: Key;
  Rollback: Plan;
  TraceCall: CallTrace;
  Undrain: ClusterStatus;
  WhatIf: WhatIf;
}
