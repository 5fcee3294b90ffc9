// The parts of CodeMirror that the Play page loads when the editor is first used.
export { acceptCompletion, autocompletion, closeBrackets, closeBracketsKeymap, closeCompletion, insertCompletionText, moveCompletionSelection, selectedCompletion, startCompletion } from "@codemirror/autocomplete";
export { SearchQuery, closeSearchPanel, findNext, findPrevious, getSearchQuery, openSearchPanel, replaceAll, replaceNext, search, searchKeymap, setSearchQuery } from "@codemirror/search";
