// Client for a Web Worker that handles one request at a time. Terminating the Worker frees all of its memory
// immediately.
import { SandboxError } from "./errors.js";

export class WorkerClient {
  constructor(script) {
    this.worker = new Worker(new URL(script, import.meta.url), { type: "module" });
    this.worker.onmessageerror = () => this.fail(new SandboxError("old"));
    this.worker.onerror = () => {
      this.hasFailed = true;
      this.fail?.(new SandboxError("network"));
    };
  }

  // Post `request` to the Worker, and pass each of its messages to `onMessage`. Resolve to the first truthy
  // value that `onMessage` returns. Throws SandboxError, or the abort reason of `signal`.
  async request(request, onMessage, signal) {
    const stop = () => this.fail(signal.reason);
    try {
      signal?.throwIfAborted();
      return await new Promise((resolve, reject) => {
        this.fail = reject;
        signal?.addEventListener("abort", stop);
        this.worker.onmessage = ({ data }) => {
          if (data.trouble) return reject(new SandboxError(data.trouble, data.words));
          const result = onMessage(data);
          return result && resolve(result);
        };
        this.worker.postMessage(request);
      });
    } finally {
      signal?.removeEventListener("abort", stop);
      this.worker.onmessage = null;
    }
  }

  terminate() {
    this.worker.terminate();
  }
}
