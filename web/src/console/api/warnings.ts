// A node stores a setting that cannot work yet, and warns of it in its response.
import type {Problem} from "./messages";

/** The warnings of these methods are about partial results, which their pages report themselves. */
const READS = /\/(List|Get|Explain|Trace|WhatIf|Diff|Diagnose|ClusterStatus)/;

export const isWrite = (method: string, body: {dry_run?: boolean}) => !READS.test(method) && !body.dry_run;

/** Prefers the message's own list, because the headers are limited in number and to ASCII. */
export function warningsOf(message: {warnings?: (string | Problem)[]}, headers?: Headers) {
  if (message.warnings?.length) {
    return message.warnings.map((warning) => (typeof warning === "string" ? warning : warning.text));
  }
  // A browser joins repeated headers with commas.
  return headers?.get("Tandem-Warning")?.split(/(?<=\.), /) ?? [];
}
