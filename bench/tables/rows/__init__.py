"""The rows of ./dev bench, one topic in each file. docs/internals/benchmarks.md says how to add one."""
from tables.rows import (backup, damage, disturbances, failover, floods, internals, large_cluster, latency, sickness, size, steady, store,
                         throughput, tls, undo, zones)

TOPICS = (large_cluster.TOPIC, large_cluster.DETAILS, throughput.TOPIC, latency.TOPIC, steady.TOPIC, zones.TOPIC, failover.TOPIC, store.TOPIC,
          tls.TOPIC, disturbances.TOPIC, floods.TOPIC, sickness.TOPIC, backup.TOPIC, undo.TOPIC, damage.TOPIC, size.TOPIC,
          large_cluster.EXTREMES, internals.TOPIC)
