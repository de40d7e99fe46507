import assert from "node:assert/strict";
import {test} from "node:test";
import {csvCell} from "../src/console/calls/csv";

test("cells cannot become formulas", () => {
  for (const text of ["=1+1", "+1+1", "+49 30", "-1", "@SUM(A1)", "＝1", " =1"])
    assert.equal(csvCell(text), `'${text}`);
  for (const text of ["\t=1", "\r=1", "+1\n=1"]) assert.equal(csvCell(text), `'${text.replace(/\s/, " ")}`);
});

test("phone numbers stay as they are", () => {
  assert.equal(csvCell("+493055501"), "+493055501");
});

test("a separator cannot begin a formula", () => {
  assert.equal(csvCell('a",=1'), '"a"",=1"');
  assert.equal(csvCell("a;=1"), "a;'=1");
});
