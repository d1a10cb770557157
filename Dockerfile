# The images of a member. `./dev image` builds them; by hand, with BuildKit or with the classic builder, from the repository's root
# or from its git URL. It is the file itself, and not a link, because a clone on Windows may lack links.
#   docker build -t whitewater:1 .
#   docker build -t whitewater:1-minimal --target minimal .
#   docker build -t whitewater:1-etcd --target etcd .
# The base image is a Debian 12 or 13; the result takes from it only the libraries that the executables load, and their records.
ARG BASE_IMAGE=debian:bookworm-slim

# The packages of the build change seldom, so they are a layer of their own. With PREBUILT=yes (./dev image --from-build) nothing is
# compiled: the context holds, as `collected`, what docker/collect_root made elsewhere. The classic builder goes through every stage.
FROM ${BASE_IMAGE} AS tools
ARG PREBUILT=
WORKDIR /src
COPY dev ./
COPY tools/fetch_boost tools/
COPY tools/dev tools/dev
# A clone on Windows may have its line ends, with which no script runs.
RUN [ -n "$PREBUILT" ] || { sed -i 's/\r$//' dev tools/fetch_boost tools/dev/* && apt-get -qq update && ./dev install --build; }

FROM tools AS build
ARG PREBUILT=
COPY . .
# The context has no .git, so `whitewater version` learns the commit from here.
ARG REVISION=unknown
RUN if [ -n "$PREBUILT" ]; then mv collected /collected; else \
      { grep -rlIZ --exclude-dir=.deps "$(printf '\r')\$" . || true; } | xargs -0r sed -i 's/\r$//' && \
      cmake --preset release -DWHITEWATER_TESTS=OFF -DWHITEWATER_BENCH=OFF && \
      WHITEWATER_COMMIT=$REVISION cmake --build build/release --target product && \
      docker/collect_root build/release/bin /collected build/release/compat/etcd; fi

# The executables, their libraries with licenses and package records, CA certificates and a user.
FROM scratch AS common
COPY --from=build /collected/root /
ENV PATH=/usr/bin:/bin \
    WHITEWATER_ENDPOINTS=127.0.0.1:2379 \
    SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt
STOPSIGNAL SIGTERM
ARG VERSION=unknown
ARG REVISION=unknown
ARG SOURCE=unknown
LABEL org.opencontainers.image.title="whitewater" \
      org.opencontainers.image.description="A replicated, linearizable key-value store that forms its own cluster" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version=$VERSION \
      org.opencontainers.image.revision=$REVISION \
      org.opencontainers.image.source=$SOURCE

# In the place of etcd's image. It runs as root, because only root may read kubeadm's keys and write its data folder.
# It sets no option of the server: etcd's flags alone decide which ports are open.
FROM common AS etcd
COPY --from=build /collected/busybox /
COPY --from=build /collected/etcd /
EXPOSE 2379 2380
CMD ["etcd"]

# No shell, no tool.
FROM common AS minimal
# Group 0 may write the data folder: OpenShift starts containers as a user of its own choice in that group.
COPY --from=build --chown=10001:0 /collected/data /var/lib
# Peers and clients meet on POD_IP:8090. Clients inside the pod (kubectl exec POD -- whitewater members) take 2379 of every address.
ENV WHITEWATER_DATA_DIR=/var/lib/whitewater \
    WHITEWATER_LISTEN_CLIENT=:2379
EXPOSE 8090 2379
USER 10001:10001
WORKDIR /var/lib/whitewater
ENTRYPOINT ["whitewater"]
CMD ["serve"]

# With a busybox, so that a pod can be looked into: kubectl exec POD -- nslookup, cat, sh.
FROM minimal AS default
COPY --from=build /collected/busybox /
