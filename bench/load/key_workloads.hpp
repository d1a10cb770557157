// The workloads that write or read keys without remembering anything of them: put, range, list, scan and fill.
#pragma once

#include <memory>

#include "load/record.hpp"
#include "load/workload.hpp"

namespace whitewater::bench {

// To random keys; in a recorded load each to a new key of `writes`. The ticket is the number of the write.
[[nodiscard]] std::unique_ptr<Workload> make_puts(const LoadOptions& options, const Writes& writes);
// Of one random key each.
[[nodiscard]] std::unique_ptr<Workload> make_gets(const LoadOptions& options);
// Of the whole prefix, or pages of it that begin at a random key. All pages are full when the keys' numbers are padded.
[[nodiscard]] std::unique_ptr<Workload> make_lists(const LoadOptions& options);
// Reads all keys once, page by page, at the revision of the first page. The keys' numbers must be padded.
[[nodiscard]] std::unique_ptr<Workload> make_scan(const LoadOptions& options);
// Writes each key once, in random order, as objects lie in a store after many updates. A request is a transaction of up
// to 100 puts.
[[nodiscard]] std::unique_ptr<Workload> make_fill(const LoadOptions& options);

}  // namespace whitewater::bench
