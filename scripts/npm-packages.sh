#!/bin/sh
# Installs the npm packages that a folder's package-lock.json pins.
# Quick when nothing is missing.
#
# Usage: scripts/npm-packages.sh MANIFEST_FOLDER TARGET_FOLDER
set -eu
cd "$(dirname "$0")/.."
manifest=$1
target=$2

if ! node -e 'process.exit(+(parseInt(process.versions.node) < 26))' 2>/dev/null; then
    echo "The linters and tests need Node.js 26 or later: https://nodejs.org/en/download" >&2
    exit 2
fi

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
