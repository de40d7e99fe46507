import {useState} from "preact/hooks";
import {Button, Card, Field} from "../../shared/components";
import {admin} from "../api/client";
import type {Presence} from "../api/messages";
import {useQuery} from "../api/query";
import {ACCOUNT} from "../catalog/kinds";
import {CreateLink} from "../catalog/ListPage";
import {ObjectLink} from "../catalog/ObjectLink";
import {bindParameter, route} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {abridged} from "../ui/format";
import {Page, Table, type Column} from "../ui/layout";
import {PresenceBadges, phoneName} from "./Phones";

const PAGE_SIZE = 50;
const STATES = {
  "": "All",
  registered: "Registered",
  available: "Available",
  ringing: "Ringing",
  busy: "Busy",
  offline: "Offline",
  disabled: "Disabled",
};

const COLUMNS: Column<Presence>[] = [
  {
    title: "User",
    cell: ({sip_account_id, user, name}) => (
      <>
        <ObjectLink kind={ACCOUNT.name} id={sip_account_id} name={user} />
        <small>{name}</small>
      </>
    ),
  },
  {title: "Number", cell: ({number}) => number},
  {title: "State", cell: (presence) => <PresenceBadges presence={presence} />},
  {title: "Phones", optional: true, cell: ({contacts}) => abridged(contacts.map(phoneName))},
];

/** The node searches and pages, because it may have 100,000 accounts. */
function AccountList({search, state}: {search: string; state: string}) {
  // The last user of each earlier page.
  const [cursors, setCursors] = useState<string[]>([]);
  const page = {limit: PAGE_SIZE, after_id: cursors.at(-1)};
  const query = useQuery("live", () => admin("ListSIPPresence", {search, state, page}), [page]);
  const next = query.data?.next_page;
  return (
    <Card flush>
      <Loaded query={query}>
        {({items}) => (
          <Table
            label="Accounts"
            columns={COLUMNS}
            rows={items}
            keyOf={({user}) => user}
            empty={search || state ? "Nothing matches the search." : "No accounts yet."}
          />
        )}
      </Loaded>
      {(next || cursors.length > 0) && (
        <div class="card-footer actions justify-content-end">
          {cursors.length > 0 && <Button onClick={() => setCursors(cursors.slice(0, -1))}>Previous</Button>}
          {next && <Button onClick={() => setCursors([...cursors, next.after_id])}>Next</Button>}
        </div>
      )}
    </Card>
  );
}

export function AccountsPage({title, summary}: {title: string; summary: string}) {
  const {search = "", state = ""} = route.value.parameters;
  return (
    <Page title={title} summary={summary} actions={<CreateLink kind={ACCOUNT} />}>
      <div class="filters" role="search">
        <Field label="Search" placeholder="User, name or number" {...bindParameter("search")} />
        <Field label="State" options={STATES} {...bindParameter("state")} />
      </div>
      <AccountList key={`${state} ${search}`} search={search.trim()} state={state} />
    </Page>
  );
}
