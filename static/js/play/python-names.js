// Finds the names that are available at a position in a team's Python code, and infers their types from
// imports, assignments, loops and base classes. See agent-api.js for the form of symbols and types.
import { pythonLanguage } from "../../vendor/codemirror.js";

export const MAX_SOURCE_LENGTH = 200_000; // Longer files take too long to parse while the user types.
const SCOPES = new Set(["FunctionDefinition", "ClassDefinition", "Script"]);
// The types of variables whose origin is unknown, such as the parameters of a helper function.
const TYPES_BY_NAME = [
  [/(agent|my|enemy|ghost|opponent)_?state$/i, "AgentState"],
  [/(state|successor|observation)$/i, "GameState"],
];

const isParsable = (text) => typeof text === "string" && text.length <= MAX_SOURCE_LENGTH;

export const named = (symbols, name) => symbols.filter((symbol) => symbol.name === name || symbol.alias === name);
export const membersOf = (type) => type?.members?.() ?? [];

export function closest(node, test) {
  return !node || test(node) ? node : closest(node.parent, test);
}

const scopeOf = (node) => closest(node.parent, ({ name }) => SCOPES.has(name));
const classOf = (node) => closest(node.parent, ({ name }) => name === "ClassDefinition");

// Return the first sibling in a direction that is neither a name nor a comma.
function beyondNames(node, direction) {
  return node && /^(VariableName|,)$/.test(node.name) ? beyondNames(node[direction], direction) : node;
}

function firstResult(items, compute) {
  for (const item of items) {
    const result = compute(item);
    if (result) return result;
  }
  return undefined;
}

const typeOfAny = (symbols) => firstResult(symbols, (symbol) => symbol.type());

// Wrap a function so that it runs only once. A recursive call, as for `a = b; b = a`, returns `fallback`.
function once(compute, fallback) {
  let isStarted = false, result = fallback;
  return () => {
    if (!isStarted) {
      isStarted = true;
      result = compute();
    }
    return result;
  };
}

// The Python files of a team, and the modules that they can import.
export class Project {
  // `files` and `libraryFiles` map each path to a string or a Blob. `libraryNames` are the library's top-level modules.
  constructor(api, files, libraryNames = [], libraryFiles = new Map()) {
    Object.assign(this, { api, libraryFiles });
    this.libraryModules = libraryNames.map((name) => this.libraryModule(name));
    const sources = [...files].filter(([path, text]) => path.endsWith(".py") && isParsable(text));
    this.ownModules = sources.map(([path, text]) => {
      const members = once(() => new SourceFile(this, text).globals, []);
      return { name: path.replace(/(\/__init__)?\.py$/, "").split("/").at(-1), kind: "module", type: () => ({ members }) };
    });
    this.modules = [...api.modules, ...this.ownModules, ...this.libraryModules, { name: "contest", kind: "module", type: () => ({ members: () => api.modules }) }];
  }

  // Return the symbol for a module or package of the course library. `path` has no `.py`.
  libraryModule(path) {
    const members = once(() => {
      const text = this.libraryFiles.get(`${path}/__init__.py`) ?? this.libraryFiles.get(`${path}.py`);
      const inside = [...this.libraryFiles.keys()].filter((file) => file.startsWith(`${path}/`) && file.endsWith(".py"));
      const children = new Set(inside.map((file) => file.slice(path.length + 1, -".py".length).split("/")[0]));
      children.delete("__init__");
      return [...[...children].map((name) => this.libraryModule(`${path}/${name}`)), ...(isParsable(text) ? new SourceFile(this.forLibrary(), text).globals : [])];
    }, []);
    return { name: path.split("/").at(-1), kind: "module", type: () => ({ members }) };
  }

  // Imports between a library's files are not followed, because a large package would take seconds to parse.
  forLibrary() {
    return new Project(this.api, new Map());
  }

  // Return the names that `from MODULE import` can import. Outside the library, only the last part of a dotted
  // name is used.
  exportsOf(module) {
    const [first] = module.split(".");
    if (named(this.libraryModules, first).length && !named(this.ownModules, module.split(".").at(-1)).length) {
      return membersOf(this.libraryModule(module.replaceAll(".", "/")).type());
    }
    const name = module.split(".").at(-1);
    return name ? membersOf(typeOfAny(named(this.modules, name))) : this.ownModules;
  }
}

export class SourceFile {
  definitions = new Map(); // Symbols by the key of their scope.
  attributes = new Map(); // Symbols that are assigned as `self.NAME`, by the key of their class.
  returns = new Map(); // Returned expressions by the key of their function.

  constructor(project, text) {
    Object.assign(this, { project, text, api: project.api, tree: pythonLanguage.parser.parse(text) });
    this.tree.iterate({ enter: ({ node }) => this.visit(node) });
  }

  get globals() {
    return this.within(this.definitions, this.tree.topNode);
  }

  textOf(node) {
    return node ? this.text.slice(node.from, node.to) : "";
  }

  // Return the list that one of this file's maps has for a scope.
  within(map, scope) {
    const key = `${scope.name} ${scope.from}`;
    if (!map.has(key)) map.set(key, []);
    return map.get(key);
  }

  visit(node) {
    if (node.name === "ImportStatement") {
      this.within(this.definitions, scopeOf(node)).push(...this.imported(node).map((symbol) => ({ ...symbol, node })));
      return false;
    }
    if (node.name === "ReturnStatement") this.within(this.returns, scopeOf(node)).push(node.lastChild);
    else if (node.name === "VariableName") this.visitName(node);
    else if (node.name === "MemberExpression" && /^self\.[^.[]+$/.test(this.textOf(node)) && classOf(node)) {
      const type = this.assignedType(node);
      if (type) this.within(this.attributes, classOf(node)).push({ name: this.textOf(node.lastChild), kind: "attribute", node, type: once(type) });
    }
    return true;
  }

  visitName(node) {
    const { parent, prevSibling } = node, name = this.textOf(node);
    if (prevSibling?.name === "def" || prevSibling?.name === "class") {
      const scope = scopeOf(parent), isClass = prevSibling.name === "class";
      const kind = isClass ? "class" : scope.name === "ClassDefinition" ? "method" : "function";
      const type = once(() => (isClass ? this.classType(parent) : firstResult(this.within(this.returns, parent), (value) => this.typeOf(value))));
      this.within(this.definitions, scope).push({ name, kind, node, type, help: this.helpOf(name, parent) });
      return;
    }
    const type = this.variableType(node);
    if (type) this.within(this.definitions, scopeOf(node)).push({ name, kind: "variable", node, type: once(type) });
  }

  // Return the parameters and the first paragraph of the docstring of a function or class.
  helpOf(name, definition) {
    const list = definition.getChild("ParamList"), first = definition.getChild("Body")?.getChild("Statement")?.firstChild;
    const parameters = list && [this.textOf(list).slice(1, -1).trim().replace(/^self\b,?\s*/, "").replace(/\s+/g, " ")];
    const docstring = first?.name === "String" ? this.textOf(first).replace(/^\w*["']+\s*|["']+$/g, "").split(/\n\s*\n/)[0] : "";
    return { name, parameters, paragraphs: docstring ? [docstring] : [] };
  }

  imported(statement) {
    const text = this.textOf(statement).replace(/#.*/g, "").replace(/[\s\\()]+/g, " ");
    const [, module, list = ""] = /^(?:from (\S+) )?import (.*)/.exec(text) ?? [];
    const available = module ? this.project.exportsOf(module) : this.project.modules;
    return list.split(",").flatMap((part) => {
      const [path, alias] = part.trim().split(" as ");
      if (path === "*") return available;
      const original = path.split(".").at(alias ? -1 : 0), [symbol] = named(available, original);
      return path ? [{ kind: "module", type: () => undefined, ...symbol, name: alias ?? original, alias: undefined }] : [];
    });
  }

  // If the name `node` defines a variable, return a function that computes the variable's type.
  variableType(node) {
    const { parent, prevSibling, nextSibling } = node;
    if (parent.name === "ParamList") return prevSibling?.name === "AssignOp" ? undefined : () => this.parameterType(node);
    if (prevSibling?.name === "as") return () => undefined;
    if (beyondNames(node, "prevSibling")?.name !== "for") return this.assignedType(node);
    return () => (prevSibling.name === "for" && nextSibling?.name === "in" ? this.typeOf(nextSibling.nextSibling)?.item : undefined);
  }

  // If `target` is assigned to, return a function that computes the type of the assigned value.
  assignedType(target) {
    const { parent, prevSibling, nextSibling } = target;
    if (parent.name !== "AssignStatement" && parent.name !== "NamedExpression") return undefined;
    if (nextSibling?.name === "TypeDef") return () => this.typeOf(nextSibling.lastChild);
    if (!parent.getChildren("AssignOp").some(({ from }) => from > target.from)) return undefined;
    return () => (prevSibling?.name === "," || nextSibling.name === "," ? undefined : this.typeOf(parent.lastChild));
  }

  parameterType(node) {
    if (node.nextSibling?.name === "TypeDef") return this.typeOf(node.nextSibling.lastChild);
    const owner = classOf(node), method = node.parent.parent;
    if (!owner) return undefined;
    if (this.textOf(node) === "self") return this.classType(owner);
    const index = node.parent.getChildren("VariableName").findIndex(({ from }) => from === node.from);
    const overridden = named(this.inherited(owner), this.textOf(method.getChild("VariableName"))).find(({ entry }) => entry);
    return overridden?.entry.camel.parameters?.[index - 1] === "gameState" ? this.api.type("GameState") : undefined;
  }

  classType(definition) {
    return { members: once(() => [...this.within(this.definitions, definition), ...this.within(this.attributes, definition), ...this.inherited(definition)], []) };
  }

  inherited(definition) {
    return (definition.getChild("ArgList")?.getChildren("Expression") ?? []).flatMap((base) => membersOf(this.typeOf(base)));
  }

  // Return the members that the class around `node` inherits. Outside a class, return the team function.
  overridableAt(node) {
    return classOf(node) ? this.inherited(classOf(node)) : this.api.topLevel.filter(({ entry }) => entry.isHook);
  }

  typeOf(node) {
    switch (node?.name) {
      case "VariableName": {
        const name = this.textOf(node);
        if (name === "super") return { members: () => this.overridableAt(node) };
        return typeOfAny(this.symbolsFor(node)) ?? this.api.type(TYPES_BY_NAME.find(([pattern]) => pattern.test(name))?.[1]);
      }
      case "MemberExpression": {
        if (node.lastChild.name === "PropertyName") return typeOfAny(this.symbolsFor(node.lastChild));
        const list = this.typeOf(node.firstChild);
        return node.getChild(":") ? list : list?.item;
      }
      case "CallExpression": return this.typeOf(node.firstChild);
      case "ParenthesizedExpression": return this.typeOf(node.firstChild.nextSibling);
      case "ArrayExpression":
      case "ArrayComprehensionExpression": return { item: this.typeOf(node.firstChild.nextSibling) };
      default: return undefined;
    }
  }

  // Return the symbols that can be written at a name or attribute name. Where several have the same name, the
  // definition that most likely applies comes first.
  visibleAt(node) {
    if (node.name === "PropertyName") return membersOf(this.typeOf(node.parent.firstChild));
    const distance = ({ node: { parent, to } }) => {
      const isAround = parent.from <= node.from && node.to <= parent.to;
      if (isAround && /Comprehension|ArgList/.test(parent.name)) return 0;
      return to > node.to || (isAround && parent.name === "AssignStatement" && to !== node.to) ? this.text.length : node.to - to;
    };
    const symbols = [];
    for (let scope = scopeOf(node); scope; scope = scopeOf(scope)) {
      const isHidden = scope.name === "ClassDefinition" && scopeOf(node).from !== scope.from; // from its methods
      if (!isHidden) symbols.push(...[...this.within(this.definitions, scope)].sort((a, b) => distance(a) - distance(b)));
    }
    return symbols;
  }

  // Return the symbols that a name or attribute name may refer to. An API name counts even without its import.
  symbolsFor(node) {
    const name = this.textOf(node);
    if (node.prevSibling?.name === "def") return named(this.overridableAt(node), name);
    const visible = named(this.visibleAt(node), name);
    return visible.length || node.name === "PropertyName" ? visible : named(this.api.topLevel, name);
  }
}
