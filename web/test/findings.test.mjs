import assert from "node:assert/strict";
import {test} from "node:test";
import {
  findFailing,
  findLossyTrunks,
  findWorseTrunks,
  isNews,
  reachabilityOf,
} from "../src/console/statistics/findings";

function trunk(key, calls, changes = {}) {
  const good = {asr: 0.8, ner: 0.98, pdd_seconds: 1.5, mos: 4.35, packet_loss: 0.001};
  return {key, stats: {attempts: String(calls), answered: String(calls), ...good, ...changes}};
}

const goodTrunks = (calls) => Array.from({length: 9}, (_, n) => trunk(`good${n}`, calls));
const named = (present, past = []) =>
  [...findWorseTrunks(present, past)].map(([id, findings]) => `${id}: ${findings.map(({measure}) => measure)}`);

test("one lossy trunk among nine good ones is named after three calls, without a past", () => {
  const present = [...goodTrunks(3), trunk("lossy", 3, {packet_loss: 0.09, mos: 3.45})];
  assert.deepEqual(named(present), ["lossy: packet_loss,mos"]);
  assert.deepEqual(findWorseTrunks(present, []).get("lossy")[0].usual, {value: 0.001, source: "others"});
});

test("one bad call names its trunk only for lost packets, and only for more than a few", () => {
  const bad = {packet_loss: 0.09, mos: 1, ner: 0, asr: 0};
  assert.deepEqual(named([trunk("new", 1, {...bad, minutes: 2 / 60})]), ["new: packet_loss"]);
  assert.deepEqual(named([trunk("new", 1, {...bad, minutes: 1 / 60})]), []);
  assert.deepEqual(named([trunk("new", 1, {packet_loss: 0.02, minutes: 10})]), []);
});

test("the packets of a trunk's latest calls are judged together", () => {
  const call = (trunk_id, received, lost) => ({
    trunk_id,
    media: {packets_received: `${received}`, packets_lost: `${lost}`},
  });
  const calls = [
    [call("lossy", 91, 9), {trunk_id: "lossy"}],
    [call("short", 10, 4), call("", 91, 9)],
    [call("mostly good", 91, 9), call("mostly good", 900, 0)],
  ];
  assert.deepEqual([...findLossyTrunks(calls.flat())], [["lossy", {measure: "packet_loss", value: 0.09, calls: 1}]]);
});

test("fixed limits apply even if all trunks have always been bad", () => {
  const bad = ["a", "b", "c"].map((key) => trunk(key, 50, {packet_loss: 0.09}));
  assert.deepEqual(named(bad, bad), ["a: packet_loss", "b: packet_loss", "c: packet_loss"]);
});

test("a trunk without answers is failing", () => {
  const failing = trunk("failing", 12, {answered: "0", asr: 0, ner: 0, mos: undefined, packet_loss: null});
  assert.deepEqual(named([failing]), ["failing: ner,asr"]);
});

test("a small difference needs twenty calls", () => {
  const past = [trunk("a", 500)];
  assert.deepEqual(named([trunk("a", 19, {ner: 0.8})], past), []);
  assert.deepEqual(named([trunk("a", 20, {ner: 0.8})], past), ["a: ner"]);
});

test("the own past has priority over other trunks", () => {
  const overseas = trunk("overseas", 100, {pdd_seconds: 5});
  assert.deepEqual(named([...goodTrunks(100), overseas]), ["overseas: pdd_seconds"]);
  assert.deepEqual(named([...goodTrunks(100), overseas], [overseas]), []);
});

test("ASR is compared only with the own past", () => {
  const present = [...goodTrunks(100), trunk("campaign", 100, {asr: 0.3})];
  assert.deepEqual(named(present), []);
  assert.deepEqual(named(present, [trunk("campaign", 100)]), ["campaign: asr"]);
});

test("the last hour is shown beside the period only if it is worse", () => {
  const loss = (value) => ({measure: "packet_loss", value});
  assert(isNews(loss(0.09), [loss(0.015)]));
  assert(isNews(loss(0.09), [{measure: "mos", value: 3}]));
  assert(!isNews(loss(0.09), [loss(0.085)]));
});

test("calls without a trunk are not judged", () => {
  assert.deepEqual(named([trunk("", 100, {ner: 0})]), []);
});

test("probes of several gateways", () => {
  const probe = (...states) => ({fault: "", targets: states.map((state) => ({state}))});
  assert.equal(reachabilityOf([probe("up"), probe("unknown")]), "up");
  assert.equal(reachabilityOf([probe("up"), probe("down")]), "partly down");
  assert.equal(reachabilityOf([probe("down"), {...probe(), fault: "no such host"}]), "down");
  assert.equal(reachabilityOf([{...probe("up"), registration: {state: "failed"}}]), "unregistered");
  assert.equal(reachabilityOf([probe("unknown")]), undefined);
});

test("a dead application is named, and its trunk is not", () => {
  const dead = trunk("a", 30, {answered: "0", asr: 0, ner: 1, application_failures: "30"});
  const rare = trunk("b", 30, {application_failures: "1"});
  assert.deepEqual(named([dead], [trunk("a", 100)]), []);
  assert.deepEqual(findFailing([dead, rare], "application_failures"), [dead]);
});
