import assert from "node:assert/strict";
import { test } from "node:test";
import { collectionHealth } from "../../main/web/health.js";
import { recall } from "../../main/web/recall.js";
import { observed } from "../../main/web/ui/format.js";

const hits = (distances) => Object.entries(distances).map(([id, distance]) => ({ id, distance }));

test("recall counts ties, and only neighbors that exist", () => {
  const truth = [hits({ a: 1, b: 2, c: 3 }), hits({ d: 1 }), []];
  assert.equal(recall([hits({ a: 1, tie: 3, far: 4 }), hits({ d: 1.0001 }), []], truth), 3 / 4);
});

test("an observed recall says how old it is", () => {
  assert.equal(observed(0.97, "1970-01-01T00:00:00Z", 1_200_000), "0.970, 20 min ago");
  assert.equal(observed(undefined, undefined), "–");
});

test("a collection is as healthy as its worst shard and node", () => {
  const cluster = {
    nodes: [
      { name: "a", self: true },
      { name: "b", heardSecondsAgo: 60 },
    ],
    logs: [
      { name: "collection 'x', shard 0", leader: "a" },
      { name: "collection 'xy', shard 0", leader: "a" },
      { name: "collection 'xy', shard 1" },
      { name: "collection 'z', shard 0", leader: "a" },
    ],
    shards: [{ collection: "x", shard: 0, nodes: ["a"] }],
  };
  assert.deepEqual(
    ["x", "xy", "z", "elsewhere"].map((name) => collectionHealth(cluster, name).text),
    ["Available", "No leader", "Node b is silent", "Readable"],
  );
});
