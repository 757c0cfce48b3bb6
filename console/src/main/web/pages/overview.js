/** @import { Collection } from "../collection.js" */
import { collectionHealth } from "../health.js";
import { own } from "../json.js";
import { h } from "../ui/dom.js";
import { bytes, count, observed, share } from "../ui/format.js";
import { loading } from "../ui/outlet.js";
import { badge, figures, foldedCode, section, table } from "../ui/widgets.js";

/** @param {Collection} collection */
export function overviewPage(collection) {
  const { statistics, definition, members, attachment } = collection;
  return [
    figures({
      Records: count(statistics.records),
      "On disk": bytes(statistics.bytes),
      Shards: count(definition.shards ?? 1),
      Segments: count(statistics.segments),
      "Deleted rows": count(statistics.deletedRows),
      Health: loading(async () =>
        badge(collectionHealth(await collection.api.cluster(), definition.name)),
      ),
    }),
    members &&
      section(
        "Federation",
        table("Members", members, [
          ["Cluster", (member) => member.cluster],
          ["Collection", (member) => member.collection],
        ]),
      ),
    attachment &&
      section(
        "Attached directory",
        table(
          "Attached directory",
          [attachment],
          [
            ["Location", ({ location }) => h("code", {}, location)],
            ["Version", ({ version }) => String(version), "number"],
            ["Last check", ({ failure }) => failure ?? "succeeded"],
          ],
        ),
      ),
    section("Vector fields", fieldTable(collection)),
    section("Key and attributes", attributeTable(collection)),
    foldedCode("Definition as JSON", JSON.stringify(definition, null, 2)),
  ];
}

/** @param {Collection} collection */
function fieldTable({ api, path, fields, statistics }) {
  /** @type {Promise<{observedRecall: Record<string, number>, observedAt?: Record<string, string>}> | undefined} */
  let answer;
  const checked = () => (answer ??= api.json(`${path}/recall`));
  const rows = fields.map((field) => ({ ...field, ...own(statistics.fields, field.name) }));
  return table("Vector fields", rows, [
    ["Name", ({ name }) => name],
    ["Dimension", ({ dimension }) => String(dimension ?? "sparse"), "number"],
    ["Metric", ({ metric }) => metric ?? "dot"],
    [
      "Index",
      ({ hnsw, index }) => {
        if (!hnsw) return "inverted";
        return index === "ivf"
          ? `IVF: efSearch ${hnsw.efSearch}`
          : `HNSW: m ${hnsw.m}, efConstruction ${hnsw.efConstruction}, efSearch ${hnsw.efSearch}`;
      },
    ],
    ["Quantization", ({ dimension, quantization = "auto" }) => (dimension ? quantization : "–")],
    ["Model", ({ model }) => model ?? "–"],
    ["Memory", ({ memory }) => (memory ? bytes(d3.sum(Object.values(memory))) : "–"), "number"],
    ["Calibrated recall", ({ triedRecall }) => share(triedRecall), "number"],
    [
      "Observed recall",
      ({ name }) =>
        loading(async () => {
          const { observedRecall, observedAt = {} } = await checked();
          return observed(own(observedRecall, name), own(observedAt, name));
        }),
      "number",
    ],
  ]);
}

/** @param {Collection} collection */
function attributeTable({ attributes, definition, key }) {
  const ids = key
    .filter((name) => !own(definition.attributes, name))
    .map((name) => ({ name, type: definition.id ?? "int64" }));
  const keyRoles = key.map((name, index) => [
    key.length > 1 ? `primary key (${index + 1} of ${key.length})` : "primary key",
    [name],
  ]);
  /** @type {[string, (string | undefined)[]][]} */
  const roles = Object.entries({
    ...Object.fromEntries(keyRoles),
    "partition key": [definition.partitionKey],
    version: [definition.versionField],
    "not null": definition.notNull ?? [],
  });
  return table(
    "Key and attributes",
    [...ids, ...attributes],
    [
      ["Name", ({ name }) => name],
      ["Type", ({ type }) => h("code", {}, type)],
      [
        "Role",
        ({ name }) =>
          roles
            .filter(([, names]) => names.includes(name))
            .map(([role]) => role)
            .join(", "),
      ],
      ["Comment", ({ name }) => own(definition.comments, name)],
    ],
  );
}
