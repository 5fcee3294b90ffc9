#!/bin/sh
# Installs the packages in a requirements file. If wasmtime has no wheel for this platform, mode
# `run` installs the site without the sandbox, and mode `dev` fails.
#
# Usage: scripts/python-packages.sh PYTHON run|dev REQUIREMENTS
set -eu
python=$1
mode=$2
requirements=$3

pip() { "$python" -m pip "$@"; }
install() { pip install --disable-pip-version-check --quiet -c constraints.txt -r "$1"; }
sandbox() { grep -E '^(wasmtime|componentize-py)=' requirements.txt | cut -d ' ' -f 1; }
has_sandbox() { # succeeds if the sandbox's packages are available for this platform
    # shellcheck disable=SC2046 # one word for each package
    pip download --disable-pip-version-check --quiet --no-deps --only-binary :all: \
        --dest "$1" $(sandbox) >/dev/null 2>&1
}

echo "Installing Python packages from $requirements"
if install "$requirements"; then
    exit 0
fi
[ "$mode" = run ] || exit 2
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
if has_sandbox "$folder"; then
    exit 2 # the installation failed for another reason, which pip has printed
fi
grep -vE '^(wasmtime|componentize-py)=' "$requirements" > "$folder/requirements.txt"
install "$folder/requirements.txt" || exit 2
echo "Continuing without the sandbox. Its packages are not available for this platform: $(sandbox | tr '\n' ' ')"
echo "The site can only run agents natively (SANDBOX=native and NATIVE_TRUSTED=1; see docs/installation.md)."
