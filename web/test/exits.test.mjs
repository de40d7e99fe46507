import assert from "node:assert/strict";
import {test} from "node:test";
import {RING_ACCOUNTS, WAIT_FALLBACK, withCreated, withTarget, withTargetOnly} from "../src/console/rules/exits";
import {ringingAdvice} from "../src/console/rules/ringing";

const asSent = (value) => JSON.parse(JSON.stringify(value));

test("the trunk of a fallback goes with its number", () => {
  const attributes = {[WAIT_FALLBACK]: "number:1", "tandem.wait.trunk": "ST_1"};
  assert.equal(withTarget(attributes, WAIT_FALLBACK, "number:12")["tandem.wait.trunk"], "ST_1");
  assert.deepEqual(asSent(withTarget(attributes, WAIT_FALLBACK, undefined)), {});
});

test("a new account rings beside the others", () => {
  const {attributes} = withCreated({attributes: {[RING_ACCOUNTS]: "ann, bob"}}, RING_ACCOUNTS, "account:cy");
  assert.deepEqual(attributes, {[RING_ACCOUNTS]: "ann,bob,cy"});
});

test("a rule that is only a target selects no calls", () => {
  const rule = withTargetOnly({numbers: ["1"], trunk_ids: ["ST_1"], inbound_numbers: ["2"]}, true);
  assert.deepEqual(rule, {numbers: [], trunk_ids: [], inbound_numbers: [], attributes: {"tandem.target_only": "true"}});
});

test("the form says what happens when phones do not answer", () => {
  for (const [destination, settings, title] of [
    ["phone", {"ring.accounts": "ann"}, /ring once/],
    ["phone", {"ring.accounts": "ann", "wait.music": "default"}, /hung up on at once/],
    ["phone", {"ring.accounts": "ann", target_only: "true"}, /hung up on at once/],
    ["phone", {target_only: "true"}, /^$/],
    ["phone", {"wait.music": "default", "wait.timeout": "1m"}, /again and again for 1m/],
    ["phone", {"wait.music": "default", "ring.fallback": "agent:a"}, /^$/],
    ["phone", {"wait.timeout": "1m", "ring.fallback": "agent:a"}, /do not ring again/],
    ["menu", {"menu.key.1": "account:ann"}, /hung up on at once/],
    ["menu", {"menu.key.1": "account:"}, /^$/],
    ["menu", {"menu.key.1": "rule:sales"}, /^$/],
    ["agent", {"wait.music": "default"}, /^$/],
  ]) {
    const attributes = Object.fromEntries(Object.entries(settings).map(([name, value]) => [`tandem.${name}`, value]));
    assert.match(ringingAdvice({attributes}, destination)?.title ?? "", title);
  }
});
