// A JSON value that the browser keeps between visits. If its storage is blocked, the value lasts until the
// page is closed.
export class Remembered {
  constructor(key, initial) {
    Object.assign(this, { key, latest: initial });
  }

  get() {
    try {
      return JSON.parse(localStorage.getItem(this.key)) ?? this.latest;
    } catch {
      return this.latest;
    }
  }

  set(value) {
    this.latest = value;
    try {
      localStorage.setItem(this.key, JSON.stringify(value));
    } catch {
      // `get` falls back to `latest`.
    }
  }
}
