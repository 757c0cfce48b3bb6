/** Quantities as text. */

export const count = (/** @type {number} */ value) => Math.round(value).toLocaleString("en");

/** @type {(value: number, noun: string) => string} */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @type {(text: string, length: number) => string} */
export const shorten = (text, length) =>
  text.length > length ? `${text.slice(0, length)}…` : text;

export const distance = (/** @type {number | string | undefined} */ value) =>
  Number(value).toPrecision(4);

/** @type {(value: number, units: Record<string, number>) => string} */
const scaled = (value, units) => {
  const sizes = Object.entries(units);
  const [unit, size] = sizes.findLast((entry) => Math.abs(value) >= entry[1]) ?? sizes[0];
  return `${(value / size).toLocaleString("en", { maximumSignificantDigits: 3 })} ${unit}`;
};

export const bytes = (/** @type {number} */ value) =>
  scaled(value, { B: 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 });

export const duration = (/** @type {number} */ millis) =>
  scaled(millis, { ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 });

/** A recall, or a dash if it is not known. */
export const share = (/** @type {number | undefined} */ value) =>
  value ? Number(value).toFixed(3) : "–";

/**
 * An observed recall, with its age if that is known.
 * @type {(value: number | undefined, at: string | undefined, now?: number) => string}
 */
export const observed = (value, at, now = Date.now()) =>
  at ? `${share(value)}, ${duration(Math.max(0, now - Date.parse(at)))} ago` : share(value);
