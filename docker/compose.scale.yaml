# One service whose number of members changes with --scale (docs/clustering.md, "One name with many addresses"):
#   docker compose -f docker/compose.scale.yaml up -d
#   docker compose -f docker/compose.scale.yaml up -d --scale ww=5
#   docker compose -f docker/compose.scale.yaml up -d --scale ww=3
# Before a step that leaves no majority of the voters, run `whitewater member remove` for the members that go.
# Clients on the project's network connect to ww:2379. `docker compose port ww 2379` prints a port on this machine.
# The volumes are anonymous: `stop` and `up` keep the data, but after `down` the next `up` founds an empty cluster.
name: whitewater-scale

x-image: &image
  image: ${WHITEWATER_IMAGE:-whitewater:1}
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  # Makes the secret by which the members authenticate each other, once. A volume at this path belongs to the members' user.
  secret:
    <<: *image
    entrypoint: [sh, -ec, "umask 077; test -s secret || head -c 32 /dev/urandom | sha256sum | cut -c 1-64 > secret"]
    network_mode: none
    volumes: ["secret:/var/lib/whitewater"]
  ww:
    <<: *image
    deploy:
      replicas: 3
    environment:
      WHITEWATER_PEERS_DNS_NAME: ww
      # The first `up` must start exactly this many members.
      WHITEWATER_BOOTSTRAP_EXPECT: ${WHITEWATER_BOOTSTRAP_EXPECT:-3}
      # A container that was scaled away is removed from the cluster after a minute. One that was only stopped joins again.
      WHITEWATER_DEAD_SERVER_TIMEOUT_MS: 60s
      WHITEWATER_REJOIN_REMOVED: "true"
      WHITEWATER_PEER_SECRET_FILE: /etc/whitewater/secret
      WHITEWATER_AUTO_COMPACTION_RETENTION: 24h
    ports: ["127.0.0.1::2379"]
    volumes: [/var/lib/whitewater, "secret:/etc/whitewater:ro"]
    depends_on:
      secret: {condition: service_completed_successfully}
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2379/readyz"]
      interval: 2s
      start_period: 60s
    restart: unless-stopped
    stop_grace_period: 30s

volumes:
  secret:
