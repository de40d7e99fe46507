import assert from "node:assert/strict";
import {test} from "node:test";
import {splitList} from "../src/console/ui/lists";

test("spaces do not split a value", () => {
  for (const text of ["+44 20 7946 0123", "+1 (415) 555-0100", "+49 30 100 .. +49 30 149", "+44 20*", "Acme backup"])
    assert.deepEqual(splitList(` ${text} `), [text]);
});

test("commas, lines and the next number split a list", () => {
  for (const separator of [",", " , ", "\r\n", ",\n\n", " ", "\t"])
    assert.deepEqual(splitList(`+44 20 1${separator}+44 20 2`), ["+44 20 1", "+44 20 2"]);
  assert.deepEqual(splitList(" \n"), []);
});
