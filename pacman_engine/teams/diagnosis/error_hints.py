"""Hints for students that are selected by matching an exception's message against patterns."""

from __future__ import annotations

import re

from pacman_engine.teams.diagnosis.file_names import capitals_hint
from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode
from pacman_engine.teams.interface import TeamFault

_ENEMY_OUT_OF_SIGHT = Hint(
    HintCode.ENEMY_OUT_OF_SIGHT,
    "Your code used a value that is None, probably the position of an opponent that is out of "
    "sight. Check that getAgentPosition(i) is not None before you use it. To simulate the "
    "moves of a hidden opponent, first give it an estimated position.",
)
DAMAGED_PICKLE = Hint(
    HintCode.DAMAGED_PICKLE,
    "The data file is damaged. Git or another program may have changed its line endings, or "
    "the file may not have been closed after it was written. Copy the original file again. If "
    "you use Git, add the line `*.pkl binary` to .gitattributes.",
)
BREAKPOINT = Hint(
    HintCode.BREAKPOINT,
    "Remove breakpoint() or set_trace() before you submit. The debugger works only on your own "
    "computer, with `pacman-engine play --sandbox none`.",
)
# The first pattern that matches wins.
_BY_MESSAGE = (
    (r"indices must be integers.* not '?float|'float' object cannot be interpreted"
     r"|slice indices must be integers|non-int of type 'float'|^ValueError: non-integer",
     Hint(HintCode.FLOAT_INDEX,
          "Python needs an integer here, but got a float. Positions can be floats, such as 3.0, "
          "and dividing with / always gives a float. Convert the value with int(...), or divide "
          "with //.")),
    (r"indices must be integers.* not '?tuple",
     Hint(HintCode.GRID_INDEX,
          "Index a Grid or a list of lists with grid[x][y], not with grid[x, y] or "
          "grid[position].")),
    (r"(not supported between|unsupported operand).*'NoneType'|argument must be .*not 'NoneType'"
     r"|^KeyError: None$|after \* must be an iterable, not NoneType",
     Hint(HintCode.NONE_VALUE,
          "One of these values is None. getAgentPosition(i) returns None for an opponent that "
          "is out of sight, so check for None and skip that opponent. A function that ends "
          "without a return statement also returns None.")),
    (r"(not supported between|unsupported operand).*'(builtin_function_or_)?(method|function)'",
     Hint(HintCode.FUNCTION_NOT_CALLED,
          "One of these values is a function that was never called. Add () after its name.")),
    (r"'NoneType' object has no attribute '(append|extend|sort|add|remove|insert|update|pop)'",
     Hint(HintCode.METHOD_RETURNS_NONE,
          "This value is None, not a list or set. It may still have its initial value None. Or "
          "it may be the result of a method such as append or sort, which changes a list in "
          "place: write `items.append(x)`, not `items = items.append(x)`.")),
    (r"'set' object is not subscriptable",
     Hint(HintCode.SET_INDEX,
          "A set has no order, so you cannot index it or pass it to random.choice. Turn it into a "
          "list first with sorted(...).")),
    (r"changed size during iteration|mutated during iteration",
     Hint(HintCode.CHANGED_DURING_LOOP,
          "Your code changes a collection while looping over it. Loop over a copy instead: "
          "`for item in list(items)`.")),
    (r"'NoneType' object has no attribute '(pos|direction|getPosition|getDirection|get_position)'",
     _ENEMY_OUT_OF_SIGHT),
    (r"cannot unpack non-iterable NoneType|'NoneType' object is not (subscriptable|iterable)",
     _ENEMY_OUT_OF_SIGHT),
    (r"'NoneType' object has no attribute 'get_?[dD]istance'",
     Hint(HintCode.DISTANCES_NOT_READY,
          "Maze distances have not been set up. Call CaptureAgent.registerInitialState(self, "
          "gameState) on the first line of your own registerInitialState.")),
    (r"'NoneType' object has no attribute '(get|is|data)",
     Hint(HintCode.NO_PREVIOUS_OBSERVATION,
          "getPreviousObservation() returns None on an agent's first move. Check for None before "
          "you use the result.")),
    (r"Positions not in grid",
     Hint(HintCode.POSITION_NOT_IN_MAZE,
          "getMazeDistance needs two open cells inside the maze. Check that neither position is a "
          "wall or outside the layout, and round fractional positions with util.nearestPoint.")),
    (r"(min|max)\(\) (arg is an empty sequence|iterable argument is empty)"
     r"|Cannot choose from an empty sequence",
     Hint(HintCode.EMPTY_LIST,
          "The list is empty. This can happen when no food or capsules are left, or when no "
          "opponent matches your condition. Check for an empty list first, or pass default=... to "
          "min or max.")),
    (r"'PriorityQueue' object has no attribute '(put|get|empty|qsize)'",
     Hint(HintCode.WRONG_PRIORITY_QUEUE,
          "util.PriorityQueue has the methods push(item, priority), pop(), update() and isEmpty(). "
          "The methods put, get and empty belong to a different class, Python's "
          "queue.PriorityQueue.")),
    (r"'PriorityQueue' object has no attribute '(push|pop|isEmpty|update)'",
     Hint(HintCode.WRONG_PRIORITY_QUEUE,
          "You are using Python's queue.PriorityQueue, which has the methods put, get and empty. "
          "For push, pop and isEmpty, use util.PriorityQueue.")),
    (r"'<' not supported between instances of",
     Hint(HintCode.UNORDERED_VALUES,
          "Python cannot compare these values with <. In a heap of (priority, item) pairs, this "
          "happens when two priorities are equal and Python goes on to compare the items. Use "
          "util.PriorityQueue for a heap, or pass key=... when you sort.")),
    (r"not supported between instances of",
     Hint(HintCode.MISMATCHED_TYPES,
          "Python cannot compare these two types of value, for example a number and a list. Print "
          "both values to see which one is not what you expected.")),
    (r"^OverflowError: .*(too long|index-sized)",
     Hint(HintCode.VALUE_TOO_LARGE,
          "This value needs more memory than an agent is allowed. Make it smaller.")),
    (r"(?i)'GameState' object has no attribute '(get_?(pacman|ghost|num_?food|food'|capsules')"
     r"|(generate|get_?legal)_?pacman|is_?(win|lose)')",
     Hint(HintCode.SINGLE_PLAYER_API,
          "This method belongs to the single-player Pacman projects and does not exist in "
          "capture the flag. See the API reference for the methods that you can call on "
          "gameState.")),
    (r"can't start new thread|Operation not permitted|Resource temporarily unavailable"
     r"|no (network|processes) in the sandbox|nothing (can end this wait|runs beside an agent)"
     r"|module 'os' has no attribute '(fork|exec|spawn|posix_spawn|kill)"
     r"|^PermissionError: \[Errno 13\] Permission denied$",
     Hint(HintCode.NO_CONCURRENCY,
          "Agents cannot run threads in the background, start other programs or use the network. "
          "Do all the work directly in your agent's methods.")),
    (r"Torch not compiled with CUDA|Found no NVIDIA driver|deserialize object on a CUDA device",
     Hint(HintCode.NO_GPU,
          "Agents run without a GPU. Use the device 'cpu', and load weights with "
          "torch.load(name, map_location='cpu').")),
    (r"^TclError",
     Hint(HintCode.NO_SCREEN,
          "Agents run without a screen. Remove the code that opens windows or draws graphics.")),
    (r"^RecursionError|all of its native stack",
     Hint(HintCode.RECURSION_TOO_DEEP,
          "The recursion is infinite or too deep. Check that the function has a base case, and "
          "limit its depth.")),
    (r"^SystemExit: SIG",
     Hint(HintCode.UNHANDLED_ALARM,
          "An alarm went off, but it had no handler. Set one with signal.signal before you start "
          "the alarm, and call signal.alarm(0) to cancel the alarm when the search has finished.")),
    (r"^SystemExit",
     Hint(HintCode.MISSING_METHOD,
          "Either your code called sys.exit(), or a method such as chooseAction is missing or "
          "misspelt in your agent's class. The default method then calls "
          "util.raiseNotDefined(), which exits. If your file defines createTeam, name the "
          "method chooseAction. If your file defines create_team, name the method "
          "choose_action.")),
    (r"^(FileNotFoundError|OSError|PermissionError).*'([A-Za-z]:|\.?\\|[^']*\\\\)",
     Hint(HintCode.WINDOWS_PATH,
          "This Windows path does not exist where your agent runs. Put the file next to your main "
          "file in the zip, and open it by its name. Use / between folder names.")),
    (r"invalid load key, 'v'",
     Hint(HintCode.GIT_LFS_POINTER,
          "Your zip contains a Git LFS placeholder instead of the real file. Run `git lfs pull`, "
          "then create the zip again.")),
    (r"^UnpicklingError|^EOFError: Ran out of input",
     DAMAGED_PICKLE),
    (r"cannot be loaded when allow_pickle=False",
     Hint(HintCode.NUMPY_ALLOW_PICKLE,
          "This numpy file contains Python objects. Load it with "
          "np.load(name, allow_pickle=True).")),
    (r"^TypeError: a bytes-like object is required, not 'str'"
     r"|^UnicodeDecodeError: .* byte 0x80 in position 0",
     Hint(HintCode.BINARY_FILE,
          "Open pickle files, and other files that are not text, in binary mode: "
          "open(name, 'rb').")),
    (r"^UnicodeDecodeError: 'ascii'",
     Hint(HintCode.PYTHON_2_PICKLE,
          "This pickle file was saved by Python 2. Load it with pickle.load(file, "
          "encoding='latin1').")),
    (r"^UnicodeDecodeError|Unexpected UTF-8 BOM",
     Hint(HintCode.TEXT_ENCODING,
          "The file is not saved as plain UTF-8, which is common on Windows. Save it as UTF-8. If "
          "the error mentions a BOM, use encoding='utf-8-sig'.")),
    (r"^LookupError: unknown encoding",
     Hint(HintCode.TEXT_ENCODING,
          "This encoding is not available here. Save the file as UTF-8, and open it with "
          "encoding='utf-8'.")),
    (r"^JSONDecodeError: Expecting value: line 1 column 1",
     Hint(HintCode.INVALID_JSON,
          "The file is empty or does not contain JSON. Write it inside `with open(name, 'w') as "
          "file:` so that it is closed properly, and check its contents before you submit.")),
    (r"^TypeError: keys must be str, int, float, bool or None",
     Hint(HintCode.JSON_KEYS,
          "JSON keys must be strings. Save the dictionary with pickle instead, or convert each key "
          "with str(key) when you save and with ast.literal_eval(key) when you load.")),
    (r"^FileNotFoundError",
     Hint(HintCode.FILE_NOT_FOUND,
          "Check that the file is in your zip. Paths are relative to the folder that contains "
          "your main file, so use a path such as 'weights.json'.")),
    (r"^PermissionError",
     Hint(HintCode.FILE_NOT_ALLOWED,
          "Agents can read and write files only in their own folder. Use a relative path such as "
          "'weights.json'.")),
    (r"attempted relative import",
     Hint(HintCode.RELATIVE_IMPORT,
          "Your files are not in a package, so this relative import does not work. Remove the "
          "leading dots, as in `from plans import ...`.")),
    (r"^SyntaxError: from __future__ imports must occur",
     Hint(HintCode.LATE_FUTURE_IMPORT,
          "Move this line to the top of the file. Only comments and a docstring may come before "
          "it.")),
    (r"^SyntaxError: invalid (non-printable )?character",
     Hint(HintCode.INVALID_CHARACTER,
          "This line contains a character that Python does not accept, such as a curly quote from "
          "a word processor. Retype the line.")),
    (r"^SyntaxError: leading zeros",
     Hint(HintCode.LEADING_ZERO,
          "An integer cannot start with 0: write 7 instead of 07, or 0o777 for an octal number.")),
    (r"^SyntaxError: multiple exception types",
     Hint(HintCode.EXCEPT_PARENTHESES,
          "Put the exception types in parentheses: except (KeyError, ValueError) as error.")),
    (r"^IndentationError",
     Hint(HintCode.BAD_INDENTATION,
          "Check the indentation of this line and the one above it. All lines in a block must be "
          "indented equally, usually by four spaces per level.")),
    (r"^SyntaxError",
     Hint(HintCode.SYNTAX_ERROR,
          "This line is not valid Python. Look for a missing bracket, quote or colon, here or in "
          "the line above.")),
    (r"^BdbQuit",
     BREAKPOINT),
    (r"^EOFError",
     Hint(HintCode.NO_INPUT,
          "Agents cannot read from the keyboard. Remove the call to input().")),
)  # fmt: skip


def error_hint(fault: TeamFault) -> Hint | None:
    matching = (hint for pattern, hint in _BY_MESSAGE if re.search(pattern, fault.message))
    return capitals_hint(fault) or next(matching, None)
