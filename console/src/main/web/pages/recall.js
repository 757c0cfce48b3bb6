/** @import { Settings } from "../address.js" */
/** @import { Collection } from "../collection.js" */
/** @import { Measurement } from "../recall.js" */
import { remember } from "../address.js";
import { measureRecall } from "../recall.js";
import { fill, h } from "../ui/dom.js";
import { count } from "../ui/format.js";
import { Outlet } from "../ui/outlet.js";
import { filterControl, kControl } from "../ui/query-form.js";
import { empty, form, labelled, note, row, select, submit, table } from "../ui/widgets.js";

/**
 * @param {Collection} collection
 * @param {Settings} initial
 */
export function recallPage(collection, initial) {
  const dense = collection.fields.filter((field) => field.dimension);
  if (!dense.length) return empty("No records to measure", "Searches of sparse vectors are exact.");
  const outlet = new Outlet();
  fill(
    outlet.element,
    empty(
      "How much does a search miss?",
      "Measure searches for the neighbors of up to 100 random records, exactly and at each ef. The exact searches scan the collection.",
    ),
  );
  const measure = (/** @type {Settings} */ settings) =>
    outlet.load(async (isLatest) => {
      const field = collection.field(settings.field);
      const k = Number(settings.k ?? 10);
      const points = [];
      for await (const point of measureRecall(collection, {
        field,
        k,
        filter: settings.filter?.trim() || undefined,
      })) {
        if (!isLatest()) break;
        points.push(point);
      }
      return points.length
        ? report(points, k, field.recallTarget ? undefined : field.hnsw?.efSearch)
        : empty("No records to measure", "Too few records match to have neighbors.");
    });
  return [
    form(
      (values) => measure(remember(values)),
      row(
        labelled("Field", select("field", dense, initial.field)),
        filterControl(collection, initial),
        kControl(initial),
        submit("Measure"),
      ),
    ),
    outlet.element,
  ];
}

/** @type {(points: Measurement[], k: number, defaultEf?: number) => HTMLElement[]} */
const report = (points, k, defaultEf) => [
  h(
    "div",
    { class: "split" },
    h("div", { class: "card" }, h("h2", {}, `Recall@${k} against ef`), chart(points)),
    table("Recall", points, [
      ["ef", ({ ef }) => (ef === defaultEf ? `${ef} (efSearch)` : String(ef))],
      ["Recall", ({ recall }) => recall.toFixed(3), "number"],
      ["Distances", ({ distances }) => count(distances), "number"],
    ]),
  ),
  note(
    "Distances are computations per query. Queries that are unlike the stored vectors can have a lower recall.",
  ),
];

/** @param {Measurement[]} points */
function chart(points) {
  const frame = h("div", { class: "chart" });
  new ResizeObserver(() => fill(frame, draw(points, frame))).observe(frame);
  return frame;
}

/**
 * @param {Measurement[]} points
 * @param {HTMLElement} frame
 */
function draw(points, { clientWidth: width, clientHeight: height }) {
  const margin = 44;
  const efs = points.map(({ ef }) => ef);
  const x = d3.scaleLog([efs[0], Math.max(...efs)], [margin + 16, width - 20]);
  const y = d3
    .scaleLinear([Math.min(0.95, ...points.map(({ recall }) => recall)), 1], [height - 28, 20])
    .nice(5);
  const svg = d3
    .create("svg")

    .attr("viewBox", [0, 0, width, height])
    .attr("role", "img")
    .attr("aria-label", "Recall against ef; the table has the values");
  svg
    .append("g")
    .attr("transform", `translate(0,${y.range()[0]})`)
    .call(d3.axisBottom(x).tickValues(efs).tickFormat(String));
  svg
    .append("g")
    .attr("transform", `translate(${margin},0)`)
    .call(
      d3
        .axisLeft(y)
        .ticks(5)
        .tickSize(margin - width),
    );
  /** @type {[number, number][]} */
  const places = points.map(({ ef, recall }) => [x(ef), y(recall)]);
  svg.append("path").attr("class", "line").attr("d", d3.line()(places));
  for (const [cx, cy] of places) svg.append("circle").attr("cx", cx).attr("cy", cy).attr("r", 4.5);
  return svg.node();
}
