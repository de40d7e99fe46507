import assert from "node:assert/strict";
import {test} from "node:test";
import {summarize} from "../src/console/history/summary";
import {changedNumbers, formValues} from "../src/console/projects/settings";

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

test("only a reordered list of numbers is sent whole", () => {
  const before = {...formValues(), numbers: "+11\n+12"};
  assert.deepEqual(changedNumbers(before, {...before, numbers: "+12\n+13"}), {add: ["+13"], remove: ["+11"]});
  assert.equal(changedNumbers(before, {...before, numbers: "+13\n+12"}), undefined);
  assert.equal(changedNumbers(before, {...before, numbers: "+11", name: "Ann"}), undefined);
});
