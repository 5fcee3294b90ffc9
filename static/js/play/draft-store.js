// One person's drafts in the browser, encrypted with a key that the site gives only to that person.
//
// Browsers provide `crypto.subtle` only over HTTPS. Over plain HTTP, drafts are kept apart but not encrypted.
import { Store } from "../indexed-db.js";
import { FORMAT } from "./versions.js";

// A stored draft is { format, key, text, blobs }. `text` is the draft as encrypted JSON, in which a binary file's
// content is an index into the encrypted `blobs`.
const ENCRYPTED = "pacman-draft/3";
const CIPHER = "AES-GCM",
  IV_BYTES = 12;

export class DraftStore {
  // Each keystroke saves the draft, so its binary files are encrypted only once.
  encryptedBlobs = new WeakMap();

  constructor({ name, key }) {
    this.store = new Store(`play of ${name}`);
    const bytes = Uint8Array.from(key.match(/../g), (pair) => Number.parseInt(pair, 16));
    this.key = crypto.subtle?.importKey("raw", bytes, CIPHER, false, ["encrypt", "decrypt"]);
  }

  async get(key) {
    return this.read(await this.store.get(key));
  }
  async all() {
    return (await Promise.all((await this.store.all()).map((stored) => this.read(stored)))).filter(Boolean);
  }
  delete(key) {
    return this.store.delete(key);
  }

  async put(draft) {
    if (!this.key) return this.store.put(draft);
    const binary = [];
    const files = [...draft.files].map(([path, content]) => [
      path,
      typeof content === "string" ? content : binary.push(content) - 1,
    ]);
    const text = await this.encrypt(new TextEncoder().encode(JSON.stringify({ ...draft, files })));
    const blobs = await Promise.all(binary.map((blob) => this.encryptBlob(blob)));
    return this.store.put({ format: ENCRYPTED, key: draft.key, text, blobs });
  }

  // Return the draft, or null if it is missing, damaged or in a later format. Such a record stays in the store.
  async read(stored) {
    if (stored?.format !== ENCRYPTED) return stored?.format === FORMAT ? stored : null;
    try {
      const draft = JSON.parse(new TextDecoder().decode(await this.decrypt(stored.text)));
      const blobs = await Promise.all(stored.blobs.map((blob) => this.decryptBlob(blob)));
      return {
        ...draft,
        files: new Map(
          draft.files.map(([path, content]) => [path, typeof content === "string" ? content : blobs[content]]),
        ),
      };
    } catch {
      return null;
    }
  }

  async encryptBlob(blob) {
    if (!this.encryptedBlobs.has(blob)) {
      const { iv, data } = await this.encrypt(await blob.arrayBuffer());
      this.encryptedBlobs.set(blob, { iv, data: new Blob([data]) });
    }
    return this.encryptedBlobs.get(blob);
  }

  async decryptBlob({ iv, data }) {
    return new Blob([await this.decrypt({ iv, data: await data.arrayBuffer() })]);
  }

  async encrypt(bytes) {
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    return { iv, data: await crypto.subtle.encrypt({ name: CIPHER, iv }, await this.key, bytes) };
  }

  async decrypt({ iv, data }) {
    return crypto.subtle.decrypt({ name: CIPHER, iv }, await this.key, data);
  }
}
