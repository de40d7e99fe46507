import assert from "node:assert/strict";
import {test} from "node:test";
import {summarize} from "../src/console/history/summary";
import {listChange} from "../src/console/history/listChange";

const change = (action, kind, name, ...paths) => ({
  action,
  kind,
  name,
  id: "id",
  fields: paths.map((path) => ({path})),
});

test("a summary has the outcome of a guard", () => {
  const end = {action: "end", kind: "guard", id: "7", fields: [{path: "outcome", after: '"undone"'}]};
  assert.equal(
    summarize({changes: [change("update", "dispatch_rule", "desk"), end], changes_left_out: 0}),
    "Updated dispatch rule desk, ended the guard of revision 7 (undone)",
  );
});

test("a summary names the objects", () => {
  const changes = [
    change("update", "project", "Ann", "numbers", "limits.rooms"),
    change("delete", "dispatch_rule", "night"),
  ];
  assert.equal(
    summarize({changes, changes_left_out: 0}),
    "Updated project Ann (numbers, rooms), deleted dispatch rule night",
  );
  const many = ["a", "b", "c", "d"].map((name) => change("create", "account", name));
  assert.equal(
    summarize({changes: many, changes_left_out: 5}),
    "Created account a, created account b, created account c and 6 more",
  );
});

test("a summary says what has happened to a project or a node", () => {
  const set = (action, kind, id, path, value) => ({action, kind, id, fields: [{path, after: JSON.stringify(value)}]});
  const used = set("update", "join_token", "JT_1", "used", 1);
  const forgotten = set("update", "node_key", "4", "state", "forgotten");
  const closed = {...set("update", "project", "p-u4g9", "state", "closed"), name: "Ann"};
  for (const [changes, expected] of [
    [[change("create", "project", "Ann"), change("create", "api_key", "first key")], "Created project Ann"],
    [[closed, change("delete", "api_key", "first key")], "Closed project Ann"],
    [[used, set("update", "node", "4", "stage", "admitted")], "Admitted node 4"],
    [[set("update", "node", "4", "stage", "joined")], "Node 4 joined"],
    [[{action: "delete", kind: "node", id: "4", fields: []}, forgotten], "Removed node 4"],
    [[change("delete", "api_key", "billing")], "Revoked API key billing"],
  ])
    assert.equal(summarize({changes, changes_left_out: 0}), expected);
});

test("a changed list shows only the entries that differ", () => {
  const numbers = Array.from({length: 300}, (_, index) => `+4930${1000 + index}`);
  const of = (before, after) => listChange(JSON.stringify(before), JSON.stringify(after));
  assert.deepEqual(of(numbers, numbers.toSpliced(7, 1)), {
    removed: ["+49301007"],
    added: [],
    kept: 299,
    newOrder: undefined,
  });
  assert.deepEqual(of(["eu", "us"], ["us", "eu"]).newOrder, ["us", "eu"]);
  assert.deepEqual(listChange('["a"]', "").removed, ["a"]);
  assert.equal(listChange('"a"', '"b"'), undefined);
  assert.equal(listChange("", "(secret)"), undefined);
});
