import assert from "node:assert/strict";
import {test} from "node:test";
import {Replica} from "../src/console/catalog/replica";

/** A node with the objects a and b at revision 1. `diffs` are its next answers, and `loads` notes the other requests. */
function start(...diffs) {
  const loads = [];
  const replica = new Replica({
    async loadAll() {
      loads.push("all");
      return {revision: "1", objects: new Map(Object.entries({a: "a@1", b: "b@1"}))};
    },
    async changesSince(revision) {
      loads.push(`since ${revision}`);
      const diff = diffs.shift();
      if (diff instanceof Error) throw diff;
      return diff;
    },
    loadOne: async (id, revision) => `${id}@${revision}`,
  });
  return {replica, loads};
}

test("only changed objects are loaded again", async () => {
  const changes = [
    {id: "a", action: "delete"},
    {id: "b", action: "update"},
    {id: "c", action: "create"},
  ];
  const {replica, loads} = start({revision: "5", changes}, {revision: "6", changes: []});
  const [first, second, third] = await Promise.all([replica.read(), replica.read(), replica.read()]);
  assert.deepEqual([...first.values()], ["a@1", "b@1"]);
  assert.deepEqual([...second.values()], ["b@5", "c@5"]);
  assert.equal(third, second);
  assert.deepEqual(loads, ["all", "since 1", "since 5"]);
});

test("all objects are loaded if the changes are unknown", async () => {
  const {replica, loads} = start(undefined);
  await replica.read();
  await replica.read();
  assert.deepEqual(loads, ["all", "since 1", "all"]);
});

test("a failed update is repeated from the same revision", async () => {
  const {replica, loads} = start(new Error("offline"), {revision: "2", changes: []});
  await replica.read();
  await assert.rejects(replica.read(), /offline/);
  await replica.read();
  assert.deepEqual(loads, ["all", "since 1", "since 1"]);
});
