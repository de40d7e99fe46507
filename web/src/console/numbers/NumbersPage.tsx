import {Card, Field} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery, useSettled} from "../api/query";
import {DISPATCH_RULE} from "../catalog/kinds";
import {CreateLink} from "../catalog/ListPage";
import {useTrunkNames} from "../catalog/objects";
import {bindParameter, route} from "../shell/location";
import {Loaded, NotSearched, searchError} from "../ui/feedback";
import {Page, Pager} from "../ui/layout";
import {FirstSteps} from "./FirstSteps";
import {NumberTable} from "./NumberTable";

const PAGE_SIZE = 50;

export function NumbersPage() {
  const {search, trunk_id, page} = useSettled(route.value.parameters);
  const request = {search, trunk_id, page_token: page, limit: PAGE_SIZE};
  const query = useQuery("revision", () => admin("ListNumbers", request), [request]);
  const error = searchError(query.error, "search");
  const trunks = useTrunkNames(DISPATCH_RULE);
  const empty =
    search || trunk_id ? "No number matches these filters." : "No numbers yet. Add them to an inbound trunk.";
  return (
    <Page
      title="Numbers"
      summary="Where the calls to each of your phone numbers go."
      actions={<CreateLink kind={DISPATCH_RULE} />}
    >
      <FirstSteps />
      <div class="filters" role="search">
        <Field label="Search" placeholder="A number, or a part of it" error={error} {...bindParameter("search")} />
        <Field label="Trunk" options={[["", "Any"], ...trunks]} {...bindParameter("trunk_id")} />
      </div>
      <Card flush>
        {error ? (
          <NotSearched />
        ) : (
          <Loaded query={query}>{({items}) => <NumberTable rows={items} empty={empty} />}</Loaded>
        )}
      </Card>
      <Pager next={query.data?.next_page_token} />
    </Page>
  );
}
