import assert from "node:assert/strict";
import { test } from "node:test";
import { addressOf, parseAddress } from "../../main/web/address.js";
import { Collection } from "../../main/web/collection.js";
import { keepDigits, own } from "../../main/web/json.js";
import { excerpt, parseDense, parseSparse } from "../../main/web/query.js";

test("numbers keep all their digits", () => {
  for (const source of [
    "9007199254740993",
    "-9223372036854775808",
    "0.12345678901234567890123",
    "7",
  ]) {
    const value = keepDigits("", Number(source), { source });
    assert.equal(String(value), source);
    assert.equal(Number(value), Number(source));
  }
});

test("a record is named by its id too, once", () => {
  const collection = new Collection(undefined, "films", {
    collection: { attributes: { title: "string" } },
  });
  assert.equal(collection.label({ id: 7, attributes: { title: "Alien" } }, 3), "“Ali…” (id 7)");
  assert.equal(collection.label({ id: 7, attributes: {} }, 3), "7");
});

test("an absent attribute is absent whatever its name", () => {
  assert.equal(own({}, "constructor"), undefined);
  assert.equal(own(JSON.parse('{"__proto__": 1}'), "__proto__"), 1);
});

test("an address keeps any name and setting", () => {
  const odd = " a/b?c#d&e=f%+ä ";
  assert.deepEqual(parseAddress(addressOf(odd, "map", { q: odd, filter: "" })), {
    section: "collections",
    collection: odd,
    page: "map",
    settings: { q: odd },
  });
});

test("vectors are read as JSON, Python and NumPy print them", () => {
  for (const text of ["[1, -0.5, 2e-3]", "(1,-.5,0.002)", "[ 1.  -0.5\n 2.e-03]"])
    assert.deepEqual(parseDense(text), [1, -0.5, 0.002]);
  const sparse = { indices: [7, 42], values: [0.5, 1] };
  for (const text of ["7:0.5 42:1", '{"7": 0.5, "42": 1}', JSON.stringify(sparse)])
    assert.deepEqual(parseSparse(text), sparse);
});

test("a mistake in a vector is named", () => {
  assert.throws(() => parseDense("[1 ... 2]"), /'...' is not a number/);
  assert.throws(() => parseSparse("1: 2, 7:"), /'7:' is not an index with a value/);
});

test("an excerpt begins shortly before the first match, and splits no character", () => {
  assert.deepEqual(excerpt("a fox", [{ start: 2, end: 5 }], 8), ["a ", "fox", ""]);
  assert.deepEqual(excerpt("no match at all", [], 8), ["no match…"]);
  const foxes = [
    { start: 5, end: 8 },
    { start: 9, end: 12 },
    { start: 13, end: 16 },
  ];
  assert.deepEqual(excerpt("😀😀 fox fox fox", foxes, 8), ["…😀 ", "fox", " ", "f", "…"]);
});
