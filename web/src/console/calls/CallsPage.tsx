import {X} from "lucide-preact";
import {Button, Card, Field, Segments} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {bindParameter, route, setParameters} from "../shell/location";
import {Loaded, MissingCalls} from "../ui/feedback";
import {Page, Pager} from "../ui/layout";
import {CallTable} from "./CallTable";

const PAGE_SIZE = 50;
/** Filters that links on other pages set. */
const LINKED_FILTERS = {reason: "Reason", room_name: "Room", trunk_id: "Trunk", rule_id: "Rule", node_id: "Node"};

export function CallsPage() {
  const {page, ...filter} = route.value.parameters;
  const query = useQuery("live", () => admin("ListCalls", {...filter, page_token: page, limit: PAGE_SIZE}), [
    filter,
    page,
  ]);
  const empty = Object.keys(filter).length > 0 ? "No call matches these filters." : "No calls yet.";
  return (
    <Page
      title="Calls"
      summary="The calls of all nodes, the latest first."
      actions={
        <Segments label="State" options={{"": "All", live: "Live", ended: "Ended"}} {...bindParameter("which")} />
      }
    >
      <div class="filters" role="search">
        <Field label="From" placeholder="Part of a number" {...bindParameter("from")} />
        <Field label="To" placeholder="Part of a number" {...bindParameter("to")} />
        <Field
          label="Direction"
          options={{"": "Both", inbound: "Inbound", outbound: "Outbound"}}
          {...bindParameter("direction")}
        />
        {Object.entries(LINKED_FILTERS).map(
          ([name, title]) =>
            filter[name] && (
              <Button icon={X} title="Remove this filter" onClick={() => setParameters({[name]: ""})}>
                <span class="text-wrap">
                  {title}: {filter[name]}
                </span>
              </Button>
            ),
        )}
      </div>
      <MissingCalls nodes={query.data?.unreachable_nodes} />
      <Card flush>
        <Loaded query={query}>{({calls}) => <CallTable calls={calls} empty={empty} />}</Loaded>
      </Card>
      <Pager next={query.data?.next_page_token} />
    </Page>
  );
}
