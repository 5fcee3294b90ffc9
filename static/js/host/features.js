// The optional WebAssembly features of this browser. Pages read these without loading the code that uses them.

// JavaScript Promise Integration, which rewrite/stacks.js needs.
export const hasStacks = Boolean(globalThis.WebAssembly?.promising);
