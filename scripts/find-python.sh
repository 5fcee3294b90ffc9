#!/bin/sh
# Prints the path of the first working Python 3.11 or later. If there is none, prints an error and
# exits with code 2.
for name in "${PYTHON:-}" python3.13 python3.12 python3.11 python3; do
    [ -n "$name" ] || continue
    path=$(command -v "$name") || continue
    if "$path" -c 'import sys; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
        echo "$path"
        exit 0
    fi
done
echo "This project needs Python 3.11 or later, and none was found." >&2
echo "Install it (on Debian 12: apt-get install python3 python3-venv), or give its path: PYTHON=/path/to/python make" >&2
exit 2
