#!/bin/sh
# Installs the real identity providers that the single sign-on tests run against: npm's
# oidc-provider and Debian's SimpleSAMLphp. Both are unpacked under var/identity-providers.
# Quick when nothing is missing. Usage: scripts/identity-providers.sh
set -eu
cd "$(dirname "$0")/.."
target=$PWD/var/identity-providers

has_php_extension() { php -r "exit(extension_loaded('$1') ? 0 : 1);" >/dev/null 2>&1; }

missing=""
command -v openssl >/dev/null || missing="$missing openssl"
command -v php >/dev/null || missing="$missing php-cli"
for extension in xml mbstring zip; do
    has_php_extension "$extension" || missing="$missing php-$extension"
done
# shellcheck disable=SC2086 # one word for each package
scripts/system-packages.sh $missing

scripts/npm-packages.sh tests/tournament/classroom/sso/oidc_provider "$target/oidc"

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
