import {Card} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {Copyable} from "../ui/Copyable";
import {Loaded, Warnings} from "../ui/feedback";
import {Facts} from "../ui/layout";

const copyable = (texts: string[]) => texts.some(Boolean) && texts.map((text) => <Copyable text={text} />);

/** Without `inboundTrunk`, only the values for the carrier's firewall. `sourceIp` is that of an outbound trunk. */
export function CarrierCard({inboundTrunk, sourceIp}: {inboundTrunk?: string; sourceIp?: string}) {
  const query = useQuery("slow", () => admin("GetCarrierSettings", {trunk_id: inboundTrunk}));
  return (
    <Card title="What to give your carrier">
      <Loaded query={query}>
        {({uris, username, source_ips, rtp_ports, notes}) => (
          <>
            <Facts
              facts={{
                "Send calls to (origination URI)": inboundTrunk && copyable(uris.map(({uri}) => uri)),
                Username: copyable([username]),
                "Allow these IP addresses": copyable(sourceIp ? [...new Set([sourceIp, ...source_ips])] : source_ips),
                "UDP ports for audio (RTP)": copyable(rtp_ports),
              }}
            />
            <Warnings texts={notes} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
