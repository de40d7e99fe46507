import assert from "node:assert/strict";
import {test} from "node:test";
import {beginWrite} from "../src/console/api/requestKey";
import {dependsOn} from "../src/console/catalog/dependents";
import {countProblem, durationProblem, readCount, readLines, readNames} from "../src/console/forms/input";
import * as keys from "../src/console/keys/settings";
import {changedNumbers, formValues, readValues, settingsOf} from "../src/console/projects/settings";

test("a count is read exactly, or not at all", () => {
  for (const text of ["0.5", "1.5", "10k", "-1", "1e3", "1,000", "0x10", "1 0", "4294967296"]) {
    assert(countProblem(text), text);
    assert.throws(() => readCount(text, "Priority"), /^Error: Priority: /);
  }
  assert.deepEqual([" 20 ", "0", ""].map(readCount), [20, 0, undefined]);
  assert.deepEqual(["30", "0.5s", ""].map(durationProblem).map(Boolean), [true, false, false]);
});

test("a line is split only before the next number", () => {
  for (const text of ["+1 (415) 555-0100", "+49 30 100 .. +49 30 149", "+44 20*", "4,93023E+11", "030 1; 030 2"])
    assert.deepEqual(readLines(` ${text} `), [text]);
  for (const separator of [";", ",", " , ", "\r\n", "\n\n", " ", "\t"])
    assert.deepEqual(readLines(`+44 20 1${separator}+44 20 2`), ["+44 20 1", "+44 20 2"]);
  assert.deepEqual(readNames("DE, Acme backup,\n"), ["DE", "Acme backup"]);
});

test("a request has only the changed settings", () => {
  const asSent = (value) => JSON.parse(JSON.stringify(value));
  assert.deepEqual(settingsOf({rooms: 0, regions: ["any"]}), {limits: {rooms: 0}, regions: {values: []}});
  assert.deepEqual(
    asSent(keys.updateOf("k", {allowed_trunks: ["a"], allowed_destinations: ["none"], expires_at: ""})),
    {
      id: "k",
      limits: {allowed_trunks: {values: ["a"]}, allowed_destinations: {values: ["none"]}},
      never_expires: true,
    },
  );
  const stored = {numbers: ["+11", "+12"]};
  assert.deepEqual(changedNumbers(stored, {numbers: ["+12", "+13"]}), {add: ["+13"], remove: ["+11"]});
  assert.equal(changedNumbers(stored, {numbers: ["+13", "+12"]}), undefined);
  assert.equal(changedNumbers(stored, {numbers: ["+11"], name: "Ann"}), undefined);
});

test("a key's emptied list is none before it meets a colleague's change", () => {
  const initial = {...keys.formValues(), allowed_destinations: "DE"};
  const {allowed_destinations, allowed_trunks} = keys.readValues({...initial, allowed_destinations: " "}, initial);
  assert.deepEqual([allowed_destinations, allowed_trunks], [["none"], []]);
});

test("only the word any lifts a project's limit to regions", () => {
  assert.throws(() => readValues(formValues(), {...formValues(), regions: "eu"}), /write any/);
});

test("a write keeps its key until its outcome is known", () => {
  const items = new Map();
  const storage = {getItem: (key) => items.get(key), setItem: items.set.bind(items)};
  const begin = (method, now = 0) => beginWrite(`Admin/${method}`, {password: "hunter2"}, storage, now);
  const notApplied = {code: "unavailable", meta: {applied: "no"}};
  assert.equal(begin("CreateKey").end(notApplied), true);

  const first = begin("CreateKey");
  assert.equal(first.end({code: "deadline_exceeded", meta: {applied: "unknown"}}), false);
  assert.doesNotMatch(String([...items.values()]), /hunter2/);
  assert.equal(begin("CreateKey").end(notApplied), false);
  begin("DeleteWebhook").end();
  const late = begin("CreateKey", 3_600_000);
  assert.deepEqual([late.key, late.end()], [first.key, true]);
  assert.notEqual(begin("CreateKey").key, first.key);

  const update = begin("UpdateKey");
  update.end({code: "disconnected"});
  const reversed = begin("UpdateKey", 3_600_000);
  assert.notEqual(reversed.key, update.key);
  begin("RevokeKey", 3_600_000).end();
  assert.notEqual(begin("UpdateKey", 3_600_000).key, reversed.key);
});

test("the users of a trunk, an account and a rule are found", () => {
  const attributes = {
    "tandem.ring.accounts": "joann, bob",
    "tandem.menu.key.1": "account:101",
    "tandem.wait.fallback": "rule:v1=9,v2=1",
    "tandem.route.trunk": "ST_out",
  };
  const user = {dispatch_rule: {trunk_ids: ["ST_in"], attributes}};
  for (const [object, id, expected] of [
    [{inbound_trunk: {}}, "ST_in", true],
    [{outbound_trunk: {}}, "ST_out", true],
    [{outbound_trunk: {}}, "ST_other", false],
    [{account: {user: "bob"}}, "SA_1", true],
    [{account: {user: "cem", number: "101"}}, "SA_2", true],
    [{account: {user: "ann"}}, "SA_3", false],
    [{dispatch_rule: {name: "v2"}}, "SDR_1", true],
    [{dispatch_rule: {name: ""}}, "SDR_2", false],
  ])
    assert.equal(dependsOn(user, object, id), expected, id);
});
