// Decides which of the browser's drafts belong to the user. tournament/web/play/draft_storage.py describes the user.
import { Store } from "../indexed-db.js";
import { DraftStore } from "./draft-store.js";
import { config } from "./game.js";
import { FORMAT, originOf } from "./versions.js";

const FIRST_FORMAT = "pacman-draft/1";
// Earlier releases kept everyone's drafts in this one store.
const shared = new Store("play");

export const ownDrafts = new DraftStore(config.storage.own);

// Move drafts to the user's store. Each is deleted only once its copy is stored. They keep their numbers if the
// user has no drafts yet.
async function move(drafts, from) {
  if (!drafts.length) return;
  let last = Math.max(0, ...(await ownDrafts.all()).map(({ number }) => number));
  for (const draft of drafts.sort((one, next) => one.number - next.number)) {
    last = Math.max(last + 1, draft.number);
    await ownDrafts.put({ ...draft, number: last });
    await from.delete(draft.key);
  }
}

async function sharedDrafts() {
  const upgrade = (stored) =>
    stored.format === FIRST_FORMAT ? { ...stored, format: FORMAT, edited: stored.at } : stored;
  return (await shared.all()).map(upgrade).filter(({ format }) => format === FORMAT);
}

// Take over the drafts that the user wrote as a visitor, and the shared drafts that refer to a submission of one of
// their teams. Return the shared drafts that refer to no team, which only an explicit claim may open.
export async function collectDrafts() {
  try {
    for (const store of config.storage.inherited.map((one) => new DraftStore(one)))
      await move(await store.all(), store);
    const drafts = await sharedDrafts();
    await move(
      drafts.filter((draft) => config.storage.teams.includes(originOf(draft)?.team)),
      shared,
    );
    return drafts.filter((draft) => !originOf(draft));
  } catch {
    return []; // The storage is full or blocked. The next visit tries again.
  }
}

export const claimDrafts = (drafts) => move(drafts, shared);
