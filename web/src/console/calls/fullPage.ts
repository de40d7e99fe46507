// A node reads a bounded number of stored calls for one request, so a page of ListCalls may be short and not the last.
import type {Call, Gaps} from "../api/messages";

/** After this time the user gets the calls so far, and a link to the next page. */
const SEARCH_MS = 10_000;

type Page = {calls: Call[]; next_page_token: string} & Gaps;
type List = (page: {page_token?: string; limit: number}) => Promise<Page>;

/** Follows the tokens of short pages until it has `limit` calls. */
export async function fullPage(list: List, page_token: string | undefined, limit: number, searchMs = SEARCH_MS) {
  const deadline = performance.now() + searchMs;
  let all = await list({page_token, limit});
  while (all.next_page_token && all.calls.length < limit && performance.now() < deadline) {
    const page = await list({page_token: all.next_page_token, limit: limit - all.calls.length});
    all = {
      calls: [...all.calls, ...page.calls],
      next_page_token: page.next_page_token,
      unreachable_nodes: Math.max(all.unreachable_nodes, page.unreachable_nodes),
      problems: [...new Set([...(all.problems ?? []), ...(page.problems ?? [])])],
    };
  }
  return all;
}
