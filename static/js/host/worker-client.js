// Workers that are asked one thing at a time. Ending one gives all of its memory back at once.
import { Trouble } from "./errors.js";

export class Asked {
  constructor(script) {
    this.worker = new Worker(new URL(script, import.meta.url), { type: "module" });
    this.worker.onmessageerror = () => this.fail(new Trouble("old"));
    this.worker.onerror = () => {
      this.isLost = true;
      this.fail?.(new Trouble("network"));
    };
  }

  // The first thing that `hear(message)` returns. Throws Trouble, or the reason of the signal.
  async ask(question, hear, signal) {
    const stop = () => this.fail(signal.reason);
    try {
      signal?.throwIfAborted();
      return await new Promise((done, fail) => {
        this.fail = fail;
        signal?.addEventListener("abort", stop);
        this.worker.onmessage = ({ data }) => {
          if (data.trouble) return fail(new Trouble(data.trouble, data.words));
          const answer = hear(data);
          return answer && done(answer);
        };
        this.worker.postMessage(question);
      });
    } finally {
      signal?.removeEventListener("abort", stop);
      this.worker.onmessage = null;
    }
  }

  end() {
    this.worker.terminate();
  }
}
