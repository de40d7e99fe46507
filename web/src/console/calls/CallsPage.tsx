import {Card, Segments} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery, useSettled} from "../api/query";
import {ScopePicker} from "../projects/scope";
import {bindParameter, route, type Parameters} from "../shell/location";
import {Loaded, Missing, NotSearched, searchError} from "../ui/feedback";
import {Page, Pager} from "../ui/layout";
import {CallSearch, requestOf, timeErrors} from "./CallSearch";
import {CallTable} from "./CallTable";
import {useExport} from "./Export";
import {FeedCommand} from "./FeedCommand";
import {fullPage} from "./fullPage";

const PAGE_SIZE = 50;
const LIVE_STATES = ["live", "ringing", "active"];

export function CallsPage() {
  const {page: page_token, number, sip_call_id, ...chosen} = route.value.parameters;
  const filter: Parameters = {...chosen, ...useSettled({number, sip_call_id})};
  const hasWrongTime = Object.values(timeErrors(chosen)).some(Boolean);
  const isFiltered = Object.values(filter).some(Boolean);
  // A search may read millions of stored calls, so it is repeated less often.
  const refresh = isFiltered && !LIVE_STATES.includes(filter.which ?? "") ? "slow" : "live";
  const load = async () => {
    if (hasWrongTime) return undefined;
    const request = await requestOf(filter);
    return fullPage((page) => admin("ListCalls", {...request, ...page}), page_token, PAGE_SIZE);
  };
  const query = useQuery(refresh, load, [filter, page_token]);
  const numberError = searchError(query.error, "number");
  const isBlocked = hasWrongTime || Boolean(numberError);
  const exporting = useExport(() => requestOf({...chosen, number, sip_call_id}), isBlocked);
  const none = isFiltered ? "No call matches these filters." : "No calls yet.";
  const empty = query.data?.next_page_token ? "No match so far. The next page searches earlier calls." : none;
  return (
    <Page
      title="Calls"
      summary="The calls of all nodes, the latest first."
      actions={
        <>
          <ScopePicker />
          <Segments label="State" options={{"": "All", live: "Live", ended: "Ended"}} {...bindParameter("which")} />
          {exporting.buttons}
        </>
      }
    >
      <CallSearch listed={query.data?.calls ?? []} numberError={numberError} />
      {exporting.report}
      <Missing gaps={query.data} />
      <Card flush>
        {isBlocked ? (
          <NotSearched />
        ) : (
          <Loaded query={query}>{(page) => <CallTable calls={page!.calls} empty={empty} />}</Loaded>
        )}
      </Card>
      <Pager next={query.data?.next_page_token} />
      <FeedCommand />
    </Page>
  );
}
