# A site with MySQL and an optional HTTPS proxy. Put your settings in .env; see docs/installation.md.

x-service: &service
  restart: unless-stopped
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "5"}

services:
  site:
    <<: *service
    build: .
    env_file:
      - {path: .env, required: false}
    environment:
      SITE_URL: &url ${SITE_URL:?set it in .env to the public URL of the site, such as https://contest.example}
      DATABASE_URL: mysql://contest@database/contest
      DATABASE_PASSWORD: &password ${DATABASE_PASSWORD:?set it in .env to a long random password, in single quotes}
      BEHIND_PROXY: ${BEHIND_PROXY:-auto}
      VAR_DIR: /data/var
      BACKUP_DIR: ${BACKUP_DIR-/backups} # An empty value in .env turns nightly backups off.
    ports: ["${WEB_HOST:-127.0.0.1}:${WEB_PORT:-8000}:8000"]
    # In a container, localhost is the container. This name reaches a mail relay on the server.
    extra_hosts: ["host.docker.internal:host-gateway"]
    volumes: ["data:/data", "backups:/backups"]
    read_only: true
    tmpfs: ["/tmp:exec,mode=1777"]
    cap_drop: [ALL]
    stop_grace_period: 30s
    depends_on:
      database: {condition: service_healthy}

  database:
    <<: *service
    image: docker.io/library/mysql:8.4
    # The site needs no binary log, which would keep 30 days of changes on disk.
    command: ["--skip-log-bin", "--mysqlx=OFF"]
    environment:
      MYSQL_DATABASE: contest
      MYSQL_USER: contest
      MYSQL_PASSWORD: *password
      MYSQL_RANDOM_ROOT_PASSWORD: "1"
      MYSQL_ROOT_HOST: localhost
    volumes: ["database:/var/lib/mysql"]
    stop_grace_period: 1m
    healthcheck:
      # Use TCP, because the temporary server that creates the database listens only on a socket.
      test: [CMD, mysqladmin, ping, --host=127.0.0.1, --silent]
      interval: 5s
      timeout: 5s
      start_period: 5m

  proxy:
    <<: *service
    profiles: [https]
    image: docker.io/library/caddy:2.11
    command: [sh, /etc/caddy/start.sh]
    environment:
      SITE_URL: *url
      UPSTREAM: ${WEB_HOST:-127.0.0.1}:${WEB_PORT:-8000}
    # Published ports can hide visitors' IPv6 addresses, which the limit on failed sign-ins needs.
    network_mode: host
    volumes: ["./packaging/container/proxy:/etc/caddy:ro", "certificates:/data"]
    read_only: true
    tmpfs: [/config]
    cap_drop: [ALL]
    # Without DAC_OVERRIDE, root cannot read another user's private clone or key.
    cap_add: [NET_BIND_SERVICE, DAC_OVERRIDE]
    healthcheck:
      test: [CMD, nc, -z, 127.0.0.1, "80"]
      interval: 10s
      timeout: 5s
    # Caddy reads its configuration only when it starts, so it restarts with every new site image.
    depends_on:
      site: {condition: service_started, restart: true}

volumes:
  data:
  backups:
  database:
  certificates:
