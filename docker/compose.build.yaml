# With this file, compose.yaml of this folder builds its image if that is missing. All services share the image, so only the first builds it.
services:
  secret:
    build: ..
