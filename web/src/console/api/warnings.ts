// A node stores a setting that cannot work yet, and warns of it in its response.
import type {Problem} from "./messages";

/** The warnings of these methods are about partial results, which their pages report themselves. */
const READS = /\/(List|Get|Explain|Trace|WhatIf|Diff|ClusterStatus|ResolveName|Diagnose|Export|RunPolicyTests)/;

export const isWrite = (method: string, body: {dry_run?: boolean}) => !READS.test(method) && !body.dry_run;

/** Apply uses both places: the message for the draft's objects, and the header for other rules that the draft breaks. */
export function warningsOf(message: {warnings?: (string | Problem)[]}, headers: Headers) {
  const listed = message.warnings?.map((warning) => (typeof warning === "string" ? warning : warning.text)) ?? [];
  // A browser joins repeated headers with commas, which the texts contain too. So several warnings stay one text.
  const joined = headers.get("Tandem-Warning");
  return joined ? [...listed, joined] : listed;
}
