// The agent API as the editor knows it. The data comes from tournament/web/play/api_help.py.
//
// A symbol is { name, kind, type() }. An API symbol also has its `entry`, its `help` in one naming style, and
// its `alias` in the other style. A type is { members() }, or { item } for a list. Calling a function gives
// the function's type, and a class has the same type as its instances.
import { fetchBytes } from "./engine-rpc.js";
import { byId } from "./page.js";

let loaded;

// Return the API data, or undefined if it cannot be downloaded. The next call then tries again.
export function loadApi() {
  loaded ??= fetchBytes(byId("editor").dataset.api).then((bytes) => JSON.parse(new TextDecoder().decode(bytes)), () => { loaded = undefined; });
  return loaded;
}

// Return "camel" or "snake" for Python code, or undefined if the code shows no preference. The team function
// decides, because it determines which methods the game calls. Otherwise, the majority of API names decides.
export function namingStyle(data, code) {
  const teamFunction = /^def +create(_team|Team)\b/m.exec(code);
  if (teamFunction) return teamFunction[1] === "Team" ? "camel" : "snake";
  const words = new Set(code.match(/\w+/g));
  const lead = Object.values(data.entries).reduce((sum, { camel, snake }) => sum + words.has(snake.name) - words.has(camel.name), 0);
  return { 1: "snake", "-1": "camel" }[Math.sign(lead)];
}

export class AgentApi {
  constructor(data, style) {
    Object.assign(this, { data, style });
    this.symbols = new Map(Object.entries(data.entries).map(([id, entry]) => [id, this.symbolOf(id, entry)]));
    this.topLevel = [...this.symbols.values()].filter(({ id }) => !id.includes("."));
    this.modules = this.topLevel.filter(({ kind }) => kind === "module");
    this.classMembers = [...this.symbols.values()].filter(({ id }) => id.includes("."));
  }

  symbolOf(id, entry) {
    const help = entry[this.style], alias = entry[this.style === "camel" ? "snake" : "camel"].name;
    return { id, entry, help, alias, name: help.name, kind: entry.kind, type: () => this.type(entry.type) };
  }

  // Return the type with a name such as "Grid" or "list[GameState]", or undefined if it is not in the API.
  type(name) {
    const [, item] = /^list\[(\w+)\]$/.exec(name) ?? [];
    if (item) return { item: this.type(item) };
    return Object.hasOwn(this.data.members, name) ? { members: () => this.data.members[name].map((id) => this.symbols.get(id)) } : undefined;
  }

  // Return the statement that imports a top-level symbol.
  importOf({ name, entry: { module } }) {
    return module ? `from ${this.symbols.get(module).name} import ${name}` : `import ${name}`;
  }
}
