#include "service/disk_reader.hpp"

#include <algorithm>

#include "kv/record.hpp"
#include "net/task_group.hpp"

namespace whitewater::service {

DiskReader::DiskReader(const char* name) {
  for (auto& thread : threads_) thread = std::make_unique<Thread>(name);
}

DiskReader::Thread& DiskReader::least_busy() {
  return **std::ranges::min_element(threads_, {}, [](const auto& thread) { return thread->turn_count; });
}

net::Awaitable<void> DiskReader::load(std::shared_ptr<const kv::RecordSource> pin, std::vector<kv::RecordId> ids,
                                      kv::Caching caching) {
  // A disk can serve several reads in parallel, so the records are divided among all threads.
  const std::size_t part_size = (ids.size() + thread_count - 1) / thread_count;
  net::TaskGroup parts(co_await boost::asio::this_coro::executor);
  for (std::size_t first = 0; first < ids.size(); first += part_size) {
    parts.spawn(load_part(pin.get(), std::span(ids).subspan(first, std::min(part_size, ids.size() - first)), caching));
  }
  co_await parts.join();
}

net::Awaitable<void> DiskReader::load_part(const kv::RecordSource* source, std::span<const kv::RecordId> ids,
                                           kv::Caching caching) {
  co_await run([source, ids, caching] {
    try {
      // Decoding throws for a damaged record, which then stays out of the cache.
      return source->read(ids, caching,
                          [](std::size_t, std::string_view bytes) { (void)kv::decode_own_record(bytes); });
    } catch (const base::FatalError&) {
      return false;
    }
  });
}

}  // namespace whitewater::service
