import assert from "node:assert/strict";
import {test} from "node:test";
import ATTRIBUTES from "../src/console/catalog/attributes.json";
import {ROOM_PER_CALLER, destinationOf, roomOf, withDestination} from "../src/console/catalog/destination";
import {RULE_SETTINGS, ruleForm} from "../src/console/catalog/ruleSettings";
import {withSetting} from "../src/console/catalog/setting";

const asSent = (rule) => JSON.parse(JSON.stringify(rule));
const UNRELATED = {
  team: "sales",
  "tandem.stream.url": "wss://notes.example",
  "tandem.stream.listen": "both",
  "tandem.voice.status_url": "https://crm.example",
};
const MENU_WITH_AGENT = {
  rule: {dispatch_rule_direct: {room_name: "lobby", pin: "1234"}},
  room_config: {max_participants: 9, agents: [{agent_name: "porter", metadata: "German"}]},
  attributes: {...UNRELATED, "tandem.voice.url": "https://ivr.example", "tandem.voice.method": "GET"},
};

test("the first field of each destination is enough to set it", () => {
  const inputs = {
    agent: [{agent_name: "x"}],
    bot: "x",
    twiml: "x",
    menu: "x",
    voicemail: "x",
    rule: "x",
    phone: "x",
    number: "x",
    rejection: "x",
    room: {dispatch_rule_direct: {room_name: "x"}},
  };
  for (const [kind, input] of Object.entries(inputs)) {
    const blank = withDestination(MENU_WITH_AGENT, kind);
    const rule = withSetting(blank, ruleForm(blank, kind)[0], input);
    assert.deepEqual(destinationOf(rule), {kind, target: "x", callback_url: ""});
    assert.equal(roomOf(rule.rule).isShared, kind === "room");
  }
});

test("another destination keeps the unrelated settings", () => {
  assert.deepEqual(asSent(withDestination(MENU_WITH_AGENT, "phone")), {
    rule: {dispatch_rule_individual: {room_prefix: "call", pin: "1234"}},
    room_config: {max_participants: 9},
    attributes: UNRELATED,
  });
});

test("returning to a destination restores it", () => {
  for (const kind of ["agent", "bot", "room", "rejection"]) {
    const other = withDestination(MENU_WITH_AGENT, kind);
    assert.deepEqual(asSent(withDestination(other, "twiml", MENU_WITH_AGENT)), MENU_WITH_AGENT);
  }
});

test("leaving a menu removes its keys, but keeps the hours and their trunk", () => {
  const hours = {"tandem.hours.closed": "number:+15105550123", "tandem.route.trunk": "ST_1"};
  const attributes = {...hours, "tandem.menu.prompt": "Press 1.", "tandem.menu.key.1": "rule:sales"};
  assert.deepEqual(withDestination({rule: ROOM_PER_CALLER, attributes}, "agent").attributes, hours);
});

test("a document has one field, as a greeting or as TwiML", () => {
  const rule = {attributes: {"tandem.voice.twiml": "<Response><Say>Hello</Say><Record/></Response>"}};
  const fields = (kind) => ruleForm(rule, kind).filter(({name}) => name === "tandem.voice.twiml");
  assert.deepEqual(
    [...fields("voicemail"), ...fields("twiml")].map(({type}) => type),
    ["greeting", "document"],
  );
});

test("a setting of another destination is shown only if it has a value", () => {
  const showsAgent = (rule) => ruleForm(rule, "twiml").some(({type}) => type === "agents");
  assert.equal(showsAgent(MENU_WITH_AGENT), true);
  assert.equal(showsAgent({rule: ROOM_PER_CALLER, room_config: {agents: []}}), false);
});

test("the form writes only attributes and choices that the node accepts", () => {
  for (const {name, options = {}} of RULE_SETTINGS.filter(({parent}) => parent === "attributes")) {
    const known = ATTRIBUTES.find((attribute) => attribute.name === name);
    assert(known?.places.includes("rule"), name);
    for (const choice of Object.keys(options).filter(Boolean))
      assert(known.values.includes(choice), `${name}=${choice}`);
  }
});
