#include "server/context.hpp"

#include <random>
#include <utility>

#include "base/line_limiter.hpp"

namespace whitewater::server {
namespace {

// Returns a random, non-zero id for this run of the member. It is not derived from the clock, because two copies of one
// disk may start in the same nanosecond.
base::RunId random_run() {
  std::random_device random;
  return base::RunId((static_cast<std::uint64_t>(random()) << 32U | random()) | 1U);
}

}  // namespace

Context::Context(net::Executor io, options::Options loaded, About started_as, base::LogSink& log_sink)
    : executor(std::move(io)),
      options(std::move(loaded)),
      budget(options::share_memory(options.memory_bytes)),
      about(std::move(started_as)),
      sink(log_sink),
      rng(static_cast<std::uint64_t>(started.since_start.count())),
      run(random_run()),
      pool(budget.pool_bytes_min),
      clients(budget.connections, pool),
      bodies(budget.bodies, pool),
      answers(budget.answers, pool),
      tasks(executor) {}

kv::RocksdbOptions store_options(Context& context) {
  kv::RocksdbOptions options;
  options.write_buffer_bytes = context.budget.write_buffer_bytes;
  options.write_buffers_max = context.budget.write_buffers;
  // RocksDB's background I/O may use four times the incoming write rate: once for the flush, twice for compactions, and
  // once to catch up.
  options.background_factor = 4;
  options.block_cache_bytes = context.budget.block_cache_bytes;
  options.record_cache_bytes = context.budget.record_cache_bytes;
  options.open_files_max = static_cast<int>(context.files.store_files);
  options.has_write_thread = context.options.network_threads > 0;
  options.on_write = [&context](base::Duration duration) {
    if (context.metrics) context.metrics->backend_commit.record_ns(duration.count());
  };
  options.on_no_room = [&context](const std::string& cause) {
    context.sink.warn(
        "store",
        "the store cannot grow, so writes are refused once the log is full. Free space on its volume, or raise the quota",
        {{"cause", cause}});
  };
  options.on_repair = [&context](const std::string& what) { context.sink.warn("store", what); };
  // Log the progress of a slow store opening every five seconds, because operators delete a pod that seems to hang.
  base::LineLimiter lines(1, base::seconds(5));
  // The rate limiter would allow one log line at once. Consume that allowance, so that a store that opens quickly logs
  // no progress.
  (void)lines.take(net::now(), {});
  options.on_reading = [&context, lines](kv::Revision reached, kv::Revision last) mutable {
    if (!lines.take(net::now(), {})) return;
    context.sink.info(
        "store", "still reading the store",
        {{"revision", static_cast<std::uint64_t>(reached)}, {"last_revision", static_cast<std::uint64_t>(last)}});
  };
  return options;
}

std::int64_t unix_ms_now() {
  using std::chrono::system_clock;
  return std::chrono::duration_cast<std::chrono::milliseconds>(system_clock::now().time_since_epoch()).count();
}

}  // namespace whitewater::server
