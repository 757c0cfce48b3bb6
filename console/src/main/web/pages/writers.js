/** @import { Collection } from "../collection.js" */
/** @import { Cluster, Writers } from "../types.js" */
import { applyLag, logsOf } from "../health.js";
import { own } from "../json.js";
import { bytes, count, duration } from "../ui/format.js";
import { live, Outlet } from "../ui/outlet.js";
import {
  empty,
  figures,
  form,
  labelled,
  note,
  row,
  section,
  select,
  status,
  submit,
  table,
} from "../ui/widgets.js";

/** Connectors store facts about topics and keys under such names; they write no records. */
const BOOKKEEPING = /^vicinal:facts$|^kafka-keys:|^kafka:.*\/(id|new)$/;
/** Clients take turns with such names for single commits, so jobs are listed before them. */
const SHARED = /-shared-\d+$/;

/** @param {Collection} collection */
export function writersPage(collection) {
  const observe = observer();
  const progress = live(collection.api.signal, async () => {
    /** @type {[Writers, Cluster | undefined]} */
    const [{ writers, staged }, cluster] = await Promise.all([
      collection.call("writers"),
      collection.api.cluster(),
    ]);
    const rows = writers.filter(({ writer }) => !BOOKKEEPING.test(writer)).map(observe);
    const nothing = staged ? "none" : "unknown";
    const lags = cluster ? logsOf(cluster, collection.definition.name).map(applyLag) : [];
    return [
      figures({
        Writers: count(rows.length),
        "Staged batches": staged?.batches
          ? `${count(staged.batches)} · ${bytes(staged.bytes)}`
          : nothing,
        "Commit lag": staged?.batches ? duration(staged.oldestMillis) : nothing,
        "Apply lag, in entries": lags.length ? count(Math.max(...lags)) : "unknown",
      }),
      rows.length
        ? writerTable(d3.sort(rows, ({ writer }) => SHARED.test(writer)))
        : empty(
            "No writers",
            "Jobs appear here once they use transactions. Plain upserts have no writer.",
          ),
      note(
        "A writer's lag is the time since its last commit. Commit lag is the age of the oldest staged batch. A Kafka writer's transaction is its next offset.",
      ),
    ];
  });
  return [progress, eventTimeLag(collection)];
}

/** A node without shard 0 has no times of commits, so the page also notes when a number changes. */
function observer() {
  /** @type {Map<string, {first: bigint, last: bigint, changed: number}>} */
  const seen = new Map();
  return (/** @type {Writers["writers"][number]} */ writer) => {
    const [number, now] = [BigInt(String(writer.number)), performance.now()];
    const before = seen.get(writer.writer) ?? { first: number, last: number, changed: now };
    const changed = number === before.last ? before.changed : now;
    seen.set(writer.writer, { first: before.first, last: number, changed });
    return {
      ...writer,
      advance: number - before.first,
      idleMillis: Math.round((writer.idleMillis ?? now - changed) / 1000) * 1000,
    };
  };
}

/** @param {ReturnType<ReturnType<typeof observer>>[]} rows */
function writerTable(rows) {
  return table("Writers", rows, [
    ["Writer", ({ writer }) => writer],
    ["Last transaction", ({ number }) => String(number), "number"],
    ["Epoch", ({ epoch }) => String(epoch || "–"), "number"],
    [
      "Since this page opened",
      ({ advance }) => (advance > 0 ? "+" : "") + advance.toLocaleString("en"),
      "number",
    ],
    [
      "Lag",
      ({ number, idleMillis }) => (number ? duration(idleMillis) : "no commit yet"),
      "number",
    ],
  ]);
}

/**
 * How far the collection is behind its source, if its records say when they were made.
 * @param {Collection} collection
 */
function eventTimeLag(collection) {
  const timestamps = collection.attributes.filter(({ type }) => type === "timestamp");
  if (!timestamps.length) return undefined;
  const outlet = new Outlet();
  const measure = ({ field = "" }) =>
    outlet.load(async () => {
      const { records } = await collection.call("scan", {
        limit: 1,
        fields: [field],
        orderBy: [{ field, descending: true }],
      });
      const newest = own(records[0]?.attributes, field);
      return status(
        newest
          ? `The newest is ${newest}: ${duration(Date.now() - Date.parse(newest))} behind this computer's clock.`
          : "No record has this attribute.",
      );
    });
  return section(
    "Event-time lag",
    form(
      measure,
      row(
        labelled("Timestamp", select("field", timestamps, collection.definition.versionField)),
        submit("Measure"),
      ),
      outlet.element,
    ),
  );
}
