import assert from "node:assert/strict";
import {test} from "node:test";
import {percent} from "../src/console/ui/percent";
import {periodErrors, readTime, writeTime} from "../src/console/ui/times";

process.env.TZ = "Europe/Berlin";

test("a date is its whole day, also one of 23 hours", () => {
  assert.equal(readTime("2026-03-29", "start"), "2026-03-28T23:00:00.000Z");
  assert.equal(readTime("2026-03-29", "end"), "2026-03-29T21:59:59.999Z");
  assert.equal(readTime("2026-03-29", "instant"), undefined);
});

test("a time is its whole minute", () => {
  assert.equal(readTime("2026-01-05 17:51", "start"), "2026-01-05T16:51:00.000Z");
  assert.equal(readTime("2026-01-05T17:51", "end"), "2026-01-05T16:51:59.999Z");
  assert.equal(readTime("2026-01-05T17:51:17.250+02:00", "end"), "2026-01-05T15:51:17.250Z");
});

test("a link shows the text that was typed", () => {
  for (const text of ["2026-01-05", "2026-01-05 17:51", "2026-01-05 17:51:17"])
    for (const edge of ["start", "end"]) assert.equal(writeTime(readTime(text, edge), edge), text);
});

test("a wrong time is an error at its field", () => {
  for (const text of ["2026-02-30", "2026-01-05 24:00", "2026-01-05 17", "5.1.2026", "0026-01-05", "soon"])
    assert.match(periodErrors(text).since, /is not a time/, text);
  assert.match(periodErrors("2026-01-06", "2026-01-05").until, /before Since/);
  assert.deepEqual(periodErrors("2026-01-05", "2026-01-05"), {since: undefined, until: undefined});
});

test("only all is 100 %", () => {
  const shown = [1, 0.99999, 0.999, 0.5, 0.004].map((share) => parseFloat(percent(share)));
  assert.deepEqual(shown, [100, 99.9, 99.9, 50, 0.4]);
});
