# Builds the image from this clone, and starts three members on 127.0.0.1:2379, :22379 and :32379. It needs Compose 2.20 or later.
#   docker compose up              the first build takes 5 to 15 minutes on two cores
#   docker compose up --build      after the sources have changed
include:
  - path: [docker/compose.yaml, docker/compose.build.yaml]
