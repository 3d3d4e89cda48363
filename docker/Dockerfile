# Builds the image of one service from its release archive (docs/operate/docker.md):
#   docker build -f docker/Dockerfile --build-arg APP=broker -t milena-broker .
# APP is controller-quorum, broker, admin-gateway, zookeeper-shim, schema-registry, or cli (also called milena).
# Or the image for development and tests (docs/get-started/development-image.md):
#   docker build -f docker/Dockerfile --target dev -t milena-dev .
# To use existing archives instead of building them from the sources, add --build-context archives=dist/release.

# Debian 12, Ubuntu 22.04 or later. The archive brings its own Node.
ARG BASE=debian:bookworm-slim
ARG BUILDER=node:24-bookworm-slim

FROM ${BUILDER} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc tsconfig.base.json LICENSE ./
COPY docker/systemd docker/systemd
COPY docs docs
COPY libs libs
COPY apps apps
COPY tools tools
# Builds all archives, so that the five images share this layer.
RUN npm run release -- --level 1

FROM scratch AS archives
COPY --from=build /src/dist/release/ /

FROM ${BASE} AS dev
# Health checks in Compose files call nc.
RUN dpkg --status libatomic1 tini netcat-openbsd >/dev/null 2>&1 \
 || { apt-get update && apt-get install -y --no-install-recommends libatomic1 tini netcat-openbsd && rm -rf /var/lib/apt/lists/*; }
COPY docker/dev/kafka-tool /opt/milena/
# One process runs all roles, so the bundles of the single services are left out.
RUN --mount=type=bind,from=archives,target=/mnt --mount=type=bind,source=docker/dev/install.sh,target=/install.sh \
    tar -xzf /mnt/milena-cli-*-linux-"$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')".tar.gz -C /opt/milena --strip-components=1 \
 && find /opt/milena/lib -mindepth 1 -maxdepth 1 -type d ! -name milena ! -name node_modules -exec rm -r {} + \
 && sh /install.sh
ARG VERSION=unreleased
ARG REVISION=unknown
LABEL org.opencontainers.image.title="milena-dev" \
      org.opencontainers.image.description="Milena, a Kafka-compatible event-streaming platform, for development and tests" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV MILENA_STATE_FILE=/dev/shm/milena-state NODE_ENV=production \
    PATH=/opt/milena/bin:/opt/kafka/bin:/usr/local/bin:/usr/bin:/bin
WORKDIR /home/appuser
USER 1000:0
# Node stores the code that one start has compiled, and every container then starts with it.
RUN KAFKA_LOG_DIRS=/tmp/first-start milena dev-container >/dev/null & \
    until grep -qsx ready "$MILENA_STATE_FILE"; do kill -0 $! || exit 1; sleep 0.1; done; \
    kill $! && wait $! && rm -r /tmp/first-start "$MILENA_STATE_FILE"
EXPOSE 9092
# No start period: during one, current versions of Docker probe only every 5 s, and Docker 23 rejects --start-interval.
HEALTHCHECK --interval=1s --timeout=5s --retries=120 CMD ["grep", "-qx", "ready", "/dev/shm/milena-state"]
ENTRYPOINT ["tini", "-s", "--"]
CMD ["/etc/kafka/docker/run"]

# The last stage is the default one.
FROM ${BASE}
# RocksDB needs libatomic1. tini runs as PID 1, forwards signals and reaps zombie processes.
RUN dpkg --status libatomic1 tini >/dev/null 2>&1 \
 || { apt-get update && apt-get install -y --no-install-recommends libatomic1 tini && rm -rf /var/lib/apt/lists/*; }
ARG APP
# Group 0 may write to the data directory too, because OpenShift runs a container as an arbitrary user of that group.
RUN --mount=type=bind,from=archives,target=/mnt \
    service=${APP:?set it with --build-arg} && { [ "$service" != milena ] || service=cli; } \
 && set -- /mnt/milena-"$service"-*-linux-"$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')".tar.gz \
 && { [ $# -eq 1 ] && [ -f "$1" ] || { echo "expected exactly one archive for APP=$APP, but found: $*" >&2; exit 1; }; } \
 && mkdir -p /opt/milena /etc/milena \
 && tar -xzf "$1" -C /opt/milena --strip-components=1 \
 && install -d -o 10001 -g 0 -m 0770 /var/lib/milena
COPY docker/entrypoint.sh docker/health-check.cjs /opt/milena/
ARG VERSION=unreleased
ARG REVISION=unknown
LABEL org.opencontainers.image.title="milena-${APP}" \
      org.opencontainers.image.description="Milena, a Kafka-compatible event-streaming platform: ${APP}" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV MILENA_APP=${APP} NODE_ENV=production PATH=/opt/milena/bin:/opt/milena/runtime/bin:/usr/local/bin:/usr/bin:/bin
WORKDIR /opt/milena
USER 10001:10001
VOLUME /var/lib/milena
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=4s --start-period=30s CMD ["node", "/opt/milena/health-check.cjs"]
ENTRYPOINT ["tini", "--", "/opt/milena/entrypoint.sh"]
