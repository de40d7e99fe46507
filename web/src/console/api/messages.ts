// The API's messages in their JSON form. The proto files document their fields.
import type {AdminResponses as Responses, ApplyResponse, CallTransfer, DialAttempt} from "./generated/messages";

export type * from "./generated/messages";
export type {
  ClusterMember as Member,
  ClusterStatusResponse as ClusterStatus,
  CreateKeyResponse as CreatedKey,
  CreateProjectResponse as CreatedProject,
  EgressInfo as Recording,
  ExplainPlacementResponse as Placement,
  ExplainResponse as Explanation,
  GetCallStatsResponse as StatsResponse,
  GetVaultStatusResponse as VaultStatus,
  JoinTokenInfo as JoinToken,
  MoveCallResponse as CallMove,
  ParticipantInfo as Participant,
  SIPContact as Contact,
  SIPPresence as Presence,
  SIPServer as SipServer,
  WhatIfResponse as WhatIf,
} from "./generated/messages";

/** The parts of a response that say what it lacks. */
export interface Gaps {
  unreachable_nodes: number;
  problems?: string[];
}

/** Only attempts have a trunk. */
export type CallStep = (DialAttempt | CallTransfer) & {trunk_id?: string};
/** The response of `Apply` or `Rollback`. */
export type Plan = Pick<ApplyResponse, "changes" | "revision"> & Partial<ApplyResponse>;

/** Untyped, because the editor must preserve fields that it does not know. */
export type Settings = Record<string, any>;
/** The settings under the name of the object's kind, beside its options. */
export type CatalogObject = Record<string, Settings>;

export interface AdminResponses extends Omit<Responses, "GetObjects"> {
  GetObjects: Omit<Responses["GetObjects"], "objects"> & {objects: CatalogObject[]};
}
