import assert from "node:assert/strict";
import {test} from "node:test";
import {fromRows, joinRoutes, toRows} from "../src/console/catalog/targets";

const rows = [
  {prefix: "+49", trunk_id: "a", weight: 3},
  {prefix: "", trunk_id: "b"},
  {prefix: "+49", trunk_id: "c", priority: 1},
];

test("rows keep their order while they are edited", () => {
  assert.deepEqual(toRows(fromRows(rows)), rows);
});

test("rows with the same prefix are saved as one route", () => {
  assert.deepEqual(joinRoutes(fromRows(rows)), [
    {
      prefix: "+49",
      targets: [
        {trunk_id: "a", weight: 3},
        {trunk_id: "c", priority: 1},
      ],
    },
    {prefix: "", targets: [{trunk_id: "b"}]},
  ]);
});
