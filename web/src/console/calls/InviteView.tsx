import {admin} from "../api/client";
import {Facts} from "../ui/layout";

interface Call {
  trunk_id: string;
  to: string;
  from?: string;
  forwarded_from?: string;
  is_withheld: boolean;
}

/** The parties of the INVITE that an outbound trunk would send. */
export async function explainInvite(call: Call) {
  const {request_uri, fields, next_hop, dtmf_method} = await admin("ExplainInvite", call);
  const lines = [["Request-URI", request_uri], ...fields.map(({name, value}) => [name, value])];
  const facts = Object.fromEntries(lines.map(([name, value]) => [name, <code>{value}</code>]));
  return <Facts facts={{...facts, "Sent to": next_hop, DTMF: dtmf_method}} />;
}
