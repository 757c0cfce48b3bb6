/** @import { Api } from "./api.js" */
/** @import { Description, SearchResult, VectorRecord } from "./types.js" */
import { own, toText } from "./json.js";
import { shorten } from "./ui/format.js";

/** @typedef {ReturnType<Collection["field"]>} Field */

const path = (/** @type {string} */ name) => `/v1/collections/${encodeURIComponent(name)}`;

export const isNumeric = (/** @type {string} */ type) => /^(int|float|decimal)/.test(type);

export const isSortable = (/** @type {string} */ type) =>
  !/^(list|map|struct|binary|json|variant)/.test(type);

/** A column's name in a filter. */
export const quote = (/** @type {string} */ name) => `"${name.replaceAll('"', '""')}"`;

/** A collection's schema, and the reads that pages share. */
export class Collection {
  /**
   * @param {Api} api
   * @param {string} name also that of an alias or a snapshot
   */
  static async open(api, name) {
    return new Collection(api, name, await api.json(path(name)));
  }

  /**
   * @param {Api} api
   * @param {string} name
   * @param {Description} description
   */
  constructor(api, name, { collection, statistics, members, attachment }) {
    this.api = api;
    this.name = name;
    this.path = path(name);
    this.definition = collection;
    this.statistics = statistics;
    this.members = members;
    this.attachment = attachment;
    this.key = collection.primaryKey ?? ["id"];
    // An object lists keys such as "2024" first, whatever their order in JSON.
    const place = (/** @type {string} */ column) => collection.columns?.indexOf(column) ?? 0;
    this.attributes = Object.entries(collection.attributes ?? {})
      .map((entry) => ({ name: entry[0], type: entry[1] }))
      .sort((a, b) => place(a.name) - place(b.name));
    /** The attributes that the id does not show as they are. */
    this.besideId = this.attributes.filter(
      (each) => this.key.length > 1 || each.name !== this.key[0],
    );
    /** The attributes with a text index. */
    this.textFields = this.attributes
      .filter((each) => own(collection.properties, `text.${each.name}.analyzer`))
      .map((each) => ({ name: each.name }));
    this.fields = [collection.vectors, collection.sparse]
      .flatMap((fields) => Object.entries(fields ?? {}))
      .map(([field, options]) => ({
        ...options,
        name: field,
        model: own(collection.properties, `embedding.${field}.model`),
      }));
    const setting = (/** @type {string} */ field, /** @type {string} */ key) =>
      own(collection.properties, `vicinal.embedding.${field}.${key}`);
    const idle = this.fields.map(({ name: field }) => {
      if (setting(field, "incomplete") === "true") return field;
      const former = setting(field, "replaces");
      return former && setting(field, "switched") !== "true" ? field : former;
    });
    // The first is the default, which follows a change of model as the node's choice does.
    this.fields.sort((a, b) => Number(idle.includes(a.name)) - Number(idle.includes(b.name)));
  }

  /** @param {string} [name] the first field if absent */
  field(name) {
    const field = this.fields.find((each) => !name || each.name === name);
    if (!field) throw new Error(`${this.name} has no vector field '${name}'.`);
    return field;
  }

  /**
   * What to call a record: by an attribute that sounds like a title, or the first text, or its id.
   * @param {VectorRecord} record
   */
  title(record) {
    const texts = this.attributes.filter(({ type }) => /^(string|varchar)/.test(type));
    const title = texts.find(({ name }) => /title|name/i.test(name)) ?? texts[0];
    // A part of a composite key is shared by many records.
    if (title && this.key.includes(title.name)) return toText(record.id);
    return toText((title && own(record.attributes, title.name)) || record.id);
  }

  /**
   * A record's title, which others may share, and its id if that is not the title.
   * @param {VectorRecord} record
   * @param {number} length the most characters of each
   */
  label(record, length) {
    const [title, id] = [this.title(record), toText(record.id)];
    const named = shorten(id, length);
    return title === id ? named : `“${shorten(title, length)}” (id ${named})`;
  }

  /**
   * @param {string} route
   * @param {object} [body]
   */
  call(route, body) {
    return this.api.json(`${this.path}/${route}`, body);
  }

  /**
   * @param {unknown[]} ids
   * @param {string | string[]} fields
   * @returns {Promise<VectorRecord[]>}
   */
  async records(ids, fields) {
    return ids.length ? (await this.call("records/get", { ids, fields })).records : [];
  }

  /**
   * @param {unknown} id
   * @param {string | string[]} fields
   */
  async record(id, fields) {
    const [record] = await this.records([id], fields);
    if (!record) throw new Error(`${this.name} has no record with the id ${toText(id)}.`);
    return record;
  }

  /**
   * Bypasses the result cache, which would hide what a search costs.
   * @param {object} request
   * @returns {Promise<SearchResult[]>}
   */
  async search(request) {
    return (await this.call("search?cache=false", request)).results;
  }

  /**
   * Random records that have a vector in a field.
   * @param {Field} field
   * @param {number} size
   * @returns {Promise<{count: number, ids: unknown[]}>}
   */
  sample(field, size) {
    return this.call("sample", {
      size,
      filter: field.nullable ? `${quote(field.name)} IS NOT NULL` : undefined,
    });
  }
}
