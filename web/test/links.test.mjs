import assert from "node:assert/strict";
import {test} from "node:test";
import {branchesOf, captionOf, linksFrom, targetNames} from "../src/console/paths/links";

function rule(name, settings) {
  const attributes = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`tandem.${key}`, value]));
  return {sip_dispatch_rule_id: `SDR_${name}`, name, attributes};
}

function outline(branches, indent = "") {
  return branches.flatMap(({link, branches, isRepeated}) => [
    `${indent}${link.condition}: ${link.next_rule_name || link.destination.kind}${isRepeated ? " again" : ""}`,
    ...outline(branches, `${indent}  `),
  ]);
}

test("each rule unfolds once, at its nearest link", () => {
  const rules = [
    rule("main", {"menu.key.1": "rule:sales", "menu.key.2": "rule:SDR_help", "menu.key.*": "rule:main"}),
    rule("sales", {"wait.timeout": "1m", "wait.fallback": "rule:help"}),
    rule("help", {"hours.closed": "account:ann", "voice.twiml": "<Response><Redirect>rule:end</Redirect></Response>"}),
    rule("end", {"route.forward": "number:1"}),
  ];
  assert.deepEqual(outline(branchesOf(linksFrom(rules[0], rules).links, "SDR_main")), [
    "key 1: sales",
    "  after 1m: help again",
    "key 2: help",
    "  while closed by hand: phone",
    "  by the TwiML: end",
    "key *: main again",
  ]);
});

test("a long chain is cut off", () => {
  const rules = Array.from({length: 100}, (_, n) => rule(`r${n}`, {"route.forward": `rule:r${n + 1}`}));
  const {links, has_more_links} = linksFrom(rules[0], rules);
  assert.deepEqual([links.length, has_more_links], [64, true]);
});

test("a rule without a name of its own is named by its id", () => {
  const rules = ["night", "day", "day ", ""].map((name, id) => ({name, sip_dispatch_rule_id: `SDR_${id}`}));
  assert.deepEqual(targetNames(rules), ["night", "SDR_1", "SDR_2", "SDR_3"]);
});

test("only the timeout of a wait is worded as no answer", () => {
  const caption = (settings) => captionOf(linksFrom(rule("a", {...settings, "wait.fallback": "agent:b"}), []).links[0]);
  assert.equal(caption({"wait.timeout": "10s", "wait.silence": "20s"}), "no answer in 10s, or after 20s of silence");
  assert.equal(caption({"wait.silence": "20s"}), "after 20s of silence");
});
