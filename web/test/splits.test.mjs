import assert from "node:assert/strict";
import {test} from "node:test";
import {linksFrom} from "../src/console/paths/links";
import {withCreated} from "../src/console/rules/exits";
import {formatSplit, parseSplit} from "../src/console/rules/splits";

const rule = (name, attributes) => ({sip_dispatch_rule_id: `SDR_${name}`, name, attributes});

test("a split survives the form, also while it is incomplete", () => {
  for (const text of ["v1=9,v2=1@eu", "a=b=1,c@d=2", "v1=,=1"]) assert.equal(formatSplit(parseSplit(text)), text);
  for (const text of ["", "night", "a=b", "v1=9,v2"]) assert.equal(parseSplit(text), undefined);
});

test("each rule of a split has a link, in the node's words", () => {
  const rules = [
    rule("main", {"tandem.route.forward": "rule:a=9,b=1@eu"}),
    rule("a", {"tandem.menu.key.1": "rule:b=1,c=2", "tandem.menu.key.2": "rule:tier=1"}),
    ...["b", "c", "tier=1"].map((name) => rule(name, {})),
  ];
  assert.deepEqual(
    linksFrom(rules[0], rules).links.map((link) => `${link.next_rule_name} ${link.condition}`),
    [
      "a 100% of callers, 90% in eu",
      "b 10% of callers in eu",
      "b key 1: 33.33% of callers",
      "c key 1: 66.67% of callers",
      "tier=1 key 2",
    ],
  );
});

test("a new rule joins a split", () => {
  const exit = "tandem.hours.closed";
  const after = (former) => withCreated({attributes: {[exit]: former}}, exit, "rule:new").attributes[exit];
  assert.equal(after("rule:old=9,=2@eu"), "rule:old=9,new=2@eu");
  assert.equal(after("rule:old=9"), "rule:old=9,new=1");
  assert.equal(after("rule:old"), "rule:new");
});
