// The phones of one account.
import {Badge, Card, type Tone} from "../../shared/components";
import {admin, now} from "../api/client";
import type {Contact, Presence, SipServer} from "../api/messages";
import {useQuery} from "../api/query";
import {Loaded} from "../ui/feedback";
import {Age, age, capitalized, count} from "../ui/format";
import {Facts, Table, type Column} from "../ui/layout";

const TONES: Record<string, Tone> = {available: "success", ringing: "warning", busy: "primary", disabled: "danger"};

export const PresenceBadges = ({presence: {state, messages}}: {presence: Presence}) => (
  <span class="actions">
    <Badge tone={TONES[state]}>{capitalized(state)}</Badge>
    {messages.new > 0 && <Badge>{count(messages.new, "new message")}</Badge>}
  </span>
);

export const phoneName = (contact: Contact) => contact.user_agent || "Unknown phone";

const COLUMNS: Column<Contact>[] = [
  {
    title: "Phone",
    cell: (contact) => (
      <>
        {phoneName(contact)}
        <small>{contact.uri}</small>
      </>
    ),
  },
  {
    title: "Source",
    cell: ({source, transport}) => (
      <>
        {source}
        <small>{transport}</small>
      </>
    ),
  },
  {title: "Node", optional: true, cell: ({node_id}) => node_id},
  {title: "Refreshed", optional: true, cell: ({refreshed_at}) => <Age at={refreshed_at} />},
  {title: "Expires", optional: true, cell: ({expires_at}) => `in ${age(Date.parse(expires_at) - now())}`},
];

export function Phones({id}: {id: string}) {
  const query = useQuery("live", () => admin("ListSIPPresence", {account_ids: [id]}));
  const presence = query.data?.items[0];
  return (
    <Card title="Phones" aside={presence && <PresenceBadges presence={presence} />} flush>
      <Loaded query={query}>
        {() => (
          <Table
            label="Phones"
            columns={COLUMNS}
            rows={presence?.contacts ?? []}
            empty="No phone is registered. Type the settings below into one."
          />
        )}
      </Loaded>
    </Card>
  );
}

const hostOf = (server?: SipServer) => server?.host || location.hostname;

function serverLine(server: SipServer) {
  const [address, {transport}] = [`${hostOf(server)}:${server.port}`, server];
  return (
    <div>{transport.startsWith("WS") ? `${transport.toLowerCase()}://${address}` : `${address} over ${transport}`}</div>
  );
}

export function PhoneSettings({user}: {user: string}) {
  const query = useQuery("revision", () => admin("ListSIPServer", {}));
  return (
    <Card title="Settings for the phone">
      <Loaded query={query}>
        {({items, domain}) => (
          <Facts
            facts={{
              Address: `sip:${user}@${domain || hostOf(items[0])}`,
              Username: user,
              [domain ? "Proxy" : "Server"]: items.map(serverLine),
            }}
          />
        )}
      </Loaded>
    </Card>
  );
}
