#!/bin/sh
# Installs Debian packages as root or through sudo without a password; otherwise prints the exact
# command and ends with exit code 2. Services that come with them neither start nor stay enabled:
# the tests run programs of their own. Usage: scripts/system-packages.sh PACKAGE...
set -eu
[ $# -gt 0 ] || exit 0
policy=${POLICY_FILE:-/usr/sbin/policy-rc.d} # which Debian asks before it starts a service
services=""
for package in "$@"; do
    case $package in
    boinc-client | nginx | rabbitmq-server | redis-server)
        services="$services $package" ;; # named like their packages
    esac
done
if ! command -v apt-get >/dev/null; then
    echo "Install your system's equivalents of these Debian packages, then try again: $*" >&2
    exit 2
elif [ "$(id -u)" = 0 ]; then
    as_root=""
elif command -v sudo >/dev/null && sudo -n true 2>/dev/null; then
    as_root="sudo"
else
    echo "Some system packages are missing. Install them as follows, then try again:" >&2
    echo "    sudo apt-get install --no-install-recommends $*" >&2
    [ -z "$services" ] || echo "    sudo systemctl disable --now$services" >&2
    exit 2
fi
echo "Installing system packages: $*"
$as_root apt-get update -q >/dev/null
if [ "$services" ] && [ ! -e "$policy" ]; then
    trap '$as_root rm -f "$policy"' EXIT
    trap 'exit 1' HUP INT TERM
    printf '#!/bin/sh\n# Only while packages are installed for tests: starts no service.\nexit 101\n' |
        $as_root tee "$policy" >/dev/null
    $as_root chmod 755 "$policy"
fi
$as_root env DEBIAN_FRONTEND=noninteractive \
    apt-get install -q -y --no-install-recommends "$@" >/dev/null
for service in $services; do # a machine may have systemd, or init scripts, or both
    $as_root systemctl disable "$service" >/dev/null 2>&1 || true
    $as_root update-rc.d "$service" disable >/dev/null 2>&1 || true
done
