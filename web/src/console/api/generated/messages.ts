// Generated from proto/ by `cargo xtask generate`.

/** JSON carries 64-bit integers as text. */
type Int64 = string;

/** The response of each method of `tandem.admin.v1.Admin`. */
export interface AdminResponses {
  Explain: ExplainResponse;
  ExplainInvite: ExplainInviteResponse;
  WhatIf: WhatIfResponse;
  RunPolicyTests: RunPolicyTestsResponse;
  RequirePolicyTests: PolicyTests;
  ListCalls: ListCallsResponse;
  GetCallFeed: GetCallFeedResponse;
  GetCall: Call;
  GetCallStats: GetCallStatsResponse;
  EraseCalls: EraseCallsResponse;
  HangUpCall: HangUpCallResponse;
  MoveCall: MoveCallResponse;
  TraceCall: CallTrace;
  AddStream: MediaStream;
  ListStreams: ListStreamsResponse;
  RemoveStream: MediaStream;
  Apply: ApplyResponse;
  Export: ExportResponse;
  ResolveName: ResolveNameResponse;
  ListNumbers: ListNumbersResponse;
  GetCarrierSettings: CarrierSettings;
  CreateSIPAccount: SIPAccountInfo;
  UpdateSIPAccount: SIPAccountInfo;
  GetSIPAccount: GetSIPAccountResponse;
  ListSIPAccount: ListSIPAccountResponse;
  DeleteSIPAccount: SIPAccountInfo;
  ListSIPServer: ListSIPServerResponse;
  ListSIPPresence: ListSIPPresenceResponse;
  SetMessageWaiting: SIPPresence;
  CreateRouteSet: RouteSet;
  UpdateRouteSet: RouteSet;
  GetRouteSet: RouteSet;
  ListRouteSets: ListRouteSetsResponse;
  DeleteRouteSet: RouteSet;
  ExplainRouteSet: ExplainRouteSetResponse;
  SetCountryRoute: CountryRoute;
  ListCountryRoutes: ListCountryRoutesResponse;
  DeleteCountryRoute: CountryRoute;
  ExplainPlacement: ExplainPlacementResponse;
  ListTrunkHealth: ListTrunkHealthResponse;
  ListUsage: ListUsageResponse;
  CreateKey: CreateKeyResponse;
  ListKeys: ListKeysResponse;
  UpdateKey: Key;
  RevokeKey: Key;
  CreateProject: CreateProjectResponse;
  UpdateProject: Project;
  UpdateProjectNumbers: UpdateProjectNumbersResponse;
  GetProject: Project;
  ListProjects: ListProjectsResponse;
  RequireReservations: RequireReservationsResponse;
  GetProjectUsage: ProjectUsage;
  ListAgents: ListAgentsResponse;
  ListWebhookEvents: ListWebhookEventsResponse;
  ResendWebhookEvents: ResendWebhookEventsResponse;
  DeleteWebhook: DeleteWebhookResponse;
  ListHistory: ListHistoryResponse;
  GetObjects: GetObjectsResponse;
  Diff: DiffResponse;
  Rollback: RollbackResponse;
  ListGuards: ListGuardsResponse;
  CompactHistory: CompactHistoryResponse;
  GetHealth: GetHealthResponse;
  AcknowledgeLosses: AcknowledgeLossesResponse;
  Diagnose: DiagnoseResponse;
  ClusterStatus: ClusterStatusResponse;
  ListGateways: ListGatewaysResponse;
  ClusterInit: ClusterStatusResponse;
  ClusterAddLearner: ClusterStatusResponse;
  ClusterPromote: ClusterStatusResponse;
  ClusterDemote: ClusterStatusResponse;
  ClusterRemove: ClusterStatusResponse;
  ClusterTransferLeader: ClusterStatusResponse;
  ClusterRepair: ClusterRepairResponse;
  CreateJoinToken: CreateJoinTokenResponse;
  ListJoinTokens: ListJoinTokensResponse;
  RevokeJoinToken: JoinTokenInfo;
  GetVaultStatus: GetVaultStatusResponse;
  RotateVaultKey: RotateVaultKeyResponse;
  RotateAuthority: RotateAuthorityResponse;
  Drain: ClusterStatusResponse;
  Undrain: ClusterStatusResponse;
}

export interface AcknowledgeLossesResponse {
  acknowledged: number;
  unreachable_nodes: number;
}

export interface AgentDispatch {
  id: string;
  agent_name: string;
  room: string;
  metadata: string;
  state?: AgentDispatchState | null;
  restart_policy: "JRP_ON_FAILURE" | "JRP_NEVER";
  deployment: string;
  attributes: Record<string, string>;
}

export interface AgentDispatchState {
  jobs: Array<Job>;
  created_at: Int64;
  deleted_at: Int64;
}

export interface AgentWorker {
  id: string;
  agent_name: string;
  deployment: string;
  type: "JT_ROOM" | "JT_PUBLISHER" | "JT_PARTICIPANT";
  full: boolean;
  load_percent: number;
  jobs: number;
}

export interface AliOSSUpload {
  access_key: string;
  secret: string;
  region: string;
  endpoint: string;
  bucket: string;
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
  reason: string;
}

export interface ApplyResponse {
  changes: Array<ObjectChange>;
  unchanged: number;
  revision: Int64;
  recorded: boolean;
  warnings: Array<Problem>;
}

export interface AudioConfig {
  capture_all: boolean;
  routes: Array<AudioRoute>;
}

export interface AudioRoute {
  track_id?: string;
  participant_identity?: string;
  participant_kind?: "STANDARD" | "INGRESS" | "EGRESS" | "SIP" | "AGENT" | "CONNECTOR" | "BRIDGE";
  channel: "AUDIO_CHANNEL_BOTH" | "AUDIO_CHANNEL_LEFT" | "AUDIO_CHANNEL_RIGHT";
  track_name: string;
  exclude: boolean;
}

export interface AutoParticipantEgress {
  preset?: "H264_720P_30" | "H264_720P_60" | "H264_1080P_30" | "H264_1080P_60" | "PORTRAIT_H264_720P_30" | "PORTRAIT_H264_720P_60" | "PORTRAIT_H264_1080P_30" | "PORTRAIT_H264_1080P_60" | "PASSTHROUGH";
  advanced?: EncodingOptions | null;
  file_outputs: Array<EncodedFileOutput>;
  segment_outputs: Array<SegmentedFileOutput>;
}

export interface AutoTrackEgress {
  filepath: string;
  s3?: S3Upload | null;
  gcp?: GCPUpload | null;
  azure?: AzureBlobUpload | null;
  disable_manifest: boolean;
  aliOSS?: AliOSSUpload | null;
}

export interface AzureBlobUpload {
  account_name: string;
  account_key: string;
  container_name: string;
}

export interface Call {
  call_id: string;
  sip_call_id: string;
  direction: string;
  from: string;
  to: string;
  source: string;
  state: string;
  started_at: string;
  answered_at: string;
  ended_at: string;
  final_status: number;
  reason: string;
  cause: string;
  remedy: string;
  verdict: string;
  trunk_id: string;
  rule_id: string;
  considered: Array<Candidate>;
  revision: Int64;
  room_name: string;
  participant_identity: string;
  codec: string;
  media?: Media | null;
  transport: string;
  media_encryption: string;
  peer_reason: string;
  notices: Array<Notice>;
  node_id: Int64;
  refused_at_once: boolean;
  sip_account_id: string;
  held_by: string;
  start_time?: string | null;
  ring_time?: string | null;
  answer_time?: string | null;
  end_time?: string | null;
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
  q850_cause: number;
  attempts: Array<DialAttempt>;
  transfers: Array<CallTransfer>;
  attributes: Record<string, string>;
  sent_quality?: SentQuality | null;
  quality: Array<QualitySample>;
  recording_ids: Array<string>;
  route_callback?: RouteCallback | null;
  route_set_id: string;
  beep_seconds?: number;
  parties: Array<CallParty>;
  answered_by: string;
  conversation?: Conversation | null;
  project: string;
  application_failures: Array<ApplicationStep>;
  blame: string;
  failure: string;
  caller_name?: string;
  forwarded_from?: string;
  path: Array<RuleHop>;
  protection?: CallProtection | null;
}

export interface CallFeedItem {
  kind: string;
  call?: Call | null;
}

export interface CallPart {
  part: string;
  regions: Array<string>;
  why: string;
}

export interface CallParty {
  number: string;
  is_hidden: boolean;
}

export interface CallProtection {
  standby_node_ids: Array<Int64>;
  has_other_region: boolean;
}

export interface CallRouting {
  verdict: string;
  trunk_id: string;
  trunk_name: string;
  rule_id: string;
  rule_name: string;
  room_name: string;
  path: Array<RuleHop>;
  destination?: RuleDestination | null;
}

export interface CallStats {
  attempts: Int64;
  answered: Int64;
  asr?: number;
  ner?: number;
  acd_seconds?: number;
  pdd_seconds?: number;
  minutes: number;
  peak_calls: number;
  mos?: number;
  packet_loss?: number;
  first_word_seconds?: number;
  agent_failures: Int64;
  reply_seconds?: number;
  longest_wait_seconds?: number;
  agent_talk_share?: number;
  ignored_interruptions: Int64;
  caller_failures: Int64;
  carrier_failures: Int64;
  application_failures: Int64;
  node_failures: Int64;
  moved_calls: Int64;
  lost_calls: Int64;
}

export interface CallStatsGroup {
  key: string;
  name: string;
  stats: CallStats;
  steps: Array<CallStatsStep>;
  project: string;
  application: string;
  exits: Array<RuleExitStats>;
  ended_here: Int64;
}

export interface CallStatsStep {
  start_time: string;
  stats: CallStats;
}

export interface CallTrace {
  call?: Call | null;
  sip_call_id: string;
  node_id: Int64;
  entries: Array<TraceEntry>;
  left_out: number;
}

export interface CallTransfer {
  start_time?: string | null;
  target: string;
  status: number;
}

export interface Candidate {
  kind: string;
  id: string;
  outcome: string;
  name: string;
  failed: Array<FailedPredicate>;
  detail: string;
}

export interface CarrierSettings {
  uris: Array<CarrierUri>;
  source_ips: Array<string>;
  rtp_ports: Array<string>;
  username: string;
  notes: Array<string>;
}

export interface CarrierUri {
  uri: string;
  transport: string;
  kind: string;
}

export interface ChangedCall {
  call_id: string;
  node_id: Int64;
  started_at?: string | null;
  from: string;
  to: string;
  source: string;
  changes: Array<string>;
  before: CallRouting;
  after: CallRouting;
  project: string;
}

export interface ClusterMember {
  node_id: Int64;
  address: string;
  http: string;
  region: string;
  roles: Array<string>;
  is_voter: boolean;
  is_leader: boolean;
  matched_index?: Int64;
  lag?: Int64;
  countries: Array<string>;
  load?: NodeLoad | null;
  round_trip_ms?: number;
  clock_skew_ms?: number;
  journal_differs: boolean;
  notice: string;
  sip_addresses: Array<GatewayAddress>;
  certificate?: NodeCertificate | null;
}

export interface ClusterNode {
  node_id: Int64;
  address: string;
  http: string;
  region: string;
  roles: Array<string>;
  countries: Array<string>;
}

export interface ClusterRepairResponse {
  restart: Array<Int64>;
  unreached: Array<Int64>;
}

export interface ClusterStatusResponse {
  cluster: string;
  node_id: Int64;
  state: string;
  leader_id?: Int64;
  term: Int64;
  revision: Int64;
  staleness_ms?: Int64;
  last_log_index?: Int64;
  applied_index?: Int64;
  members: Array<ClusterMember>;
  own?: ClusterNode | null;
  can_write: boolean;
  write_obstacle: string;
  timing: string;
  revision_lag: Int64;
  floating_ips: Array<FloatingIp>;
  is_drain_kept: boolean;
  authority: string;
  authority_rotation: string;
  certificate_problem: string;
}

export interface Codec {
  mime: string;
  fmtp_line: string;
}

export interface CompactHistoryResponse {
  oldest_revision: Int64;
  dropped_revisions: Int64;
  revision: Int64;
  applied: boolean;
  has_more: boolean;
  unfinished_nodes: Array<Int64>;
}

export interface Conversation {
  reply_seconds: Array<number>;
  longest_wait_seconds: number;
  peer_talk_seconds: number;
  agent_talk_seconds: number;
  ignored_interruptions: number;
  utterances: Array<Utterance>;
}

export interface CountryRoute {
  country: string;
  regions: Array<string>;
  policy: string;
  created_at?: string | null;
  updated_at?: string | null;
}

export interface CreateJoinTokenResponse {
  token: string;
  info?: JoinTokenInfo | null;
}

export interface CreateKeyResponse {
  key: Key;
  secret: string;
}

export interface CreateProjectResponse {
  project: Project;
  secret: string;
}

export interface DataConfig {
}

export interface DeleteRoomResponse {
}

export interface DeleteWebhookResponse {
}

export interface DiagnoseResponse {
  time?: string | null;
  findings: Array<Finding>;
  ports: Array<PublicPort>;
  domain: string;
  advertised_ip: string;
  renews_certificate: boolean;
  all_projects: boolean;
}

export interface DialAttempt {
  start_time?: string | null;
  target: string;
  status: number;
  trunk_id: string;
}

export interface DiffResponse {
  changes: Array<ObjectChange>;
  next_page_token: string;
  from_revision: Int64;
  to_revision: Int64;
}

export interface DirectionUsage {
  calls: Int64;
  seconds: Int64;
  minutes: Int64;
}

export interface EgressInfo {
  egress_id: string;
  room_id: string;
  status: "EGRESS_STARTING" | "EGRESS_ACTIVE" | "EGRESS_ENDING" | "EGRESS_COMPLETE" | "EGRESS_FAILED";
  room_composite?: RoomCompositeEgressRequest | null;
  track?: TrackEgressRequest | null;
  file?: FileInfo | null;
  error: string;
  started_at: Int64;
  ended_at: Int64;
  room_name: string;
  file_results: Array<FileInfo>;
  updated_at: Int64;
  participant?: ParticipantEgressRequest | null;
  details: string;
  paused: boolean;
  sip_call_id: string;
  download_url: string;
}

export interface EncodedFileOutput {
  file_type: "DEFAULT_FILETYPE" | "MP4" | "OGG" | "MP3" | "MCAP";
  filepath: string;
  s3?: S3Upload | null;
  gcp?: GCPUpload | null;
  azure?: AzureBlobUpload | null;
  disable_manifest: boolean;
  aliOSS?: AliOSSUpload | null;
}

export interface EncodingOptions {
  width: number;
  height: number;
  depth: number;
  framerate: number;
  audio_codec: "DEFAULT_AC" | "OPUS" | "AAC" | "AC_MP3";
  audio_bitrate: number;
  audio_frequency: number;
  video_codec: "DEFAULT_VC" | "H264_BASELINE" | "H264_MAIN" | "H264_HIGH" | "VP8";
  video_bitrate: number;
  key_frame_interval: number;
  audio_quality: number;
  video_quality: number;
}

export interface EraseCallsResponse {
  call_ids: Array<string>;
  recording_ids: Array<string>;
  live_calls: number;
  unreachable_nodes: number;
  problems: Array<string>;
  stores: Record<string, number>;
}

export interface ExplainInviteResponse {
  request_uri: string;
  next_hop: string;
  fields: Array<InviteField>;
  dtmf_method: string;
}

export interface ExplainPlacementResponse {
  node_id?: Int64;
  region: string;
  reason: string;
  text: string;
  remedy: string;
  considered: Array<PlacementStep>;
  revision: Int64;
  residency: Array<string>;
  parts: Array<CallPart>;
  attempts: Array<PlannedAttempt>;
}

export interface ExplainResponse {
  verdict: string;
  status: number;
  cause: string;
  remedy: string;
  trunk_id: string;
  rule_id: string;
  room_name: string;
  participant_identity: string;
  attributes: Record<string, string>;
  considered: Array<Candidate>;
  revision: Int64;
  candidates_left_out: number;
  reason: string;
  call_id: string;
  notices: Array<Notice>;
  now?: CallRouting | null;
  sip_account_id: string;
  residency: Array<string>;
  route_callback?: RouteCallback | null;
  project: string;
  blame: string;
  failure: string;
  path: Array<RuleHop>;
  links: Array<RuleLink>;
  attempts: Array<PlannedAttempt>;
}

export interface ExplainRouteSetResponse {
  choices: Array<RouteChoice>;
  revision: Int64;
  attempts: Array<PlannedAttempt>;
}

export interface ExportResponse {
  objects: Array<Object>;
  revision: Int64;
  next_page_token: string;
}

export interface FailedPredicate {
  code: string;
  field: string;
  expected: Array<string>;
  actual: string;
  text: string;
  remedy: string;
}

export interface FailingReceiver {
  receiver: string;
  url: string;
  pending_events: number;
  failed_events: number;
  error: string;
  next_attempt_seconds?: number;
}

export interface FieldChange {
  path: string;
  before: string;
  after: string;
}

export interface FileInfo {
  filename: string;
  started_at: Int64;
  ended_at: Int64;
  size: Int64;
  location: string;
  duration: Int64;
}

export interface FileOutput {
  file_type: "DEFAULT_FILETYPE" | "MP4" | "OGG" | "MP3" | "MCAP";
  filepath: string;
  disable_manifest: boolean;
}

export interface FilterParams {
  include_events: Array<string>;
  exclude_events: Array<string>;
}

export interface Finding {
  subject: string;
  text: string;
}

export interface FloatingIp {
  ip: string;
  holder_ids: Array<Int64>;
  candidate_ids: Array<Int64>;
}

export interface ForwardParticipantResponse {
}

export interface GCPUpload {
  credentials: string;
  bucket: string;
  proxy?: ProxyConfig | null;
}

export interface Gateway {
  node_id: Int64;
  region: string;
  sip_addresses: Array<GatewayAddress>;
}

export interface GatewayAddress {
  transport: string;
  ip: string;
  port: number;
  is_floating: boolean;
}

export interface GetCallFeedResponse {
  items: Array<CallFeedItem>;
  cursor: string;
  has_more: boolean;
  unreachable_nodes: number;
  problems: Array<string>;
  losses: Array<string>;
}

export interface GetCallStatsResponse {
  since: string;
  until: string;
  total?: CallStatsGroup | null;
  groups: Array<CallStatsGroup>;
  groups_left_out: number;
  unreachable_nodes: number;
  problems: Array<string>;
}

export interface GetHealthResponse {
  severity: string;
  problems: Array<HealthProblem>;
  subjects: Array<HealthSubject>;
  unreachable_nodes: number;
  unreachable_node_ids: Array<Int64>;
  node_id: Int64;
  time?: string | null;
}

export interface GetObjectsResponse {
  objects: Array<Object>;
  next_page_token: string;
  revision: Int64;
}

export interface GetSIPAccountResponse {
  account?: SIPAccountInfo | null;
}

export interface GetSIPInboundTrunkResponse {
  trunk?: SIPInboundTrunkInfo | null;
}

export interface GetSIPOutboundTrunkResponse {
  trunk?: SIPOutboundTrunkInfo | null;
}

export interface GetVaultStatusResponse {
  key_id: string;
  resealing: boolean;
  keys: Array<VaultKey>;
  nodes: Array<VaultNode>;
  secrets?: SecretCounts | null;
}

export interface Guard {
  revision: Int64;
  project: string;
  author: string;
  started_at?: string | null;
  duration_seconds: number;
  seconds_left: number;
  state: string;
  explanation: string;
  end_revision: Int64;
  ended_at?: string | null;
  calls: Int64;
  failed_calls: Int64;
  calls_before: Int64;
  failed_calls_before: Int64;
}

export interface HangUpCallResponse {
  was_live: boolean;
}

export interface HeaderField {
  name: string;
  value: string;
  address?: SipAddress | null;
  via?: SipVia | null;
  cseq?: SipCSeq | null;
  tokens?: SipTokens | null;
  malformed?: string;
  not_parsed?: boolean;
}

export interface HealthProblem {
  check: string;
  severity: string;
  subject: string;
  text: string;
  remedy: string;
  project: string;
  node_ids: Array<Int64>;
  count: Int64;
  age_seconds: number;
  can_acknowledge: boolean;
}

export interface HealthSubject {
  name: string;
  summary: string;
}

export interface HistoryEntry {
  revision: Int64;
  event_id: string;
  recorded_at: string;
  actor: string;
  identity: string;
  source: string;
  user_agent: string;
  comment: string;
  changes: Array<ObjectChange>;
  changes_left_out: number;
  project?: string;
  other_projects?: number;
}

export interface ImageOutput {
  capture_interval: number;
  width: number;
  height: number;
  filename_prefix: string;
  filename_suffix: "IMAGE_SUFFIX_INDEX" | "IMAGE_SUFFIX_TIMESTAMP" | "IMAGE_SUFFIX_NONE_OVERWRITE";
  image_codec: "IC_DEFAULT" | "IC_JPEG";
  disable_manifest: boolean;
  s3?: S3Upload | null;
  gcp?: GCPUpload | null;
  azure?: AzureBlobUpload | null;
  aliOSS?: AliOSSUpload | null;
}

export interface Impairment {
  loss: number;
  jitter_ms: number;
}

export interface InviteField {
  name: string;
  value: string;
}

export interface Job {
  id: string;
  type: "JT_ROOM" | "JT_PUBLISHER" | "JT_PARTICIPANT";
  room?: Room | null;
  participant?: ParticipantInfo | null;
  metadata: string;
  agent_name: string;
  state?: JobState | null;
  dispatch_id: string;
  deployment: string;
  attributes: Record<string, string>;
}

export interface JobState {
  status: "JS_PENDING" | "JS_RUNNING" | "JS_SUCCESS" | "JS_FAILED";
  error: string;
  started_at: Int64;
  ended_at: Int64;
  updated_at: Int64;
  participant_identity: string;
  worker_id: string;
}

export interface JoinTokenInfo {
  id: string;
  role: string;
  state: string;
  uses: number;
  used: number;
  created_at?: string | null;
  expires_at?: string | null;
  description: string;
  regions: Array<string>;
}

export interface Key {
  id: string;
  description: string;
  role: string;
  limits: KeyLimits;
  expires_at?: string | null;
  signs: boolean;
  state: string;
  source: string;
  created_at?: string | null;
  updated_at?: string | null;
  last_used_at?: string | null;
  configured_at_nodes: Array<Int64>;
  signing_at_nodes: Array<Int64>;
  all_projects: boolean;
}

export interface KeyLimits {
  allowed_destinations: Array<string>;
  allowed_trunks: Array<string>;
  deny_changes: boolean;
  calls_per_day: number;
  minutes_per_day: number;
  concurrent_calls: number;
  calls_per_second: number;
  requests_per_second: number;
  connections: number;
  own_calls_only: boolean;
}

export interface ListAgentDispatchResponse {
  agent_dispatches: Array<AgentDispatch>;
}

export interface ListAgentsResponse {
  workers: Array<AgentWorker>;
  jobs: Array<Job>;
  unreachable_nodes: number;
  next_page_token: string;
}

export interface ListCallsResponse {
  calls: Array<Call>;
  next_page_token: string;
  unreachable_nodes: number;
  listed_at?: string | null;
  problems: Array<string>;
  all_projects: boolean;
}

export interface ListCountryRoutesResponse {
  items: Array<CountryRoute>;
  next_page_token: string;
}

export interface ListEgressResponse {
  items: Array<EgressInfo>;
  next_page_token?: TokenPagination | null;
}

export interface ListGatewaysResponse {
  gateways: Array<Gateway>;
  away_node_ids: Array<Int64>;
}

export interface ListGuardsResponse {
  guards: Array<Guard>;
  needs_upgrade: boolean;
  next_page_token: string;
}

export interface ListHistoryResponse {
  entries: Array<HistoryEntry>;
  next_page_token: string;
  revision: Int64;
  oldest_revision?: Int64;
  export_head?: string;
}

export interface ListJoinTokensResponse {
  items: Array<JoinTokenInfo>;
  next_page_token: string;
}

export interface ListKeysResponse {
  items: Array<Key>;
  next_page_token: string;
  unreachable_nodes: number;
}

export interface ListNumbersResponse {
  items: Array<NumberRouting>;
  next_page_token: string;
}

export interface ListParticipantsResponse {
  participants: Array<ParticipantInfo>;
}

export interface ListProjectsResponse {
  items: Array<Project>;
  next_page_token: string;
  reservations_required: boolean;
}

export interface ListRoomsResponse {
  rooms: Array<Room>;
}

export interface ListRouteSetsResponse {
  items: Array<RouteSet>;
  next_page_token: string;
}

export interface ListSIPAccountResponse {
  items: Array<SIPAccountInfo>;
  next_page?: Pagination | null;
  next_page_token: string;
}

export interface ListSIPDispatchRuleResponse {
  items: Array<SIPDispatchRuleInfo>;
}

export interface ListSIPInboundTrunkResponse {
  items: Array<SIPInboundTrunkInfo>;
}

export interface ListSIPOutboundTrunkResponse {
  items: Array<SIPOutboundTrunkInfo>;
}

export interface ListSIPPresenceResponse {
  items: Array<SIPPresence>;
  next_page?: Pagination | null;
  next_page_token: string;
}

export interface ListSIPServerResponse {
  items: Array<SIPServer>;
  next_page_token: string;
  domain: string;
}

export interface ListSIPTrunkResponse {
  items: Array<SIPTrunkInfo>;
}

export interface ListSensitiveInputsResponse {
  sensitive_inputs: Array<SensitiveInputInfo>;
}

export interface ListStreamsResponse {
  streams: Array<MediaStream>;
  next_page_token: string;
}

export interface ListTrunkHealthResponse {
  items: Array<TrunkHealth>;
  unreachable_nodes: number;
  next_page_token: string;
}

export interface ListUsageResponse {
  items: Array<Usage>;
  next_page_token: string;
  unreachable_nodes: number;
}

export interface ListWebhookEventsResponse {
  events: Array<WebhookEvent>;
  unreachable_nodes: number;
  next_page_token: string;
  failing_receivers: Array<FailingReceiver>;
}

export interface Media {
  packets_received: Int64;
  packets_lost: Int64;
  packets_sent: Int64;
  jitter_ms: number;
  underruns: Int64;
  digits: Int64;
  mos: number;
  level_dbov?: number;
  packets_foreign: Int64;
  packets_refused: Int64;
  packets_after_end: Int64;
}

export interface MediaFact {
  kind: string;
  codec: string;
  local: string;
  remote: string;
  direction: string;
  is_encrypted: boolean;
  numbers?: Media | null;
  reason: string;
}

export interface MediaSource {
  video_track_id?: string;
  participant_video?: ParticipantVideo | null;
  audio?: AudioConfig | null;
  data?: DataConfig | null;
  videos?: VideoConfig | null;
}

export interface MediaStream {
  name: string;
  call_id: string;
  url: string;
  format: string;
  sample_rate: number;
  listen: string;
}

export interface MessageCounts {
  new: number;
  old: number;
  new_urgent: number;
  old_urgent: number;
}

export interface MoveCallResponse {
  call_id: string;
  from_node_id: Int64;
  to_node_id: Int64;
  followed: boolean;
  signalling: string;
  audio: string;
  further_offers: number;
  summary: string;
  remedy: string;
}

export interface MoveParticipantResponse {
}

export interface MuteRoomTrackResponse {
  track?: TrackInfo | null;
}

export interface NodeCertificate {
  authority: string;
  expires_at: string;
}

export interface NodeLoad {
  state: string;
  calls: number;
  most_calls: number;
  cpu_permille: number;
  heard_ms: Int64;
  revision: Int64;
  staleness_ms?: Int64;
  version: string;
  uptime_s?: Int64;
  disk_free_bytes?: Int64;
  disk_total_bytes?: Int64;
  schema_level?: number;
  oldest_revision?: Int64;
}

export interface Notice {
  reason: string;
  cause: string;
  remedy: string;
}

export interface NumberRouting {
  number: string;
  trunk_id: string;
  trunk_name: string;
  rules: Array<NumberRule>;
  omitted_rules: number;
  reason: string;
  is_in_other_project: boolean;
  project?: string;
  sources: Array<string>;
}

export interface NumberRule {
  rule_id: string;
  rule_name: string;
  destination: RuleDestination;
  condition: string;
  links: Array<RuleLink>;
  has_more_links: boolean;
}

export interface Object {
  inbound_trunk?: SIPInboundTrunkInfo | null;
  outbound_trunk?: SIPOutboundTrunkInfo | null;
  dispatch_rule?: SIPDispatchRuleInfo | null;
  country_route?: CountryRoute | null;
  webhook?: Webhook | null;
  trunk_options?: TrunkOptions | null;
  rule_options?: RuleOptions | null;
  account?: SIPAccountInfo | null;
  project?: Project | null;
  in_project?: string;
  route_set?: RouteSet | null;
}

export interface ObjectChange {
  action: string;
  kind: string;
  id: string;
  name: string;
  fields: Array<FieldChange>;
  in_project?: string;
}

export interface ObjectName {
  kind: string;
  id: string;
  name: string;
}

export interface Output {
  file?: FileOutput | null;
  stream?: StreamOutput | null;
  segments?: SegmentedFileOutput | null;
  images?: ImageOutput | null;
  storage?: StorageConfig | null;
}

export interface Pagination {
  after_id: string;
  limit: number;
}

export interface ParticipantEgressConfig {
  preset?: "H264_720P_30" | "H264_720P_60" | "H264_1080P_30" | "H264_1080P_60" | "PORTRAIT_H264_720P_30" | "PORTRAIT_H264_720P_60" | "PORTRAIT_H264_1080P_30" | "PORTRAIT_H264_1080P_60" | "PASSTHROUGH";
  advanced?: EncodingOptions | null;
  outputs: Array<Output>;
  storage?: StorageConfig | null;
  webhooks: Array<WebhookConfig>;
}

export interface ParticipantEgressRequest {
  room_name: string;
  identity: string;
  preset?: "H264_720P_30" | "H264_720P_60" | "H264_1080P_30" | "H264_1080P_60" | "PORTRAIT_H264_720P_30" | "PORTRAIT_H264_720P_60" | "PORTRAIT_H264_1080P_30" | "PORTRAIT_H264_1080P_60" | "PASSTHROUGH";
  advanced?: EncodingOptions | null;
  file_outputs: Array<EncodedFileOutput>;
  stream_outputs: Array<StreamOutput>;
  segment_outputs: Array<SegmentedFileOutput>;
  image_outputs: Array<ImageOutput>;
  webhooks: Array<WebhookConfig>;
}

export interface ParticipantInfo {
  sid: string;
  identity: string;
  state: "JOINING" | "JOINED" | "ACTIVE" | "DISCONNECTED";
  tracks: Array<TrackInfo>;
  metadata: string;
  joined_at: Int64;
  name: string;
  version: number;
  permission?: ParticipantPermission | null;
  region: string;
  is_publisher: boolean;
  kind: "STANDARD" | "INGRESS" | "EGRESS" | "SIP" | "AGENT" | "CONNECTOR" | "BRIDGE";
  attributes: Record<string, string>;
  disconnect_reason: "UNKNOWN_REASON" | "CLIENT_INITIATED" | "DUPLICATE_IDENTITY" | "SERVER_SHUTDOWN" | "PARTICIPANT_REMOVED" | "ROOM_DELETED" | "STATE_MISMATCH" | "JOIN_FAILURE" | "MIGRATION" | "SIGNAL_CLOSE" | "ROOM_CLOSED" | "USER_UNAVAILABLE" | "USER_REJECTED" | "SIP_TRUNK_FAILURE" | "CONNECTION_TIMEOUT" | "MEDIA_FAILURE" | "AGENT_ERROR";
  joined_at_ms: Int64;
  kind_details: Array<"CLOUD_AGENT" | "FORWARDED" | "CONNECTOR_WHATSAPP" | "CONNECTOR_TWILIO" | "BRIDGE_RTSP" | "SIMULATION">;
  client_protocol: number;
  capabilities: Array<"CAP_UNUSED" | "CAP_PACKET_TRAILER" | "CAP_COMPRESSION_DEFLATE_RAW">;
}

export interface ParticipantPermission {
  can_subscribe: boolean;
  can_publish: boolean;
  can_publish_data: boolean;
  hidden: boolean;
  recorder: boolean;
  can_publish_sources: Array<"UNKNOWN" | "CAMERA" | "MICROPHONE" | "SCREEN_SHARE" | "SCREEN_SHARE_AUDIO">;
  can_update_metadata: boolean;
  agent: boolean;
  can_subscribe_metrics: boolean;
  can_manage_agent_session: boolean;
  can_receive_sensitive_data: Array<"SC_NONE" | "SC_CALL_INPUT">;
}

export interface ParticipantVideo {
}

export interface PerformRpcResponse {
  payload: string;
}

export interface PlacementStep {
  region: string;
  why: string;
  node_id?: Int64;
  outcome: string;
  load?: NodeLoad | null;
}

export interface PlannedAttempt {
  trunk_id: string;
  name: string;
  number: string;
  node_id?: Int64;
  region: string;
  residency: Array<string>;
  drawback: string;
  reason: string;
  text: string;
}

export interface PolicyExpectation {
  verdict: string;
  status: number;
  trunk: string;
  rule: string;
  room: string;
  target: string;
}

export interface PolicyTest {
  name: string;
  call?: PolicyTestCall | null;
  expect?: PolicyExpectation | null;
}

export interface PolicyTestCall {
  from: string;
  to: string;
  source: string;
  pin?: string;
  authenticated: boolean;
  private: boolean;
  at?: string | null;
  keys: string;
  region: string;
}

export interface PolicyTestResult {
  test?: PolicyTest | null;
  passed: boolean;
  failures: Array<string>;
  actual?: CallRouting | null;
  cause: string;
}

export interface PolicyTests {
  tests: Array<PolicyTest>;
}

export interface PrefixRoute {
  prefix: string;
  targets: Array<RouteTarget>;
}

export interface Problem {
  index: number;
  field: string;
  text: string;
  other_index?: number;
}

export interface Project {
  id: string;
  name: string;
  state: string;
  domain: string;
  numbers: Array<string>;
  carriers: Array<string>;
  regions: Array<string>;
  limits: ProjectLimits;
  first_key: string;
  created_at?: string | null;
  updated_at?: string | null;
  own_trunks: string;
  transcription: string;
  speech_server: string;
}

export interface ProjectLimits {
  calls_per_day?: number;
  minutes_per_day?: number;
  concurrent_calls?: number;
  calls_per_second?: number;
  requests_per_second?: number;
  rooms?: number;
  workers?: number;
  objects?: number;
  object_megabytes?: number;
  log_megabytes_per_day?: number;
  rule_work?: number;
  webhook_megabytes?: number;
  metadata_megabytes?: number;
  concurrent_recordings?: number;
  recording_megabytes?: number;
  transcription_minutes_per_day?: number;
  speech_characters_per_day?: number;
}

export interface ProjectUsage {
  id: string;
  month: string;
  inbound: DirectionUsage;
  outbound: DirectionUsage;
  problems: Array<string>;
  lent_carriers: UsagePart;
  own_carriers: UsagePart;
  extensions: UsagePart;
  unclassified: UsagePart;
  transcription_seconds: Int64;
  speech_characters: Int64;
}

export interface ProxyConfig {
  url: string;
  username: string;
  password: string;
}

export interface PublicPort {
  service: string;
  transport: string;
  port: number;
  bound_ip: string;
  advertised_ip: string;
}

export interface QualitySample {
  offset_seconds: number;
  received?: Impairment | null;
  sent?: Impairment | null;
}

export interface ReadEgressResponse {
  data: string;
  next_position: Int64;
}

export interface RemoveParticipantResponse {
}

export interface RequireReservationsResponse {
}

export interface ResendWebhookEventsResponse {
  queued: number;
  unreachable_nodes: number;
}

export interface ResolveNameResponse {
  matches: Array<ObjectName>;
  similar: Array<string>;
}

export interface RollbackResponse {
  changes: Array<ObjectChange>;
  revision: Int64;
  applied: boolean;
}

export interface Room {
  sid: string;
  name: string;
  empty_timeout: number;
  max_participants: number;
  creation_time: Int64;
  turn_password: string;
  enabled_codecs: Array<Codec>;
  metadata: string;
  num_participants: number;
  active_recording: boolean;
  num_publishers: number;
  version?: TimedVersion | null;
  departure_timeout: number;
  creation_time_ms: Int64;
}

export interface RoomAgentDispatch {
  agent_name: string;
  metadata: string;
  restart_policy: "JRP_ON_FAILURE" | "JRP_NEVER";
  deployment: string;
  attributes: Record<string, string>;
}

export interface RoomCompositeEgressRequest {
  room_name: string;
  layout: string;
  audio_only: boolean;
  video_only: boolean;
  custom_base_url: string;
  file?: EncodedFileOutput | null;
  stream?: StreamOutput | null;
  preset?: "H264_720P_30" | "H264_720P_60" | "H264_1080P_30" | "H264_1080P_60" | "PORTRAIT_H264_720P_30" | "PORTRAIT_H264_720P_60" | "PORTRAIT_H264_1080P_30" | "PORTRAIT_H264_1080P_60" | "PASSTHROUGH";
  advanced?: EncodingOptions | null;
  segments?: SegmentedFileOutput | null;
  file_outputs: Array<EncodedFileOutput>;
  stream_outputs: Array<StreamOutput>;
  segment_outputs: Array<SegmentedFileOutput>;
  image_outputs: Array<ImageOutput>;
  audio_mixing: "DEFAULT_MIXING" | "DUAL_CHANNEL_AGENT" | "DUAL_CHANNEL_ALTERNATE";
  webhooks: Array<WebhookConfig>;
}

export interface RoomConfiguration {
  name: string;
  empty_timeout: number;
  departure_timeout: number;
  max_participants: number;
  egress?: RoomEgress | null;
  min_playout_delay: number;
  max_playout_delay: number;
  sync_streams: boolean;
  agents: Array<RoomAgentDispatch>;
  metadata: string;
  tags: Record<string, string>;
}

export interface RoomEgress {
  room?: RoomCompositeEgressRequest | null;
  tracks?: AutoTrackEgress | null;
  participant?: AutoParticipantEgress | null;
  room_egress?: StartEgressRequest | null;
  participant_egress?: ParticipantEgressConfig | null;
  track_egress?: TrackEgressConfig | null;
}

export interface RotateAuthorityResponse {
  authority: string;
}

export interface RotateVaultKeyResponse {
  key_id: string;
  former_key_id: string;
  revision: Int64;
  resealing: boolean;
  warnings: Array<string>;
}

export interface RouteCallback {
  outcome: string;
  answer: Record<string, string>;
  fault: string;
  duration_seconds: number;
}

export interface RouteChoice {
  route_set_id: string;
  prefix: string;
  trunk_id: string;
  name: string;
  priority: number;
  weight: number;
  share: number;
  depth: number;
  obstacle: string;
}

export interface RouteSet {
  id: string;
  name: string;
  metadata: string;
  routes: Array<PrefixRoute>;
  attempt_timeout?: string | null;
  created_at?: string | null;
  updated_at?: string | null;
  failover_statuses: Array<string>;
  failover_after_early_media: boolean;
}

export interface RouteTarget {
  trunk_id: string;
  priority: number;
  weight?: number;
}

export interface RuleDestination {
  kind: string;
  target: string;
  callback_url: string;
}

export interface RuleExitStats {
  exit: string;
  next_rule_id: string;
  next_rule_name: string;
  calls: Int64;
}

export interface RuleHop {
  time?: string | null;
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
  is_closed_now: boolean;
}

export interface RuleOptions {
  idle: boolean;
  outbound: boolean;
  random_room: boolean;
  allowed_callers: Array<string>;
  allowed_addresses: Array<string>;
  priority: number;
  headers: Record<string, string>;
  headers_to_attributes: Record<string, string>;
  attributes_to_headers: Record<string, string>;
  include_headers: "SIP_NO_HEADERS" | "SIP_X_HEADERS" | "SIP_ALL_HEADERS";
  tags: Array<string>;
  recording: boolean;
  dtmf: boolean;
  api_key: string;
}

export interface RunPolicyTestsResponse {
  revision: Int64;
  results: Array<PolicyTestResult>;
}

export interface S3Upload {
  access_key: string;
  secret: string;
  region: string;
  endpoint: string;
  bucket: string;
  force_path_style: boolean;
  metadata: Record<string, string>;
  tagging: string;
  content_disposition: string;
  proxy?: ProxyConfig | null;
  session_token: string;
  assume_role_arn: string;
  assume_role_external_id: string;
}

export interface SIPAccountInfo {
  sip_account_id: string;
  user: string;
  password: string;
  name: string;
  number: string;
  identity: string;
  metadata: string;
  attributes: Record<string, string>;
  allowed_addresses: Array<string>;
  region: string;
  outbound_trunk_id: string;
  media?: SIPMediaConfig | null;
  disabled: boolean;
  created_at?: string | null;
  updated_at?: string | null;
  allowed_destinations: Array<string>;
  limits?: SIPAccountLimits | null;
  emergency_numbers: Array<string>;
}

export interface SIPAccountLimits {
  calls_per_day?: number;
  minutes_per_day?: number;
  concurrent_calls?: number;
  calls_per_second?: number;
}

export interface SIPAgentSplit {
  targets: Array<SIPAgentSplitTarget>;
}

export interface SIPAgentSplitTarget {
  agent?: RoomAgentDispatch | null;
  weight: number;
}

export interface SIPCodec {
  name: string;
  rate: number;
}

export interface SIPContact {
  uri: string;
  source: string;
  transport: string;
  user_agent: string;
  node_id: Int64;
  refreshed_at: string;
  expires_at: string;
}

export interface SIPDispatchRule {
  dispatch_rule_direct?: SIPDispatchRuleDirect | null;
  dispatch_rule_individual?: SIPDispatchRuleIndividual | null;
  dispatch_rule_callee?: SIPDispatchRuleCallee | null;
}

export interface SIPDispatchRuleCallee {
  room_prefix: string;
  pin: string;
  randomize: boolean;
}

export interface SIPDispatchRuleDirect {
  room_name: string;
  pin: string;
}

export interface SIPDispatchRuleIndividual {
  room_prefix: string;
  pin: string;
  no_randomness: boolean;
}

export interface SIPDispatchRuleInfo {
  sip_dispatch_rule_id: string;
  rule?: SIPDispatchRule | null;
  trunk_ids: Array<string>;
  hide_phone_number: boolean;
  name: string;
  metadata: string;
  inbound_numbers: Array<string>;
  attributes: Record<string, string>;
  room_preset: string;
  room_config?: RoomConfiguration | null;
  krisp_enabled: boolean;
  media_encryption: "SIP_MEDIA_ENCRYPT_DISABLE" | "SIP_MEDIA_ENCRYPT_ALLOW" | "SIP_MEDIA_ENCRYPT_REQUIRE";
  numbers: Array<string>;
  created_at?: string | null;
  updated_at?: string | null;
  media?: SIPMediaConfig | null;
  agent_split?: SIPAgentSplit | null;
  regions: Array<string>;
  priority?: number;
}

export interface SIPInboundTrunkInfo {
  sip_trunk_id: string;
  name: string;
  metadata: string;
  numbers: Array<string>;
  allowed_addresses: Array<string>;
  allowed_numbers: Array<string>;
  auth_username: string;
  auth_password: string;
  headers: Record<string, string>;
  headers_to_attributes: Record<string, string>;
  ringing_timeout?: string | null;
  max_call_duration?: string | null;
  krisp_enabled: boolean;
  attributes_to_headers: Record<string, string>;
  include_headers: "SIP_NO_HEADERS" | "SIP_X_HEADERS" | "SIP_ALL_HEADERS";
  media_encryption: "SIP_MEDIA_ENCRYPT_DISABLE" | "SIP_MEDIA_ENCRYPT_ALLOW" | "SIP_MEDIA_ENCRYPT_REQUIRE";
  created_at?: string | null;
  updated_at?: string | null;
  auth_realm: string;
  media?: SIPMediaConfig | null;
  ringing_timeout_status: "SIP_STATUS_UNKNOWN" | "SIP_STATUS_TRYING" | "SIP_STATUS_RINGING" | "SIP_STATUS_CALL_IS_FORWARDED" | "SIP_STATUS_QUEUED" | "SIP_STATUS_SESSION_PROGRESS" | "SIP_STATUS_EARLY_DIALOG_TERMINATED" | "SIP_STATUS_OK" | "SIP_STATUS_ACCEPTED" | "SIP_STATUS_NO_NOTIFICATION" | "SIP_STATUS_MULTIPLE_CHOICES" | "SIP_STATUS_MOVED_PERMANENTLY" | "SIP_STATUS_MOVED_TEMPORARILY" | "SIP_STATUS_USE_PROXY" | "SIP_STATUS_ALTERNATIVE_SERVICE" | "SIP_STATUS_BAD_REQUEST" | "SIP_STATUS_UNAUTHORIZED" | "SIP_STATUS_PAYMENT_REQUIRED" | "SIP_STATUS_FORBIDDEN" | "SIP_STATUS_NOTFOUND" | "SIP_STATUS_METHOD_NOT_ALLOWED" | "SIP_STATUS_NOT_ACCEPTABLE" | "SIP_STATUS_PROXY_AUTH_REQUIRED" | "SIP_STATUS_REQUEST_TIMEOUT" | "SIP_STATUS_CONFLICT" | "SIP_STATUS_GONE" | "SIP_STATUS_LENGTH_REQUIRED" | "SIP_STATUS_CONDITIONAL_REQUEST_FAILED" | "SIP_STATUS_REQUEST_ENTITY_TOO_LARGE" | "SIP_STATUS_REQUEST_URI_TOO_LONG" | "SIP_STATUS_UNSUPPORTED_MEDIA_TYPE" | "SIP_STATUS_REQUESTED_RANGE_NOT_SATISFIABLE" | "SIP_STATUS_UNKNOWN_RESOURCE_PRIORITY" | "SIP_STATUS_BAD_EXTENSION" | "SIP_STATUS_EXTENSION_REQUIRED" | "SIP_STATUS_SESSION_INTERVAL_TOO_SMALL" | "SIP_STATUS_INTERVAL_TOO_BRIEF" | "SIP_STATUS_BAD_LOCATION_INFORMATION" | "SIP_STATUS_BAD_ALERT_MESSAGE" | "SIP_STATUS_USE_IDENTITY_HEADER" | "SIP_STATUS_PROVIDE_REFERRER_IDENTITY" | "SIP_STATUS_FLOW_FAILED" | "SIP_STATUS_ANONYMITY_DISALLOWED" | "SIP_STATUS_BAD_IDENTITY_INFO" | "SIP_STATUS_UNSUPPORTED_CERTIFICATE" | "SIP_STATUS_INVALID_IDENTITY_HEADER" | "SIP_STATUS_FIRST_HOP_LACKS_OUTBOUND_SUPPORT" | "SIP_STATUS_MAX_BREADTH_EXCEEDED" | "SIP_STATUS_BAD_INFO_PACKAGE" | "SIP_STATUS_CONSENT_NEEDED" | "SIP_STATUS_TEMPORARILY_UNAVAILABLE" | "SIP_STATUS_CALL_TRANSACTION_DOES_NOT_EXISTS" | "SIP_STATUS_LOOP_DETECTED" | "SIP_STATUS_TOO_MANY_HOPS" | "SIP_STATUS_ADDRESS_INCOMPLETE" | "SIP_STATUS_AMBIGUOUS" | "SIP_STATUS_BUSY_HERE" | "SIP_STATUS_REQUEST_TERMINATED" | "SIP_STATUS_NOT_ACCEPTABLE_HERE" | "SIP_STATUS_BAD_EVENT" | "SIP_STATUS_REQUEST_PENDING" | "SIP_STATUS_UNDECIPHERABLE" | "SIP_STATUS_SECURITY_AGREEMENT_REQUIRED" | "SIP_STATUS_INTERNAL_SERVER_ERROR" | "SIP_STATUS_NOT_IMPLEMENTED" | "SIP_STATUS_BAD_GATEWAY" | "SIP_STATUS_SERVICE_UNAVAILABLE" | "SIP_STATUS_GATEWAY_TIMEOUT" | "SIP_STATUS_VERSION_NOT_SUPPORTED" | "SIP_STATUS_MESSAGE_TOO_LARGE" | "SIP_STATUS_GLOBAL_BUSY_EVERYWHERE" | "SIP_STATUS_GLOBAL_DECLINE" | "SIP_STATUS_GLOBAL_DOES_NOT_EXIST_ANYWHERE" | "SIP_STATUS_GLOBAL_NOT_ACCEPTABLE" | "SIP_STATUS_GLOBAL_UNWANTED" | "SIP_STATUS_GLOBAL_REJECTED";
  refer_trunk_id?: string;
  advertised_host?: string;
  international_prefix?: string;
  limits?: SIPUsageLimits | null;
  regions: Array<string>;
  number_country?: string;
  called_number_header?: string;
  digests?: string;
  tls_name?: string;
  early_media?: boolean;
  info_types?: string;
}

export interface SIPMediaConfig {
  only_listed_codecs: boolean;
  codecs: Array<SIPCodec>;
  encryption?: "SIP_MEDIA_ENCRYPT_DISABLE" | "SIP_MEDIA_ENCRYPT_ALLOW" | "SIP_MEDIA_ENCRYPT_REQUIRE";
  media_timeout?: string | null;
  drop_audio_during_dtmf: boolean;
  dtls_srtp?: boolean;
  beep_detection?: boolean;
  prefer_wideband?: boolean;
  inband_dtmf?: boolean;
}

export interface SIPOutboundTrunkInfo {
  sip_trunk_id: string;
  name: string;
  metadata: string;
  address: string;
  transport: "SIP_TRANSPORT_AUTO" | "SIP_TRANSPORT_UDP" | "SIP_TRANSPORT_TCP" | "SIP_TRANSPORT_TLS";
  numbers: Array<string>;
  auth_username: string;
  auth_password: string;
  headers: Record<string, string>;
  headers_to_attributes: Record<string, string>;
  attributes_to_headers: Record<string, string>;
  include_headers: "SIP_NO_HEADERS" | "SIP_X_HEADERS" | "SIP_ALL_HEADERS";
  media_encryption: "SIP_MEDIA_ENCRYPT_DISABLE" | "SIP_MEDIA_ENCRYPT_ALLOW" | "SIP_MEDIA_ENCRYPT_REQUIRE";
  destination_country: string;
  from_host: string;
  created_at?: string | null;
  updated_at?: string | null;
  media?: SIPMediaConfig | null;
  health_interval?: string | null;
  registration?: SIPRegistration | null;
  refer_trunk_id?: string;
  advertised_host?: string;
  international_prefix?: string;
  limits?: SIPUsageLimits | null;
  profile?: SIPTrunkProfile | null;
  health_user?: string;
  max_queue_time?: string | null;
  source_ip?: string;
  info_types?: string;
  paused?: boolean;
}

export interface SIPParticipantInfo {
  participant_id: string;
  participant_identity: string;
  room_name: string;
  sip_call_id: string;
}

export interface SIPPresence {
  sip_account_id: string;
  user: string;
  name: string;
  number: string;
  state: string;
  registered: boolean;
  busy: boolean;
  contacts: Array<SIPContact>;
  messages: MessageCounts;
}

export interface SIPRegistration {
  enabled: boolean;
  registrar: string;
  expires?: string | null;
  user: string;
}

export interface SIPServer {
  transport: string;
  host: string;
  port: number;
}

export interface SIPStatus {
  code: "SIP_STATUS_UNKNOWN" | "SIP_STATUS_TRYING" | "SIP_STATUS_RINGING" | "SIP_STATUS_CALL_IS_FORWARDED" | "SIP_STATUS_QUEUED" | "SIP_STATUS_SESSION_PROGRESS" | "SIP_STATUS_EARLY_DIALOG_TERMINATED" | "SIP_STATUS_OK" | "SIP_STATUS_ACCEPTED" | "SIP_STATUS_NO_NOTIFICATION" | "SIP_STATUS_MULTIPLE_CHOICES" | "SIP_STATUS_MOVED_PERMANENTLY" | "SIP_STATUS_MOVED_TEMPORARILY" | "SIP_STATUS_USE_PROXY" | "SIP_STATUS_ALTERNATIVE_SERVICE" | "SIP_STATUS_BAD_REQUEST" | "SIP_STATUS_UNAUTHORIZED" | "SIP_STATUS_PAYMENT_REQUIRED" | "SIP_STATUS_FORBIDDEN" | "SIP_STATUS_NOTFOUND" | "SIP_STATUS_METHOD_NOT_ALLOWED" | "SIP_STATUS_NOT_ACCEPTABLE" | "SIP_STATUS_PROXY_AUTH_REQUIRED" | "SIP_STATUS_REQUEST_TIMEOUT" | "SIP_STATUS_CONFLICT" | "SIP_STATUS_GONE" | "SIP_STATUS_LENGTH_REQUIRED" | "SIP_STATUS_CONDITIONAL_REQUEST_FAILED" | "SIP_STATUS_REQUEST_ENTITY_TOO_LARGE" | "SIP_STATUS_REQUEST_URI_TOO_LONG" | "SIP_STATUS_UNSUPPORTED_MEDIA_TYPE" | "SIP_STATUS_REQUESTED_RANGE_NOT_SATISFIABLE" | "SIP_STATUS_UNKNOWN_RESOURCE_PRIORITY" | "SIP_STATUS_BAD_EXTENSION" | "SIP_STATUS_EXTENSION_REQUIRED" | "SIP_STATUS_SESSION_INTERVAL_TOO_SMALL" | "SIP_STATUS_INTERVAL_TOO_BRIEF" | "SIP_STATUS_BAD_LOCATION_INFORMATION" | "SIP_STATUS_BAD_ALERT_MESSAGE" | "SIP_STATUS_USE_IDENTITY_HEADER" | "SIP_STATUS_PROVIDE_REFERRER_IDENTITY" | "SIP_STATUS_FLOW_FAILED" | "SIP_STATUS_ANONYMITY_DISALLOWED" | "SIP_STATUS_BAD_IDENTITY_INFO" | "SIP_STATUS_UNSUPPORTED_CERTIFICATE" | "SIP_STATUS_INVALID_IDENTITY_HEADER" | "SIP_STATUS_FIRST_HOP_LACKS_OUTBOUND_SUPPORT" | "SIP_STATUS_MAX_BREADTH_EXCEEDED" | "SIP_STATUS_BAD_INFO_PACKAGE" | "SIP_STATUS_CONSENT_NEEDED" | "SIP_STATUS_TEMPORARILY_UNAVAILABLE" | "SIP_STATUS_CALL_TRANSACTION_DOES_NOT_EXISTS" | "SIP_STATUS_LOOP_DETECTED" | "SIP_STATUS_TOO_MANY_HOPS" | "SIP_STATUS_ADDRESS_INCOMPLETE" | "SIP_STATUS_AMBIGUOUS" | "SIP_STATUS_BUSY_HERE" | "SIP_STATUS_REQUEST_TERMINATED" | "SIP_STATUS_NOT_ACCEPTABLE_HERE" | "SIP_STATUS_BAD_EVENT" | "SIP_STATUS_REQUEST_PENDING" | "SIP_STATUS_UNDECIPHERABLE" | "SIP_STATUS_SECURITY_AGREEMENT_REQUIRED" | "SIP_STATUS_INTERNAL_SERVER_ERROR" | "SIP_STATUS_NOT_IMPLEMENTED" | "SIP_STATUS_BAD_GATEWAY" | "SIP_STATUS_SERVICE_UNAVAILABLE" | "SIP_STATUS_GATEWAY_TIMEOUT" | "SIP_STATUS_VERSION_NOT_SUPPORTED" | "SIP_STATUS_MESSAGE_TOO_LARGE" | "SIP_STATUS_GLOBAL_BUSY_EVERYWHERE" | "SIP_STATUS_GLOBAL_DECLINE" | "SIP_STATUS_GLOBAL_DOES_NOT_EXIST_ANYWHERE" | "SIP_STATUS_GLOBAL_NOT_ACCEPTABLE" | "SIP_STATUS_GLOBAL_UNWANTED" | "SIP_STATUS_GLOBAL_REJECTED";
  status: string;
}

export interface SIPTrunkInfo {
  sip_trunk_id: string;
  inbound_addresses: Array<string>;
  outbound_address: string;
  outbound_number: string;
  inbound_numbers_regex: Array<string>;
  inbound_username: string;
  inbound_password: string;
  outbound_username: string;
  outbound_password: string;
  inbound_numbers: Array<string>;
  name: string;
  metadata: string;
  transport: "SIP_TRANSPORT_AUTO" | "SIP_TRANSPORT_UDP" | "SIP_TRANSPORT_TCP" | "SIP_TRANSPORT_TLS";
  kind: "TRUNK_LEGACY" | "TRUNK_INBOUND" | "TRUNK_OUTBOUND";
}

export interface SIPTrunkProfile {
  preset: string;
  number_format: string;
  caller_format: string;
  tech_prefix: string;
  user_phone: boolean;
  outbound_proxy: string;
  from_user: string;
  identity_header: string;
  privacy: string;
  always_withhold: boolean;
  forwarding: string;
  dtmf_method: string;
}

export interface SIPUsageLimits {
  allowed_destinations: Array<string>;
  calls_per_day: number;
  minutes_per_day: number;
  concurrent_calls: number;
  calls_per_second: number;
}

export interface SecretCounts {
  current: number;
  earlier: number;
  unopened: number;
}

export interface SegmentedFileOutput {
  protocol: "DEFAULT_SEGMENTED_FILE_PROTOCOL" | "HLS_PROTOCOL" | "HLS_FMP4_PROTOCOL";
  filename_prefix: string;
  playlist_name: string;
  segment_duration: number;
  s3?: S3Upload | null;
  gcp?: GCPUpload | null;
  azure?: AzureBlobUpload | null;
  disable_manifest: boolean;
  aliOSS?: AliOSSUpload | null;
  filename_suffix: "INDEX" | "TIMESTAMP";
  live_playlist_name: string;
}

export interface SendDataResponse {
}

export interface SensitiveInputInfo {
  sensitive_input_id: string;
}

export interface SentQuality {
  packets_lost: Int64;
  jitter_ms: number;
  round_trip_ms?: number;
  mos: number;
}

export interface SipAddress {
  display_name: string;
  uri: string;
  user: string;
  host: string;
  port: number;
  tag: string;
  parameters: Record<string, string>;
}

export interface SipCSeq {
  sequence: number;
  method: string;
}

export interface SipMessage {
  sent: boolean;
  transport: string;
  local: string;
  peer: string;
  octets: string;
  is_retransmission: boolean;
  fields: Array<HeaderField>;
  fields_left_out: number;
  malformed: string;
}

export interface SipTokens {
  values: Array<string>;
}

export interface SipVia {
  transport: string;
  host: string;
  port: number;
  branch: string;
  parameters: Record<string, string>;
}

export interface StartEgressRequest {
  room_name: string;
  template?: TemplateSource | null;
  web?: WebSource | null;
  media?: MediaSource | null;
  preset?: "H264_720P_30" | "H264_720P_60" | "H264_1080P_30" | "H264_1080P_60" | "PORTRAIT_H264_720P_30" | "PORTRAIT_H264_720P_60" | "PORTRAIT_H264_1080P_30" | "PORTRAIT_H264_1080P_60" | "PASSTHROUGH";
  advanced?: EncodingOptions | null;
  outputs: Array<Output>;
  storage?: StorageConfig | null;
  webhooks: Array<WebhookConfig>;
}

export interface StopSensitiveInputResponse {
}

export interface StorageConfig {
  s3?: S3Upload | null;
  gcp?: GCPUpload | null;
  azure?: AzureBlobUpload | null;
  aliOSS?: AliOSSUpload | null;
}

export interface StreamDestination {
  id: string;
  url: string;
}

export interface StreamOutput {
  protocol: "DEFAULT_PROTOCOL" | "RTMP" | "SRT" | "WEBSOCKET";
  urls: Array<string>;
  destinations: Array<StreamDestination>;
}

export interface TargetHealth {
  transport: string;
  address: string;
  state: string;
  status: number;
  round_trip_ms: number;
}

export interface TemplateSource {
  layout: string;
  audio_only: boolean;
  video_only: boolean;
  custom_base_url: string;
}

export interface TimedVersion {
  unix_micro: Int64;
  ticks: number;
}

export interface TokenPagination {
  token: string;
}

export interface TraceEntry {
  at: string;
  message?: SipMessage | null;
  media?: MediaFact | null;
  unix_nanos: Int64;
  application?: ApplicationStep | null;
}

export interface TrackEgressConfig {
  preset?: "H264_720P_30" | "H264_720P_60" | "H264_1080P_30" | "H264_1080P_60" | "PORTRAIT_H264_720P_30" | "PORTRAIT_H264_720P_60" | "PORTRAIT_H264_1080P_30" | "PORTRAIT_H264_1080P_60" | "PASSTHROUGH";
  advanced?: EncodingOptions | null;
  outputs: Array<Output>;
  storage?: StorageConfig | null;
  webhooks: Array<WebhookConfig>;
}

export interface TrackEgressRequest {
  room_name: string;
  track_id: string;
  file?: AutoTrackEgress | null;
  websocket_url?: string;
  webhooks: Array<WebhookConfig>;
}

export interface TrackInfo {
  sid: string;
  type: "AUDIO" | "VIDEO" | "DATA";
  name: string;
  muted: boolean;
  width: number;
  height: number;
  simulcast: boolean;
  disable_dtx: boolean;
  source: "UNKNOWN" | "CAMERA" | "MICROPHONE" | "SCREEN_SHARE" | "SCREEN_SHARE_AUDIO";
  mime_type: string;
  mid: string;
  stereo: boolean;
  disable_red: boolean;
  encryption: "NONE" | "GCM" | "CUSTOM";
  stream: string;
  version?: TimedVersion | null;
  audio_features: Array<"TF_STEREO" | "TF_NO_DTX" | "TF_AUTO_GAIN_CONTROL" | "TF_ECHO_CANCELLATION" | "TF_NOISE_SUPPRESSION" | "TF_ENHANCED_NOISE_CANCELLATION" | "TF_PRECONNECT_BUFFER">;
}

export interface TransferSIPParticipantResponse {
  transfer_id: string;
  status: "STS_TRANSFER_ONGOING" | "STS_TRANSFER_FAILED" | "STS_TRANSFER_SUCCESSFUL";
  reason: "STR_UNSPECIFIED" | "STR_COMPLETED" | "STR_CALL_ENDED" | "STR_REJECTED" | "STR_RINGING_TIMEOUT" | "STR_SUBSCRIPTION_TERMINATED" | "STR_CANCELED";
  sip_status?: SIPStatus | null;
}

export interface TrunkFailure {
  reason: string;
  status: number;
}

export interface TrunkHealth {
  trunk_id: string;
  name: string;
  node_id: Int64;
  fault: string;
  targets: Array<TargetHealth>;
  registration?: TrunkRegistration | null;
  failure?: TrunkFailure | null;
  project: string;
}

export interface TrunkOptions {
  idle: boolean;
  allowed_callers: Array<string>;
  geo_region: string;
  tags: Array<string>;
  recording: boolean;
  dtmf: boolean;
  noise_suppression: boolean;
}

export interface TrunkRegistration {
  registrar: string;
  state: string;
  status: number;
  expires_at?: string | null;
  failures: number;
}

export interface UpdateProjectNumbersResponse {
  id: string;
  number_count: number;
}

export interface UpdateSubscriptionsResponse {
}

export interface Usage {
  kind: string;
  id: string;
  limits?: SIPUsageLimits | null;
  calls_today: number;
  seconds_today: number;
  calls_now: number;
  known_destinations: Array<string>;
}

export interface UsagePart {
  inbound: DirectionUsage;
  outbound: DirectionUsage;
}

export interface Utterance {
  speaker: string;
  offset_seconds: number;
  length_seconds: number;
}

export interface VaultKey {
  id: string;
  used_since?: string | null;
  state: string;
}

export interface VaultNode {
  node_id: Int64;
  key_id: string;
  configured_key_id: string;
  key_ids: Array<string>;
  error: string;
}

export interface VideoConfig {
}

export interface WebSource {
}

export interface Webhook {
  id: string;
  url: string;
  events: Array<string>;
}

export interface WebhookConfig {
  url: string;
  signing_key: string;
  filter_params?: FilterParams | null;
}

export interface WebhookEvent {
  id: string;
  event: string;
  created_at: string;
  room_name: string;
  call_id: string;
  receiver: string;
  node_id: Int64;
  state: string;
  attempts: number;
  error: string;
  body?: string;
  create_time?: string | null;
}

export interface WhatIfResponse {
  revision: Int64;
  replayed: number;
  changed: number;
  calls: Array<ChangedCall>;
  unreachable_nodes: number;
  problems: Array<string>;
}
