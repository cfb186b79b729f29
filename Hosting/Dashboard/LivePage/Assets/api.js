// Communicates with the AppHost. The access token is in the URL's fragment, which browsers never send to a server.

const reconnectDelayMs = 1000;

/** The time without data after which the AppHost counts as gone. It sends a heartbeat every second. */
const silenceLimitMs = 5000;

const headers = { Authorization: `Bearer ${new URLSearchParams(location.hash.slice(1)).get('token') ?? ''}` };

class ApiError extends Error {}

/** @param {string} path @param {RequestInit} options */
async function send(path, options) {
  const response = await fetch(`api/${path}`, { ...options, headers });
  if (!response.ok) {
    throw new ApiError((await response.json().catch(() => null))?.error ?? `The request failed with status ${response.status}.`);
  }
  return response;
}

/**
 * Sends a request and returns the JSON response. Throws an error whose message can be shown to the user.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 */
export async function request(method, path, body) {
  try {
    return await (await send(path, { method, body: body && JSON.stringify(body) })).json();
  } catch (error) {
    throw error instanceof ApiError ? error : new Error("The AppHost didn't respond. Check that it is still running.");
  }
}

/** @param {(message: StateMessage) => void} onMessage */
async function readState(onMessage) {
  const abort = new AbortController();
  let watchdog = setTimeout(() => abort.abort(), silenceLimitMs);
  try {
    const body = /** @type {ReadableStream} */ ((await send('state', { signal: abort.signal })).body);
    const reader = body.pipeThrough(new TextDecoderStream()).getReader();
    let partial = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(watchdog);
      watchdog = setTimeout(() => abort.abort(), silenceLimitMs);
      const lines = (partial + chunk.value).split('\n');
      partial = lines.pop() ?? '';
      if (lines.some(line => line)) {
        // Only the newest value of each property matters.
        try {
          onMessage(Object.assign({}, ...lines.filter(line => line).map(line => JSON.parse(line))));
        } catch (error) {
          // This is a bug in the page, not a lost connection. Stay connected, because disconnecting cancels a running experiment.
          reportError(error);
        }
      }
    }
  } finally {
    clearTimeout(watchdog);
    abort.abort();
  }
}

/**
 * Follows the state of the application, and reconnects whenever the stream ends.
 * @param {(message: StateMessage) => void} onMessage
 * @param {(problem: string) => void} onDisconnected
 */
export async function followState(onMessage, onDisconnected) {
  for (;;) {
    const error = await readState(onMessage).catch(failure => failure);
    onDisconnected(error instanceof ApiError
      ? error.message
      : "The AppHost has stopped or isn't responding, so this page shows its last known state. "
        + 'After a restart, open the Live view link in the dashboard again.');
    await new Promise(resolve => setTimeout(resolve, reconnectDelayMs));
  }
}
