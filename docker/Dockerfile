# Builds the image of one service:  docker build -f docker/Dockerfile --build-arg APP=broker -t milena-broker .
# APP is a directory in apps/. BASE is any Debian or Ubuntu image with Node 24 and glibc 2.34 or later.
ARG BASE=node:24-bookworm-slim

# Installs the packages that are not bundled: native packages (for this platform only), and those that must be loaded once per process.
FROM ${BASE} AS dependencies
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN npm ci --omit=dev --ignore-scripts --workspaces=false \
 && cd node_modules/rocksdb-native/prebuilds \
 && find . -mindepth 1 -maxdepth 1 ! -name "linux-$(node -p process.arch)" -exec rm -rf {} + \
 && find . -name '*.bare' -delete

FROM ${BASE} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc tsconfig.base.json LICENSE ./
COPY libs libs
COPY apps apps
COPY tools/build tools/build
RUN npm ci --ignore-scripts
ARG APP
RUN test -n "${APP}" && test -d "apps/${APP}" || { echo "set --build-arg APP to a folder of apps/"; exit 1; }
RUN node tools/build/bundle.mjs $(printf 'apps/%s\n' "${APP}" milena | sort -u)

FROM ${BASE}
# RocksDB needs libatomic1. tini runs as PID 1, forwards signals and reaps zombie processes.
RUN apt-get update \
 && apt-get install -y --no-install-recommends libatomic1 tini \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /opt/milena
COPY --from=dependencies /src/node_modules node_modules
COPY --from=build --chown=10001:10001 /src/dist/apps apps
COPY docker/entrypoint.sh docker/health-check.cjs ./
RUN mkdir -p /etc/milena /var/lib/milena && chown 10001:10001 /var/lib/milena
ARG APP
# MALLOC_TRIM_THRESHOLD_ makes glibc return freed memory after a burst. By default glibc retains up to 64 MiB.
ENV MILENA_APP=${APP} NODE_ENV=production KAFKA_LOG_DIRS=/var/lib/milena MALLOC_TRIM_THRESHOLD_=131072
USER 10001:10001
VOLUME /var/lib/milena
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=4s --start-period=30s CMD ["node", "health-check.cjs"]
ENTRYPOINT ["tini", "--", "/opt/milena/entrypoint.sh"]
