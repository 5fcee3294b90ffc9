#!/bin/sh
# Installs the npm packages that a folder's package-lock.json pins, and Node.js if it is missing.
# Quick when nothing is missing.
#
# Usage: scripts/npm-packages.sh MANIFEST_FOLDER TARGET_FOLDER
set -eu
cd "$(dirname "$0")/.."
manifest=$1
target=$2

missing=""
command -v node >/dev/null || missing="$missing nodejs"
command -v npm >/dev/null || missing="$missing npm"
# shellcheck disable=SC2086 # one word for each package
scripts/system-packages.sh $missing

# The lock file is copied again after a successful installation, to record what is installed.
if cmp -s "$manifest/package-lock.json" "$target/installed.json"; then
    exit 0
fi
echo "Installing npm packages from $manifest"
[ -d var ] || mkdir -m 700 var
mkdir -p "$target"
cp "$manifest/package.json" "$manifest/package-lock.json" "$target/"
# Node.js ignores the system's certificate authorities unless NODE_EXTRA_CA_CERTS names them.
authorities=/etc/ssl/certs/ca-certificates.crt
[ ! -f "$authorities" ] || export NODE_EXTRA_CA_CERTS="${NODE_EXTRA_CA_CERTS:-$authorities}"
(cd "$target" && npm ci --ignore-scripts --no-audit --no-fund --no-update-notifier >/dev/null)
cp "$manifest/package-lock.json" "$target/installed.json"
