# The pod of history.py. test/kind/loads.py puts the context together.
FROM debian:bookworm-slim
RUN apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends python3 >/dev/null && rm -rf /var/lib/apt/lists/*
WORKDIR /load/test/integration
COPY *.py ./
COPY ww_linearizability /load/build/release/bin/
