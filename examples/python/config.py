"""Prints the settings below config/, and then each change of them.

usage: config.py HOST:PORT"""
import sys

import etcd3  # type: ignore

PREFIX = "config/"


def follow(client: etcd3.Etcd3Client) -> None:
    settings = client.get_prefix_response(PREFIX)
    for pair in settings.kvs:
        print(f"{pair.key.decode()} = {pair.value.decode()}", flush=True)
    # The watch begins right after the read, so no change falls between them.
    events, _ = client.watch_prefix(PREFIX, start_revision=settings.header.revision + 1)
    for event in events:
        if isinstance(event, etcd3.events.DeleteEvent):
            print(f"{event.key.decode()} is deleted", flush=True)
        else:
            print(f"{event.key.decode()} = {event.value.decode()}", flush=True)


if len(sys.argv) != 2:
    sys.exit(__doc__)
follow(etcd3.client(*sys.argv[1].rsplit(":", 1)))
