# One Trimaran node, as a drop-in replacement for apache/kafka, bitnami/kafka, confluentinc/cp-kafka
# or wurstmeister/kafka. It supports their variables, files and volumes (docs/deploy/migration.md).
# Build from the repository's root: docker build -f deploy/Dockerfile -t trimaran .
FROM node:26-bookworm-slim AS base

# Existing compose files call nc, curl, ps, netstat or route in health checks and HOSTNAME_COMMAND.
# Node.js needs libatomic1.
RUN apt-get update \
    && apt-get install -y --no-install-recommends curl libatomic1 net-tools netcat-openbsd procps

FROM base AS system
# Node package managers and documentation are removed, except for licenses.
RUN apt-get clean \
    && rm -rf /usr/local/lib/node_modules /usr/local/include /usr/local/share/man /opt/yarn* \
      /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/yarn* /usr/local/bin/corepack /usr/local/bin/nodejs \
      /usr/share/info /usr/share/locale /usr/share/man /usr/share/lintian \
      /var/cache/* /var/lib/apt/lists/* /var/log/* /root/.npm /tmp/* \
    && find /usr/share/doc -type f ! -name copyright -delete \
    && find / -xdev -type f -perm /6000 -exec chmod a-s {} + \
    && groupadd --gid 1001 trimaran \
    && useradd --uid 1001 --gid trimaran --home-dir /var/lib/trimaran trimaran \
    # New volumes inherit these permissions, so a container with another `user:` can write to them.
    && for directory in /var/lib/trimaran /bitnami/kafka /var/lib/kafka/data /kafka /tmp/kraft-combined-logs /run/trimaran; \
      do install --directory --owner trimaran --group trimaran --mode 777 "$directory"; done

# Copy the manifests first, so that source changes do not invalidate the dependency layer.
FROM base AS manifest
WORKDIR /opt/trimaran
COPY package.json pnpm-workspace.yaml pnpm-lock.yaml ./
RUN npm install --global "pnpm@$(node -p 'require("./package.json").config.pnpm')"

FROM manifest AS libraries
RUN pnpm install --frozen-lockfile --ignore-scripts --filter . --prod

# Build the npm package with the dependency versions in the lockfile.
FROM libraries AS build
RUN pnpm install --frozen-lockfile --ignore-scripts --filter .
COPY scripts/package scripts/package
COPY packages packages
RUN node scripts/package/main.ts --no-types && rm generated/*.map

FROM manifest AS commit
COPY scripts/package/commit.ts scripts/package/archive-commit.txt scripts/package/
# The pattern makes .git optional, but COPY needs one source that exists.
COPY LICENSE .gi[t] .git/
RUN node --eval "require('./scripts/package/commit.ts').writeCommit('.')"

FROM scratch
COPY --from=system / /

ENV PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    NODE_ENV=production \
    TRIMARAN_CONTAINER=true \
    NODE_COMPILE_CACHE=/opt/trimaran/.compile-cache \
    MALLOC_ARENA_MAX=1

COPY --from=libraries /opt/trimaran /opt/trimaran
COPY --from=build /opt/trimaran/generated /opt/trimaran/generated
COPY LICENSE deploy/run.sh deploy/health.sh deploy/cub.sh deploy/rpk.sh deploy/zookeeper.sh /opt/trimaran/

# Install Kafka's scripts at the paths that other images use. kafka-server-start runs this image's
# entry point.
RUN ln -s /opt/trimaran/generated/bin/trimaran /usr/local/bin/trimaran \
    && trimaran scripts /opt/kafka/bin \
    && printf '#!/bin/sh\nexec trimaran container kafka-server-start "$@"\n' \
      | tee /opt/kafka/bin/kafka-server-start >/opt/kafka/bin/kafka-server-start.sh \
    && for name in zookeeper-server-start zookeeper-server-start.sh; \
      do cp /opt/trimaran/zookeeper.sh "/opt/kafka/bin/$name"; done \
    && mkdir -p /opt/bitnami/kafka && ln -s /opt/kafka/bin /opt/bitnami/kafka/bin \
    && find /opt/kafka/bin -type f ! -name '*.sh' -exec ln -s {} /usr/bin/ \; \
    && ln -s /opt/trimaran/cub.sh /usr/local/bin/cub && ln -s /opt/trimaran/cub.sh /usr/local/bin/ub \
    && ln -s /opt/trimaran/rpk.sh /usr/bin/rpk \
    && for script in kafka-topics.sh kafka-broker-api-versions.sh kafka-console-producer.sh kafka-console-consumer.sh \
      kafka-consumer-groups.sh; \
      do "$script" --version && "/usr/bin/${script%.sh}" --version && "/opt/bitnami/kafka/bin/$script" --version || exit 1; done

# Install the other images' start scripts as separate copies, because some compose commands modify
# one before calling the next.
RUN mkdir -p /etc/confluent/docker /etc/kafka/docker /opt/bitnami/scripts/kafka \
    && for script in /etc/confluent/docker/run /etc/confluent/docker/launch /etc/kafka/docker/run /etc/kafka/docker/launch \
      /opt/bitnami/scripts/kafka/entrypoint.sh /opt/bitnami/scripts/kafka/run.sh /entrypoint.sh /run.sh /usr/bin/start-kafka.sh; \
      do cp /opt/trimaran/run.sh "$script"; done \
    && for script in /etc/confluent/docker/configure /etc/confluent/docker/ensure /etc/confluent/docker/bash-config \
      /etc/kafka/docker/configure /etc/kafka/docker/bash-config /opt/bitnami/scripts/kafka/setup.sh; \
      do printf '#!/bin/sh\n# The start script performs this step.\n' >"$script" && chmod +x "$script"; done

# Run a node once to fill the compile cache, which speeds up each container's first start.
RUN install --directory --owner trimaran "$NODE_COMPILE_CACHE" \
    && { trimaran container start -o log.dirs=/tmp/once & } \
    && until /opt/trimaran/health.sh /healthz 2>/dev/null; do kill -0 $! && sleep 0.1 || exit 1; done \
    && kill $! && wait $! \
    && chown -R root:root "$NODE_COMPILE_CACHE" && rm -r /tmp/once /tmp/trimaran-nodes /run/trimaran/health

# Copied last, so that a commit that changes no source reuses all other layers.
COPY --from=commit /opt/trimaran/generated/commit.txt /opt/trimaran/generated/

VOLUME /var/lib/trimaran
EXPOSE 9092 9093 8080

HEALTHCHECK --interval=2s --timeout=2s --start-period=20s --retries=5 CMD ["/opt/trimaran/health.sh"]

# SIGTERM triggers a controlled shutdown, which transfers leadership before the node stops.
STOPSIGNAL SIGTERM
# Start as root to take ownership of the volume. The node then runs as the owner of its data.
ENTRYPOINT ["node", "/opt/trimaran/generated/main.js", "container"]
