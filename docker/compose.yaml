# Three members on one machine, with a volume each and TLS between them. compose.yaml in the root adds the build of the image.
# With an image that you have (docs/install.md):
#   docker compose -f docker/compose.yaml up -d
# Clients connect to 127.0.0.1:2379, :22379 and :32379. The cluster page is at /ui there.
x-image: &image
  image: ${WHITEWATER_IMAGE:-whitewater:1}
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-member: &member
  <<: *image
  environment:
    WHITEWATER_PEERS: ww-0=ww-0:8090,ww-1=ww-1:8090,ww-2=ww-2:8090
    WHITEWATER_PEER_SECRET_FILE: /etc/whitewater/secret
    WHITEWATER_AUTO_COMPACTION_RETENTION: 24h
  depends_on:
    secret: {condition: service_completed_successfully}
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2379/readyz"]
    interval: 2s
    start_period: 60s
  restart: unless-stopped
  stop_grace_period: 30s

services:
  # Makes the secret by which the members authenticate each other, once. A volume at this path belongs to the members' user.
  secret:
    <<: *image
    entrypoint: [sh, -ec, "umask 077; test -s secret || head -c 32 /dev/urandom | sha256sum | cut -c 1-64 > secret"]
    network_mode: none
    volumes: ["secret:/var/lib/whitewater"]
  ww-0:
    <<: *member
    hostname: ww-0
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["ww-0:/var/lib/whitewater", "secret:/etc/whitewater:ro"]
  ww-1:
    <<: *member
    hostname: ww-1
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["ww-1:/var/lib/whitewater", "secret:/etc/whitewater:ro"]
  ww-2:
    <<: *member
    hostname: ww-2
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["ww-2:/var/lib/whitewater", "secret:/etc/whitewater:ro"]

volumes:
  secret:
  ww-0:
  ww-1:
  ww-2:
