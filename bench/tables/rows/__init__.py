"""The rows of ./dev bench, one topic in each file. docs/internals/benchmarks.md says how to add one."""
from tables.rows import backup, damage, disturbances, internals, latency, store, throughput, tls

TOPICS = (throughput.TOPIC, latency.TOPIC, store.TOPIC, tls.TOPIC, disturbances.TOPIC, backup.TOPIC, damage.TOPIC, internals.TOPIC)
