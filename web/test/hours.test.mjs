import assert from "node:assert/strict";
import {test} from "node:test";
import {dateIn, formatWeek, isClosedOn, parseWeek, withDay, withNewPeriod, withToday} from "../src/console/rules/hours";

const OFFICE = {days: [0, 1, 2, 3, 4], from: "09:00", to: "17:00"};
const textOf = (...periods) => formatWeek({periods, exceptions: ""});

test("neighbouring days become ranges", () => {
  assert.equal(textOf(withDay(withDay(OFFICE, 3, false), 6, true)), "Mo-We,Fr,Su 09:00-17:00");
});

test("times that may share a day add to each other", () => {
  const saturday = {days: [5], from: "10:00", to: "14:00"};
  assert.equal(textOf(OFFICE, saturday), "Mo-Fr 09:00-17:00; Sa 10:00-14:00");
  assert.equal(textOf(OFFICE, {days: [3], from: "18:00", to: "20:00"}), "Mo-Fr 09:00-17:00, Th 18:00-20:00");
  assert.equal(textOf({days: [4], from: "22:00", to: "02:00"}, saturday), "Fr 22:00-02:00, Sa 10:00-14:00");
});

test("holidays survive an edit of the week", () => {
  const week = withNewPeriod(parseWeek("Mo-Fr 09:00-17:00; Dec 25 off; easter +1 day off"));
  assert.equal(formatWeek(week), "Mo-Fr 09:00-17:00; Sa 09:00-12:00; Dec 25 off; easter +1 day off");
});

test("a half-typed time keeps its row", () => {
  const periods = [{...OFFICE, to: ""}];
  assert.deepEqual(parseWeek(textOf(...periods)).periods, periods);
});

test("a period keeps its last day", () => {
  assert.deepEqual(withDay({...OFFICE, days: [2]}, 2, false).days, [2]);
});

test("hours that the controls would change remain text", () => {
  const replacing = "Mo-Fr 09:00-17:00; We 09:00-12:00";
  for (const text of [
    "",
    "24/7",
    replacing,
    "Fr-Mo 09:00-17:00",
    "Mo 00:00-24:00",
    "Jun Mo 09:00-17:00",
    "Xy 09:00-10:00",
  ])
    assert.equal(parseWeek(text), undefined, text);
});

test("today is the date in the rule's zone", () => {
  assert.equal(dateIn("Pacific/Auckland", new Date("2026-12-31T12:00Z")), "2027-01-01");
});

test("closing for today drops only single dates that have passed", () => {
  const kept = "Mo-Fr 09:00-17:00; Jan 01 off; 2027 Feb 01 off; 2026 Dec 24-2027 Jan 06 off";
  const closed = withToday(`${kept}; 2026 Dec 30 off; 2027 Jan 03 off`, "2027-01-04", true);
  assert.equal(closed, `${kept}; 2027 Jan 04 off`);
  assert.deepEqual([isClosedOn(closed, "2027-01-04"), isClosedOn(closed, "2027-01-05")], [true, false]);
  assert.equal(withToday(closed, "2027-01-04", false), kept);
});
