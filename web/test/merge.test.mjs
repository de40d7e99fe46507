import assert from "node:assert/strict";
import {test} from "node:test";
import {rebase} from "../src/console/catalog/rebase";
import {Merge} from "../src/console/forms/merge";

const asSent = (value) => JSON.parse(JSON.stringify(value));

function merged(base, mine, theirs, choices = {}) {
  const merge = new Merge(choices);
  const value = merge.value({base, mine, theirs});
  return {value, conflicts: merge.conflicts};
}

const rule = (attributes, rest) => ({dispatch_rule: {rule: {dispatch_rule_individual: {}}, attributes, ...rest}});

test("changes of different fields both stay", () => {
  const base = {name: "a", limits: null, attributes: {prompt: "Hi", hours: "9-17", old: "x"}};
  const mine = {name: "a", limits: {calls: 1}, attributes: {prompt: "Hello", hours: "9-17"}};
  const theirs = {name: "b", limits: {minutes: 2}, attributes: {prompt: "Hi", hours: "8-18", old: "x"}};
  assert.deepEqual(asSent(merged(base, mine, theirs)), {
    value: {name: "b", limits: {calls: 1, minutes: 2}, attributes: {prompt: "Hello", hours: "8-18"}},
    conflicts: [],
  });
});

test("changes of different entries both stay", () => {
  for (const [base, mine, theirs, expected] of [
    ["ab", "abc", "abd", "abdc"],
    ["abc", "bc", "abcd", "bcd"],
    ["abc", "xbc", "aby", "xby"],
    ["abc", "cab", "abcd", "cabd"],
    ["abc", "abcd", "cab", "cabd"],
    ["ab", "abc", "abcd", "abcd"],
    ["", "a", "b", "ba"],
  ])
    assert.deepEqual(merged([...base], [...mine], [...theirs]), {value: [...expected], conflicts: []});
});

test("a list is a conflict if both replace one entry, or if only together they empty it", () => {
  assert.equal(merged(["a", "b"], ["a", "x"], ["a", "y"]).conflicts.length, 1);
  assert.equal(merged(["a", "b"], ["a"], ["b"]).conflicts.length, 1);
});

test("a list that one has opened to all is not narrowed by the entry of the other", () => {
  assert.equal(merged(["a"], ["any"], ["a", "b"]).conflicts.length, 1);
  assert.equal(merged(["a"], ["a", "b"], []).conflicts.length, 1);
});

test("a list that one has opened to all does not swallow the removal of the other", () => {
  assert.equal(merged(["a", "b"], ["any"], ["a"]).conflicts.length, 1);
  assert.equal(merged(["a", "b"], ["a"], []).conflicts.length, 1);
  assert.equal(merged(["a", "b"], ["none"], []).conflicts.length, 1);
  assert.deepEqual(merged(["a", "b"], ["any"], []), {value: ["any"], conflicts: []});
});

test("two new orders of regions are a conflict", () => {
  const regions = (...lists) => merged(...lists.map((list) => ({regions: [...list]})));
  assert.equal(regions("ab", "axb", "yab").conflicts.length, 1);
  assert.deepEqual(regions("ab", "ba", "aby"), {value: {regions: [..."bay"]}, conflicts: []});
});

test("a choice holds only for the value that the user has seen", () => {
  const [{id, path}] = merged({name: "a"}, {name: "b"}, {name: "c"}).conflicts;
  assert.deepEqual(path, ["name"]);
  assert.equal(merged({name: "a"}, {name: "b"}, {name: "c"}, {[id]: "theirs"}).value.name, "c");
  assert.equal(merged({name: "a"}, {name: "b"}, {name: "c"}, {[id]: "mine"}).value.name, "b");
  assert.notEqual(merged({name: "a"}, {name: "b"}, {name: "d"}).conflicts[0].id, id);
});

test("the targets of a route set merge one by one", () => {
  const routes = (...targets) => [{prefix: "+49", targets}];
  const a = {trunk_id: "a", weight: 1};
  const b = {trunk_id: "b", weight: 1};
  const heavy = {...a, weight: 3};
  assert.deepEqual(merged(routes(a), routes(heavy), routes(a, b)), {value: routes(heavy, b), conflicts: []});
  assert.equal(merged(routes(a, b), routes(heavy, b), routes(b)).conflicts.length, 1);
});

test("a target or a key that both have moved is a conflict", () => {
  const route = (prefix, ...trunks) => ({prefix, targets: trunks.map((trunk_id) => ({trunk_id}))});
  const moved = (...prefixes) => ({routes: [route("+49", "b"), ...prefixes.map((prefix) => route(prefix, "a"))]});
  const base = {routes: [route("+49", "a", "b")]};
  for (const [mine, theirs] of [
    [["+41"], ["+43"]],
    [["+41"], []],
    [[], ["+43"]],
  ])
    assert.equal(merged(base, moved(...mine), moved(...theirs)).conflicts.length, 1);
  const menu = (key, more) => ({attributes: {[`tandem.menu.key.${key}`]: "rule:sales", ...more}});
  assert.equal(merged(menu(4), menu(1), menu(2)).conflicts.length, 1);
  assert.deepEqual(merged(menu(4), menu(1), menu(1, {team: "a"})), {value: menu(1, {team: "a"}), conflicts: []});
});

test("the accounts of a ring group merge one by one", () => {
  const [base, mine, theirs] = ["ann,bob", "ann,bob,cem", "bob"].map((users) => rule({"tandem.ring.accounts": users}));
  assert.deepEqual(rebase({base, mine, theirs}, {}), {
    object: rule({"tandem.ring.accounts": "bob,cem"}),
    conflicts: [],
  });
});

test("two new destinations are one conflict, and the chosen one stands alone", () => {
  const versions = {
    base: rule({}, {room_config: {agents: [{agent_name: "porter"}]}}),
    mine: rule({"tandem.ring.accounts": "ann"}, {room_config: {}}),
    theirs: rule({"tandem.stream.url": "wss://bot.example", team: "sales"}, {room_config: {}}),
  };
  const [{id}, ...others] = rebase(versions, {}).conflicts;
  assert.deepEqual(others, []);
  const attributesFor = (side) => asSent(rebase(versions, {[id]: side}).object.dispatch_rule.attributes);
  assert.deepEqual(attributesFor("mine"), {"tandem.ring.accounts": "ann", team: "sales"});
  assert.deepEqual(attributesFor("theirs"), {"tandem.stream.url": "wss://bot.example", team: "sales"});
});

test("two new passwords are a conflict, although both read as stored", () => {
  const stored = {account: {user: "ann", password: "${stored}"}};
  const conflictsOf = (account) =>
    rebase({base: stored, mine: {account}, theirs: stored}, {}, [["account", "password"]]).conflicts.length;
  assert.equal(conflictsOf({user: "ann", password: "new"}), 1);
  assert.equal(conflictsOf({user: "anna", password: "${stored}"}), 0);
});
