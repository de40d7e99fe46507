import assert from "node:assert/strict";
import {test} from "node:test";
import {isWrite, warningsOf} from "../src/console/api/warnings";

test("repeated headers are separate warnings", () => {
  const texts = ["no worker is registered: start one, or callers wait.", "the region has no node."];
  assert.deepEqual(warningsOf({}, new Headers(texts.map((text) => ["Tandem-Warning", text]))), texts);
});

test("polls and dry runs are not writes", () => {
  assert.equal(isWrite("tandem.admin.v1.Admin/ClusterStatus", {}), false);
  assert.equal(isWrite("tandem.admin.v1.Admin/Apply", {dry_run: true}), false);
  assert.equal(isWrite("tandem.admin.v1.Admin/CreateProject", {}), true);
});
