/** @import { Settings } from "../address.js" */
/** @import { Collection } from "../collection.js" */
/** @import { Neighbor, SegmentExplanation } from "../types.js" */
import { addressOf } from "../address.js";
import { apiKey } from "../api.js";
import { own, toText } from "../json.js";
import { excerpt, runQuery } from "../query.js";
import { h } from "../ui/dom.js";
import { count, counted, distance, duration, observed, share } from "../ui/format.js";
import { Outlet } from "../ui/outlet.js";
import { queryForm } from "../ui/query-form.js";
import { attributeColumn, idColumn } from "../ui/record.js";
import { empty, foldedCode, row, section, status, table } from "../ui/widgets.js";

const STRATEGIES = {
  nothing: "skipped",
  exact_scan: "exact scan",
  graph_walk: "graph search",
  filtered_walk: "filtered graph search",
  two_hop_walk: "two-hop graph search",
  postings: "inverted index",
};

const strategy = (/** @type {{way: string}} */ { way }) => own(STRATEGIES, way) ?? way;

/**
 * @param {Collection} collection
 * @param {Settings} initial
 */
export function searchPage(collection, initial) {
  const outlet = new Outlet();
  const search = (/** @type {Settings} */ settings) =>
    outlet.load(() => (settings.q ? results : suggestions)(collection, settings));
  search(initial);
  return [queryForm(collection, initial, search), outlet.element];
}

/**
 * @param {Collection} collection
 * @param {Settings} settings
 */
async function suggestions(collection, settings) {
  /** @type {{records: import("../types.js").VectorRecord[]}} */
  const { records } = await collection.call("scan", { limit: 5, fields: "attributes" });
  if (!records.length) return empty("No records", "There is nothing to search yet.");
  return section(
    "Or find records like",
    row(
      records.map((record) => {
        const href = addressOf(collection.name, "search", {
          ...settings,
          by: "record",
          q: toText(record.id),
        });
        return h("a", { class: "button", href }, collection.label(record, 32));
      }),
    ),
  );
}

/**
 * @param {Collection} collection
 * @param {Settings} settings
 */
async function results(collection, settings) {
  const { neighbors, example, millis, distanceComputations, explanation, route, request } =
    await runQuery(collection, settings);
  return [
    h(
      "div",
      { class: "spread" },
      status(
        counted(neighbors.length, "neighbor"),
        example && ` of ${collection.label(example, 60)}`,
        ` in ${duration(millis)}, with ${counted(distanceComputations, "distance computation")}`,
      ),
      h("a", { href: addressOf(collection.name, "map", settings) }, "Show on the map"),
    ),
    neighbors.length > 0 &&
      table("Neighbors", neighbors, [
        [
          settings.by === "hybrid" ? "Score" : "Distance",
          (hit) => distance(hit.score ?? hit.distance),
          "number",
        ],
        idColumn(collection),
        ...collection.besideId.map((each) =>
          own(neighbors[0].highlights, each.name)
            ? highlightedColumn(each.name)
            : attributeColumn(each),
        ),
      ]),
    explanation && section("Explanation", explanationTable(explanation.segments)),
    foldedCode(
      "This search with curl",
      curl(`${location.origin}${collection.path}/${route}`, request),
    ),
  ];
}

/** @type {(name: string) => import("../ui/widgets.js").Column<Neighbor>} */
const highlightedColumn = (name) => [
  name,
  (hit) =>
    excerpt(String(own(hit.attributes, name) ?? ""), own(hit.highlights, name) ?? [], 200).map(
      (part, index) => (index % 2 ? h("mark", {}, part) : part),
    ),
  "excerpt",
];

/** @param {SegmentExplanation[]} segments */
function explanationTable(segments) {
  return table("Explanation", segments, [
    ["Shard / segment", ({ shard, segment }) => `${shard} / ${segment}`],
    ["Records", ({ records }) => count(records), "number"],
    ["Matching", ({ matching }) => count(matching), "number"],
    ["Strategy", ({ plan }) => strategy(plan)],
    ["ef", ({ plan }) => String(plan.width?.ef ?? "–"), "number"],
    ["Calibrated recall", ({ plan }) => share(plan.width?.recall), "number"],
    [
      "Observed recall",
      ({ plan }) => observed(plan.width?.observedRecall, plan.width?.observedAt),
      "number",
    ],
    ["Distances", ({ work }) => count(work.distanceComputations), "number"],
    ["Time", ({ work }) => duration((work.filterMicros + work.searchMicros) / 1000), "number"],
    [
      "Estimated costs",
      ({ plan }) =>
        plan.costs.map((cost) => `${strategy(cost)} ${count(cost.distances)}`).join(" · "),
      "note",
    ],
  ]);
}

/** @type {(url: string, body: object) => string} */
const curl = (url, body) => {
  const word = (/** @type {string} */ text) => `'${text.replaceAll("'", "'\\''")}'`;
  const header = apiKey.get() ? ' -H "Authorization: Bearer $VICINAL_API_KEY"' : "";
  return `curl ${word(url)}${header} -d ${word(JSON.stringify(body))}`;
};
