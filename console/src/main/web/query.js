/** From what a user typed to the result of a search. */
/** @import { Collection, Field } from "./collection.js" */
/** @import { Settings } from "./address.js" */
/** @import { Highlight, Neighbor, SearchResult, Vector } from "./types.js" */
import { own, toText } from "./json.js";

/** How a field is searched unless the user chooses. */
export const defaultKind = (/** @type {Field} */ field) => (field.model ? "text" : "record");

export const isByKeywords = (/** @type {string} */ kind) => ["keywords", "hybrid"].includes(kind);

/**
 * Reads a vector as JSON, Python and NumPy print it.
 * @param {string} text
 * @returns {number[]}
 */
export function parseDense(text) {
  return (text.match(/[^\s,[\]()]+/g) ?? []).map((word) => {
    if (!Number.isFinite(Number(word)))
      throw new Error(`'${word}' is not a number; expected a vector such as [0.1, -0.2].`);
    return Number(word);
  });
}

/**
 * Reads pairs such as `7: 0.5, 42: 1`, or the REST API's JSON.
 * @param {string} text
 * @returns {Vector}
 */
export function parseSparse(text) {
  if (text.includes('"indices"')) return JSON.parse(text);
  const words =
    text
      .replace(/["{}]/g, "")
      .replace(/\s*:\s*/g, ":")
      .match(/[^\s,]+/g) ?? [];
  const pairs = words.map((word) => {
    const pair = word.split(":").map(Number);
    if (!/^\d+:[^:]+$/.test(word) || !Number.isFinite(pair[1]))
      throw new Error(
        `'${word}' is not an index with a value; expected pairs such as 7: 0.5, 42: 1.`,
      );
    return pair;
  });
  return { indices: pairs.map(([index]) => index), values: pairs.map(([, value]) => value) };
}

/**
 * The nearest `k` beside the record that was the query.
 * @type {(neighbors: Neighbor[], id: unknown, k: number) => Neighbor[]}
 */
export const others = (neighbors, id, k) =>
  neighbors.filter((each) => toText(each.id) !== toText(id)).slice(0, k);

/**
 * A text from shortly before its first match on, in parts of which every second is a match.
 * @param {string} text
 * @param {Highlight[]} ranges
 * @param {number} length about the most characters
 */
export function excerpt(text, ranges, length) {
  // An offset within a surrogate pair moves to its start.
  const whole = (/** @type {number} */ at) => at - Number((text.codePointAt(at - 1) ?? 0) > 0xffff);
  const from = whole(Math.max(0, (ranges[0]?.start ?? 0) - length / 4));
  const to = whole(Math.min(text.length, from + length));
  const cuts = ranges.filter(({ start }) => start < to).flatMap(({ start, end }) => [start, end]);
  const ends = [...cuts.map((cut) => Math.min(cut, to)), to];
  const parts = ends.map((end, index) => text.slice(ends[index - 1] ?? from, end));
  if (from > 0) parts[0] = `…${parts[0]}`;
  if (to < text.length) parts[parts.length - 1] += "…";
  return parts;
}

/**
 * The keys of a search by keywords, alone or with the vector of the same text.
 * @param {Collection} collection
 * @param {Settings} settings
 */
function keywordKeys(collection, { by, q = "", field, words, operator }) {
  const textField = words ?? collection.textFields[0]?.name;
  const keys =
    by === "hybrid"
      ? { text: q, textField, vectorField: collection.field(field).name }
      : { match: q, field: textField };
  return { ...keys, operator, highlight: "utf16" };
}

/**
 * @param {Collection} collection
 * @param {Settings} settings
 */
export async function runQuery(collection, settings) {
  const field = collection.field(settings.field);
  const { by = defaultKind(field), q = "", filter, ef, exact } = settings;
  const k = Number(settings.k ?? 10);
  const example = by === "record" ? await collection.record(q, "all") : undefined;
  const typed = by === "vector" ? (field.dimension ? parseDense : parseSparse)(q) : undefined;
  const vector = example ? own(example.vectors, field.name) : typed;
  if (example && !vector)
    throw new Error(`Record ${q} has no vector in '${field.name}'. Choose another record.`);
  const query = isByKeywords(by)
    ? keywordKeys(collection, settings)
    : {
        field: field.name,
        ef: ef && !exact && field.dimension ? Number(ef) : undefined,
        ...(vector ? { [field.dimension ? "vector" : "sparse"]: vector } : { text: q }),
      };
  const route = by === "hybrid" ? "search/fused" : "search";
  const request = {
    ...query,
    k: example ? k + 1 : k,
    filter: filter?.trim() || undefined,
    mode: exact ? "exact" : undefined,
    fields: "attributes",
  };
  const started = performance.now();
  /** @type {SearchResult} */
  const result =
    by === "hybrid"
      ? await collection.call(`${route}?cache=false`, request)
      : (await collection.search({ ...request, explain: true }))[0];
  const millis = performance.now() - started;
  return {
    ...result,
    neighbors: others(result.neighbors, example?.id, k),
    example,
    route,
    request,
    millis,
  };
}
