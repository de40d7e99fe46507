import assert from "node:assert/strict";
import {test} from "node:test";
import {fullPage} from "../src/console/calls/fullPage";

const PAGES = {
  first: {calls: [], next_page_token: "second", unreachable_nodes: 1, problems: ["behind"]},
  second: {calls: ["a"], next_page_token: "third", unreachable_nodes: 0},
  third: {calls: ["b", "c", "d"], next_page_token: "fourth", unreachable_nodes: 0},
};
const list = async ({page_token, limit}) => ({...PAGES[page_token], calls: PAGES[page_token].calls.slice(0, limit)});

test("short pages are joined, with their gaps", async () => {
  const joined = {calls: ["a", "b", "c"], next_page_token: "fourth", unreachable_nodes: 1, problems: ["behind"]};
  assert.deepEqual(await fullPage(list, "first", 3), joined);
});

test("a search that runs out of time keeps its token", async () => {
  assert.deepEqual(await fullPage(list, "first", 3, 0), PAGES.first);
});
