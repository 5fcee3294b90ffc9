#!/bin/sh
# Prints the path of the first working Python 3.15 or later. If there is none, prints an error and
# exits with code 2.
for name in "${PYTHON:-}" python3.15 python3; do
    [ -n "$name" ] || continue
    path=$(command -v "$name") || continue
    if "$path" -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null; then
        echo "$path"
        exit 0
    fi
done
echo "This project needs Python 3.15 or later, and none was found." >&2
echo "Install it (see \"Install Python\" in docs/installation.md), or give its path: PYTHON=/path/to/python make" >&2
exit 2
