#!/bin/sh
# Installs the real identity providers that the single sign-on tests run against: npm's
# oidc-provider and Debian's SimpleSAMLphp. Both are unpacked under var/identity-providers.
# Quick when nothing is missing. Usage: scripts/identity-providers.sh
set -eu
cd "$(dirname "$0")/.."
target=$PWD/var/identity-providers
manifest=tests/tournament/classroom/sso/oidc_provider

has_php_extension() { php -r "exit(extension_loaded('$1') ? 0 : 1);" >/dev/null 2>&1; }

missing=""
command -v node >/dev/null || missing="$missing nodejs"
command -v npm >/dev/null || missing="$missing npm"
command -v openssl >/dev/null || missing="$missing openssl"
command -v php >/dev/null || missing="$missing php-cli"
for extension in xml mbstring zip; do
    has_php_extension "$extension" || missing="$missing php-$extension"
done
# shellcheck disable=SC2086 # one word for each package
scripts/system-packages.sh $missing

[ -d var ] || mkdir -m 700 var
mkdir -p "$target/oidc"

# The lock file is copied again after a successful installation, to record what is installed.
if ! cmp -s "$manifest/package-lock.json" "$target/oidc/installed.json"; then
    echo "Installing oidc-provider"
    cp "$manifest/package.json" "$manifest/package-lock.json" "$target/oidc/"
    # Node.js ignores the system's certificate authorities unless NODE_EXTRA_CA_CERTS names them.
    authorities=/etc/ssl/certs/ca-certificates.crt
    [ ! -f "$authorities" ] || export NODE_EXTRA_CA_CERTS="${NODE_EXTRA_CA_CERTS:-$authorities}"
    (cd "$target/oidc" && npm ci --ignore-scripts --no-audit --no-fund --no-update-notifier >/dev/null)
    cp "$manifest/package-lock.json" "$target/oidc/installed.json"
fi

# Unpacked rather than installed, because the package depends on a web server.
if [ ! -d "$target/simplesamlphp" ]; then
    echo "Unpacking SimpleSAMLphp"
    download=$(mktemp -d "$target/download.XXXXXX")
    trap 'rm -rf "$download"' EXIT
    fetch() { (cd "$download" && apt-get download -qq -o APT::Sandbox::User=root simplesamlphp); }
    # The package lists may be empty or out of date.
    if ! fetch 2>/dev/null && ! { [ "$(id -u)" = 0 ] && apt-get update -qq && fetch; }; then
        echo "Could not download Debian's simplesamlphp. Run 'sudo apt-get update' and try again." >&2
        exit 2
    fi
    dpkg -x "$download"/simplesamlphp_*.deb "$download/files"
    mv "$download/files" "$target/simplesamlphp"
fi
