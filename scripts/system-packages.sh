#!/bin/sh
# Installs Debian packages as root or with passwordless sudo. Otherwise it prints the command to run
# and exits with code 2. The packages' services are neither started nor left enabled, because the
# tests start their own processes.
#
# Usage: scripts/system-packages.sh PACKAGE...
set -eu
[ $# -gt 0 ] || exit 0
policy=${POLICY_FILE:-/usr/sbin/policy-rc.d} # Debian runs this before starting a service
services=""
for package in "$@"; do
    case $package in
    boinc-client | nginx | rabbitmq-server | redis-server)
        services="$services $package" ;; # each service has the name of its package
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
for service in $services; do # a machine may have systemd, init scripts or both
    $as_root systemctl disable "$service" >/dev/null 2>&1 || true
    $as_root update-rc.d "$service" disable >/dev/null 2>&1 || true
done
