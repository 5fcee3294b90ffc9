#!/bin/sh
# Checks that a site starts on this machine's Docker, with the official images of Debian, MySQL and
# Caddy. tests/system/container tests the rest of the guide, but with stand-ins for these images.
# Tests the last commit, in a temporary clone with its own Compose project, so your own site's volumes
# and .env are not touched. Needs Linux, Docker (not rootless), Git and curl, and ports 80, 443 and
# 18000 must be free.
#
# Usage: scripts/test-compose.sh
set -eu
umask 027
repository=$(cd "$(dirname "$0")/.." && pwd)
url=https://localhost
web_port=18000
password=correct-horse-battery

# Compose prefers these variables to .env, and they could point to a real site.
unset COMPOSE_FILE COMPOSE_ENV_FILES COMPOSE_DISABLE_ENV_FILE COMPOSE_PROFILES
unset SITE_URL DATABASE_PASSWORD BEHIND_PROXY BACKUP_DIR WEB_HOST WEB_PORT

step() {
    printf '\n== %s\n' "$*"
}

fail() {
    echo "$*" >&2
    exit 1
}

manage() {
    docker compose exec -T site manage.py "$@"
}

request() {
    curl --disable --silent --show-error --noproxy '*' --max-time 60 "$@"
}

# Retries, because the proxy counts as healthy before it has its certificate.
await() {
    request --fail --retry 30 --retry-delay 1 --retry-all-errors --output /dev/null "$@"
}

browse() {
    request --fail --cacert "$folder/root.crt" --cookie "$folder/cookies" \
        --cookie-jar "$folder/cookies" "$@"
}

check_pages() {
    await --insecure "$url/healthz"
    docker compose exec -T proxy cat /data/caddy/pki/authorities/local/root.crt >"$folder/root.crt"
    browse --location --output "$folder/page" "$url/"
    file=$(grep -o '"/static/[^"]*\.css[^"]*"' "$folder/page" | head -n 1 | tr -d '"')
    [ -n "$file" ] || fail "The home page links to no style sheet."
    type=$(browse --compressed --output /dev/null --write-out '%{content_type}' "$url$file")
    [ "${type%%;*}" = text/css ] || fail "$file has the type '$type'."
}

check_sign_in() {
    browse --output "$folder/page" "$url/accounts/sign-in/"
    token=$(sed -n 's/.*name="csrfmiddlewaretoken" value="\([^"]*\)".*/\1/p' "$folder/page" | head -n 1)
    code=$(browse --output /dev/null --write-out '%{http_code}' --header "Origin: $url" \
        --data "csrfmiddlewaretoken=$token&username=teacher&password=$password" \
        "$url/accounts/sign-in/")
    [ "$code" = 302 ] || fail "The instructor cannot sign in (HTTP $code)."
}

clean_up() {
    status=$?
    set +e
    if [ "$status" -ne 0 ]; then
        step "Failed with status $status. The services' states and logs follow."
        docker compose ps --all
        docker compose logs --no-color --timestamps
    fi
    docker compose down --volumes --rmi local
    cd /
    rm -rf "$folder"
    exit "$status"
}

docker compose version
docker buildx version

# Caddy would share its ports with another Caddy, and take some of a real site's visitors.
for port in 80 443 "$web_port"; do
    status=0
    request --output /dev/null "http://127.0.0.1:$port/" 2>/dev/null || status=$?
    [ "$status" -eq 7 ] || fail "Port $port is in use. Stop the program that listens on it."
done

step "Install"
folder=$(mktemp -d)
COMPOSE_PROJECT_NAME=contest-test-$(od -An -N4 -tx4 /dev/urandom | tr -d ' ')
export COMPOSE_PROJECT_NAME
git init --quiet --initial-branch=main "$folder/contest"
git -C "$folder/contest" pull --quiet --depth=1 "$repository" HEAD
cd "$folder/contest"
install -m 600 /dev/stdin .env <<SETTINGS
SITE_URL=$url
DATABASE_PASSWORD='p@ss:w/rd #1 \$HOME'
COMPOSE_PROFILES=https
WEB_PORT=$web_port
SETTINGS
trap clean_up EXIT
trap 'exit 130' HUP INT TERM
docker compose up --wait
echo "$password" | manage make_instructor teacher --create teacher@uni.example
check_pages
check_sign_in
manage doctor
docker compose exec -T site getent hosts host.docker.internal

step "All checks passed"
