#!/bin/sh
# Starts Caddy for SITE_URL.
set -eu
case $SITE_URL in
https://*) ;;
*)
    echo "The proxy needs a SITE_URL that starts with https://. For plain HTTP, remove COMPOSE_PROFILES from .env." >&2
    exit 2
    ;;
esac
export SITE_URL="${SITE_URL%/}" # Caddy would treat the slash as the only path to serve.
exec caddy run --config "$(dirname "$0")/Caddyfile"
