/** @import { Settings } from "../address.js" */
/** @import { Collection } from "../collection.js" */
import { toText } from "../json.js";
import { gatherNeighbors, linearLayout } from "../map/layout.js";
import { legend } from "../map/legend.js";
import { Sample } from "../map/sample.js";
import { Scatter } from "../map/scatter.js";
import { runQuery } from "../query.js";
import { fill, h } from "../ui/dom.js";
import { count, counted, distance, shorten } from "../ui/format.js";
import { loading, Outlet } from "../ui/outlet.js";
import { queryForm } from "../ui/query-form.js";
import { openRecord } from "../ui/record.js";
import { button, empty, note, problem, status } from "../ui/widgets.js";

const SLICE_MILLIS = 40;

/**
 * @param {Collection} collection
 * @param {Settings} initial
 */
export function mapPage(collection, initial) {
  const field = collection.field(initial.field);
  const plotting = Sample.draw(collection, field).then(plot);
  const hits = new Outlet();

  /** @param {Settings} settings */
  function search(settings) {
    // Another field is another map.
    if (collection.field(settings.field) !== field) return dispatchEvent(new Event("hashchange"));
    return hits.load(async (isLatest) => {
      const map = await plotting;
      map?.scatter.mark([]);
      if (!map || !settings.q)
        return note(
          "Enter a query to mark its hits; the filter applies to those. Click a point to open its record.",
        );
      const { marks, list } = await findHits(map.sample, settings);
      if (isLatest()) map.scatter.mark(marks);
      return list;
    });
  }

  search(initial);
  return [
    queryForm(collection, initial, search),
    loading(async () => {
      const map = await plotting;
      if (!map) return empty("No records", `None has a vector in '${field.name}'.`);
      const { sample, scatter, points } = map;
      // Before the layout begins, which would delay each answer of the node.
      const colors = await legend(sample, scatter, initial.color);
      return h(
        "div",
        { class: "split" },
        h("div", { class: "stack" }, scatter.element, refine(sample, points, scatter)),
        h("div", { class: "stack" }, colors, h("div", { class: "card" }, hits.element)),
      );
    }),
  ];
}

/** @param {Sample} sample */
async function plot(sample) {
  const { collection, ids, rows } = sample;
  if (!ids.length) return undefined;
  const points = await inSlices(linearLayout(rows), collection.api.signal);
  const scatter = new Scatter(points, {
    describe: async (row) => collection.label(await collection.record(ids[row], "attributes"), 50),
    open: (row) => openRecord(collection, ids[row]),
  });
  return { sample, points, scatter };
}

/**
 * Improves the layout while it is shown, and returns its caption.
 * @param {Sample} sample
 * @param {Float32Array} points
 * @param {Scatter} scatter
 */
function refine({ collection, rows, total }, points, scatter) {
  const size = `${count(rows.length)} of ${counted(total, "record")}. `;
  const caption = status(size, "Moving similar records together…");
  const animated = !matchMedia("(prefers-reduced-motion)").matches;
  inSlices(
    gatherNeighbors(rows, points, () => animated && scatter.redraw()),
    collection.api.signal,
  ).then(
    () => {
      scatter.redraw();
      fill(caption, size, "Close points are similar; long distances mean little.");
    },
    (error) => caption.replaceWith(problem(error)),
  );
  return caption;
}

/**
 * @param {Sample} sample
 * @param {Settings} settings
 */
async function findHits(sample, settings) {
  const { collection } = sample;
  const { neighbors, example } = await runQuery(collection, settings);
  const hits = [
    ...(example ? [{ record: example, rank: "Q", remark: "query" }] : []),
    ...neighbors.map((record, index) => ({
      record,
      rank: String(index + 1),
      remark: distance(record.score ?? record.distance),
    })),
  ];
  const rows = await sample.locate(hits.map(({ record }) => toText(record.id)));
  const shown = hits.map(({ record, rank, remark }) => {
    const open = () => openRecord(collection, record.id);
    const [title, id] = [collection.title(record), toText(record.id)];
    const pin = h(
      "span",
      { class: "pin", title: collection.label(record, 80), onclick: open },
      rank,
    );
    const entry = button(
      [
        pin.cloneNode(true),
        h("span", { class: "clipped" }, shorten(title, 80)),
        title !== id && h("span", { class: "id clipped", title: id }, `id ${id}`),
        h("span", { class: "note" }, remark),
      ],
      open,
      "entry",
    );
    d3.select(entry)
      .on("pointerenter focus", () => pin.classList.add("raised"))
      .on("pointerleave blur", () => pin.classList.remove("raised"));
    return { pin, entry };
  });
  return {
    marks: rows.flatMap((row, index) =>
      row === undefined ? [] : [{ row, pin: shown[index].pin }],
    ),
    list: [
      h("h2", {}, counted(neighbors.length, "hit")),
      h(
        "div",
        { class: "hits" },
        shown.map(({ entry }) => entry),
      ),
    ],
  };
}

/**
 * Runs a long computation, and lets the browser draw and take input in between.
 * @template Result
 * @param {Generator<unknown, Result>} steps
 * @param {AbortSignal} signal
 */
async function inSlices(steps, signal) {
  for (;;) {
    await new Promise((resume) => setTimeout(resume));
    signal.throwIfAborted();
    const end = performance.now() + SLICE_MILLIS;
    do {
      const step = steps.next();
      if (step.done) return step.value;
    } while (performance.now() < end);
  }
}
