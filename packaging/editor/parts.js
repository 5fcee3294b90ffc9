// The parts of CodeMirror that the Play page needs when it opens. build.js adds the parts that extras.js needs.
export { defaultKeymap, history, historyKeymap, indentLess, indentMore, indentWithTab, undo } from "@codemirror/commands";
export { pythonLanguage } from "@codemirror/lang-python";
export { bracketMatching, indentOnInput, indentUnit, syntaxHighlighting } from "@codemirror/language";
export { Compartment, EditorState, Prec, StateEffect, StateField } from "@codemirror/state";
export { Decoration, EditorView, WidgetType, activateHover, closeHoverTooltips, hasHoverTooltips, highlightActiveLineGutter, highlightSpecialChars, hoverTooltip, keymap, lineNumbers, runScopeHandlers, tooltips } from "@codemirror/view";
export { classHighlighter } from "@lezer/highlight";
