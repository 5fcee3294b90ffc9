// What stays in this browser: objects by their `key`. Each promise fails where storage is full or forbidden.
export class Store {
  constructor(name) {
    this.name = name;
  }

  get(key) { return this.ask("readonly", (things) => things.get(key)); }
  all() { return this.ask("readonly", (things) => things.getAll()); }
  put(thing) { return this.ask("readwrite", (things) => things.put(thing)); }
  delete(key) { return this.ask("readwrite", (things) => things.delete(key)); }

  async ask(mode, question) {
    const database = await new Promise((done, fail) => {
      const opening = indexedDB.open(this.name, 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("things", { keyPath: "key" });
      opening.onsuccess = () => done(opening.result);
      opening.onerror = () => fail(opening.error);
    });
    return new Promise((done, fail) => {
      const transaction = database.transaction("things", mode);
      const request = question(transaction.objectStore("things"));
      transaction.oncomplete = () => done(request.result);
      transaction.onabort = () => fail(transaction.error);
    }).finally(() => database.close());
  }
}
