# The image for a site, a lab worker and the `run` command. See docs/installation.md.

# Any image of Debian with Python 3.15 and its C headers, which the runtime image with numpy needs.
ARG BASE=docker.io/library/python:3.15-slim-bookworm


FROM ${BASE} AS system
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
        ca-certificates libmariadb3 tini tzdata \
    && apt-get clean \
    && rm -rf /var/lib/apt/lists/* \
    && groupadd --gid 10001 contest \
    && useradd --uid 10001 --gid contest --home-dir /data --no-create-home --no-log-init contest \
    && install -d -m 700 -o contest -g contest /data /backups


# The compiler is for mysqlclient, which has no wheel.
FROM system AS packages
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
        gcc libc6-dev libmariadb-dev pkg-config
COPY requirements.txt constraints.txt /tmp/
RUN python3 -m venv /opt/venv \
    && /opt/venv/bin/pip install --no-cache-dir -c /tmp/constraints.txt -r /tmp/requirements.txt \
    && echo /app > "$(/opt/venv/bin/python -c 'import site; print(site.getsitepackages()[0])')/app.pth"


FROM packages AS application
# Only a change to these two packages builds the runtime image again.
COPY pacman_engine /app/pacman_engine
COPY pymw_bridge /app/pymw_bridge
# The runtime image is not compiled here, because machine code is specific to a processor.
RUN IMAGES_DIR=/app/runtime-images /opt/venv/bin/python -c \
        'from pacman_engine.runtime import current_image; current_image(print)'
COPY . /app
RUN /opt/venv/bin/python -m compileall -q -x '/(agents|starters)/' /app/pacman_engine /app/pymw_bridge \
    && /opt/venv/bin/python -m compileall -q /app/tournament \
    && chmod -R a+rX,go-w /app \
    && chmod a+x /app/manage.py


FROM system
LABEL org.opencontainers.image.title="Pacman Tournament" org.opencontainers.image.licenses="MIT"
COPY --from=packages /opt/venv /opt/venv
COPY --from=application /app /app
# IN_CONTAINER lets `doctor` explain that localhost is not the server.
ENV PATH=/opt/venv/bin:/app:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    HOME=/data \
    VAR_DIR=/data/var \
    IN_CONTAINER=1 \
    LANG=C.UTF-8 \
    PYTHONUNBUFFERED=1
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 8000
# The start period allows for migrating the database and compiling the runtime image.
HEALTHCHECK --interval=10s --timeout=10s --start-period=10m --retries=6 \
    CMD ["python", "-I", "/app/packaging/container/healthcheck.py"]
# tini forwards signals and reaps orphaned processes.
ENTRYPOINT ["tini", "--", "python", "/app/packaging/container/entrypoint.py"]
CMD ["manage.py", "up", "--host", "0.0.0.0", "--port", "8000"]
