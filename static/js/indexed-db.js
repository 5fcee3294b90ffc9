// Promise-based IndexedDB store for objects, indexed by their `key` property. Its methods reject if the
// browser's storage is full or blocked.
export class Store {
  constructor(name) {
    this.name = name;
  }

  get(key) { return this.transact("readonly", (store) => store.get(key)); }
  all() { return this.transact("readonly", (store) => store.getAll()); }
  put(value) { return this.transact("readwrite", (store) => store.put(value)); }
  delete(key) { return this.transact("readwrite", (store) => store.delete(key)); }

  async transact(mode, operation) {
    const database = await new Promise((resolve, reject) => {
      const opening = indexedDB.open(this.name, 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("things", { keyPath: "key" });
      opening.onsuccess = () => resolve(opening.result);
      opening.onerror = () => reject(opening.error);
    });
    return new Promise((resolve, reject) => {
      const transaction = database.transaction("things", mode);
      const request = operation(transaction.objectStore("things"));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    }).finally(() => database.close());
  }
}
