/** @import { Settings } from "../address.js" */
/** @import { Collection } from "../collection.js" */
/** @import { VectorRecord } from "../types.js" */
/** @import { Column } from "../ui/widgets.js" */
import { remember } from "../address.js";
import { isSortable } from "../collection.js";
import { own } from "../json.js";
import { h } from "../ui/dom.js";
import { count, counted } from "../ui/format.js";
import { Outlet } from "../ui/outlet.js";
import { filterControl } from "../ui/query-form.js";
import { attributeColumn, idColumn } from "../ui/record.js";
import { button, empty, form, row, status, submit, table } from "../ui/widgets.js";

const PAGE = 25;

/**
 * @param {Collection} collection
 * @param {Settings} settings
 */
export function recordsPage(collection, settings) {
  const outlet = new Outlet();
  browse(collection, settings, outlet);
  return [
    form(
      (values) => browse(collection, remember(values), outlet),
      row(filterControl(collection, settings), submit("Apply")),
    ),
    outlet.element,
  ];
}

/**
 * Shows the first page of one filter and order.
 * @param {Collection} collection
 * @param {Settings} settings
 * @param {Outlet} outlet
 */
function browse(collection, settings, outlet) {
  const { sort, order = "ascending" } = settings;
  const filter = settings.filter?.trim() || undefined;
  const orderBy = sort && [{ field: sort, descending: order === "descending" }];
  const counting = collection.call("count", { filter });

  /** @type {(name: string, column: Column<VectorRecord>) => Column<VectorRecord>} */
  const sorting = (name, [head, cell, look]) => {
    const present = name === sort ? order : undefined;
    const next = { sort: name, order: present === "ascending" ? "descending" : "" };
    const sorter = button(head, () => browse(collection, remember(next), outlet), "link");
    return [sorter, cell, look, present];
  };
  const { key, besideId, definition } = collection;
  const idSorts = key.length === 1 && isSortable(own(definition.attributes, key[0]) ?? "");
  const columns = [
    idSorts ? sorting(key[0], idColumn(collection)) : idColumn(collection),
    ...besideId.map((each) =>
      isSortable(each.type) ? sorting(each.name, attributeColumn(each)) : attributeColumn(each),
    ),
  ];

  /** @param {string[]} cursors those that led to the page */
  function turn(cursors) {
    outlet.load(async () => {
      const scan = { filter, orderBy, limit: PAGE, fields: "attributes", cursor: cursors.at(-1) };
      const [{ records, next }, total] = await Promise.all([
        collection.call("scan", scan),
        counting,
      ]);
      if (!records.length && !cursors.length)
        return empty(
          "No records",
          filter ? "None matches the filter." : "This collection is empty.",
        );
      const before = cursors.length * PAGE;
      return [
        h(
          "div",
          { class: "spread" },
          status(
            `${count(before + 1)}–${count(before + records.length)} of ${counted(total.count, "record")}`,
          ),
          row(
            h(
              "button",
              { disabled: !before, onclick: () => turn(cursors.slice(0, -1)) },
              "Previous",
            ),
            h("button", { disabled: !next, onclick: () => turn([...cursors, next]) }, "Next"),
          ),
        ),
        table("Records", records, columns),
      ];
    });
  }
  turn([]);
}
