import assert from "node:assert/strict";
import {test} from "node:test";
import {isWrite, warningsOf} from "../src/console/api/warnings";

test("warnings come from both the message and the header", () => {
  const text = "no worker is registered: start one, or callers wait";
  const headers = new Headers({"Tandem-Warning": text});
  assert.deepEqual(warningsOf({}, headers), [text]);
  assert.deepEqual(warningsOf({warnings: [{text: "no node"}]}, headers), ["no node", text]);
});

test("polls and dry runs are not writes", () => {
  assert.equal(isWrite("tandem.admin.v1.Admin/ClusterStatus", {}), false);
  assert.equal(isWrite("tandem.admin.v1.Admin/ResolveName", {}), false);
  assert.equal(isWrite("tandem.admin.v1.Admin/Apply", {dry_run: true}), false);
  assert.equal(isWrite("tandem.admin.v1.Admin/CreateProject", {}), true);
});
