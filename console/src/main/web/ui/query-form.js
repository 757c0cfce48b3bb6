/** The controls of a search, which several pages share. */
/** @import { Settings } from "../address.js" */
/** @import { Collection } from "../collection.js" */
import { remember } from "../address.js";
import { isNumeric, quote } from "../collection.js";
import { own } from "../json.js";
import { defaultKind, isByKeywords } from "../query.js";
import { form, input, labelled, row, select, submit } from "./widgets.js";

const KINDS = [
  { name: "text", text: "Text" },
  { name: "record", text: "Like a record" },
  { name: "vector", text: "Vector" },
];
const KEYWORD_KINDS = [
  { name: "keywords", text: "Keywords" },
  { name: "hybrid", text: "Hybrid" },
];
const OPERATORS = [
  { name: "any", text: "Any word" },
  { name: "all", text: "All words" },
  { name: "phrase", text: "Phrase" },
];
const HINTS = {
  text: "Describe what you are looking for",
  hybrid: "Describe what you are looking for",
  keywords: "The words to find",
  record: "The id of a record",
};

/**
 * @param {Collection} collection
 * @param {Settings} settings
 */
export function filterControl({ attributes, key }, { filter }) {
  const numeric = attributes.find(({ type }) => isNumeric(type));
  const example = numeric ? `${quote(numeric.name)} > 100` : `${quote(key[0])} IS NOT NULL`;
  return labelled(
    "Filter",
    input("filter", filter, { class: "code", placeholder: `SQL, such as ${example}` }),
    "grow",
  );
}

export const kControl = (/** @type {Settings} */ { k }) =>
  labelled("k", input("k", k, { type: "number", min: 1, max: 100, placeholder: 10 }));

/**
 * @param {Collection} collection
 * @param {Settings} settings
 * @param {(settings: Settings) => unknown} onSearch also called when another field is chosen
 */
export function queryForm(collection, settings, onSearch) {
  const fields = select("field", collection.fields, settings.field);
  const { textFields } = collection;
  const kinds = select(
    "by",
    textFields.length ? [...KINDS, ...KEYWORD_KINDS] : KINDS,
    settings.by ?? defaultKind(collection.field(settings.field)),
  );
  const query = input("q", settings.q);
  const operator = select("operator", OPERATORS, settings.operator);
  const words = select("words", textFields, settings.words);
  const ef = input("ef", settings.ef, { type: "number", min: 1, placeholder: "auto" });
  function adapt() {
    const { model, dimension } = collection.field(fields.value);
    for (const option of kinds.options) {
      if (!["text", "hybrid"].includes(option.value)) continue;
      option.disabled = !model;
      option.text = option.text.replace(" (no model)", "") + (model ? "" : " (no model)");
    }
    if (kinds.selectedOptions[0]?.disabled) kinds.value = "record";
    operator.disabled = words.disabled = !isByKeywords(kinds.value);
    ef.disabled = isByKeywords(kinds.value);
    const vector = dimension
      ? `${dimension} numbers: [0.1, -0.2, …]`
      : "Indices with values: 7: 0.5, 42: 1";
    query.placeholder = own(HINTS, kinds.value) ?? vector;
  }
  adapt();
  const element = form(
    (values) => onSearch(remember({ exact: "", ...values })),
    row(labelled("Search by", kinds), labelled("Query", query, "grow"), submit("Search")),
    row(
      collection.fields.length > 1 && labelled("Field", fields),
      textFields.length > 1 && labelled("Text field", words),
      textFields.length > 0 && labelled("Match", operator),
      filterControl(collection, settings),
      kControl(settings),
      labelled("ef", ef),
      labelled(
        "Exact",
        input("exact", "1", { type: "checkbox", checked: Boolean(settings.exact) }),
        "check",
      ),
    ),
  );
  kinds.addEventListener("change", adapt);
  fields.addEventListener("change", () => {
    if (kinds.value !== "record") query.value = "";
    adapt();
    element.requestSubmit();
  });
  return element;
}
