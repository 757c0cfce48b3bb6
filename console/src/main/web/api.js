/** Requests to the node that served the page. */
import { parse } from "./json.js";

const KEY = "vicinal.key";

/** The API key, kept until the tab closes. */
export const apiKey = {
  get: () => sessionStorage.getItem(KEY),
  set: (/** @type {string} */ key) => sessionStorage.setItem(KEY, key),
  forget: () => sessionStorage.removeItem(KEY),
};

export class NodeError extends Error {
  /**
   * @param {number} status
   * @param {string} detail
   */
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

/** The requests of one page, which end when the user leaves it. */
export class Api {
  /**
   * @param {AbortSignal} signal
   * @param {() => void} askForKey called when the node wants a key, or another one
   */
  constructor(signal, askForKey) {
    this.signal = signal;
    this.askForKey = askForKey;
  }

  /**
   * A POST if there is a body, otherwise a GET.
   * @param {string} path
   * @param {object} [body]
   * @returns {Promise<Response>}
   */
  async send(path, body) {
    const key = apiKey.get();
    const response = await fetch(path, {
      method: body ? "POST" : "GET",
      body: JSON.stringify(body),
      headers: key ? { Authorization: `Bearer ${key}` } : {},
      cache: "no-store",
      signal: this.signal,
    }).catch((cause) => {
      this.signal.throwIfAborted();
      throw new Error(`The node at ${location.host} does not answer. Check that it runs.`, {
        cause,
      });
    });
    if (response.ok) return response;
    const pause = response.headers.get("x-vicinal-retry-after-ms");
    if (pause) {
      await new Promise((resolve) => setTimeout(resolve, Number(pause)));
      return this.send(path, body);
    }
    const isProblem = response.headers.get("Content-Type")?.includes("problem+json");
    const detail = isProblem
      ? (await response.json()).detail
      : `${path} answered with status ${response.status}.`;
    if (response.status === 401) this.askForKey();
    throw new NodeError(response.status, detail);
  }

  /**
   * @param {string} path
   * @param {object} [body]
   */
  async json(path, body) {
    return parse(await (await this.send(path, body)).text());
  }

  /** @returns {Promise<import("./types.js").Cluster | undefined>} nothing if the key may not see it */
  async cluster() {
    try {
      return await this.json("/v1/cluster");
    } catch (error) {
      if (error instanceof NodeError && error.status === 403) return undefined;
      throw error;
    }
  }
}
