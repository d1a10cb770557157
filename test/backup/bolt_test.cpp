#include <cstring>

#include "backup/bolt_reader.hpp"
#include "backup/random_store.hpp"
#include "catch.hpp"

namespace whitewater::backup::test {
namespace {

using Buckets = std::map<std::string, std::map<std::string, std::string>>;

std::string bolt_file_of(const Buckets& buckets) {
  BoltWriter writer;
  for (auto bucket = buckets.rbegin(); bucket != buckets.rend(); ++bucket) {
    for (const auto& [key, value] : bucket->second) writer.add(key, value);
    writer.end_bucket(bucket->first);
  }
  const BoltMeta meta = writer.finish(7);
  return encode_meta_page(0, meta) + encode_meta_page(1, meta) + writer.output();
}

Buckets read_back(const std::string& bytes, const Buckets& names) {
  const MemoryFile file(bytes);
  const BoltReader reader(file);
  Buckets found;
  for (const auto& [name, unused] : names) {
    if (!reader.has_bucket(name)) continue;
    auto& bucket = found[name];
    reader.for_each(name, [&](std::string_view key, std::string_view value) { bucket.emplace(key, value); });
  }
  return found;
}

template <class Number>
Number number_at(const std::string& bytes, std::size_t offset) {
  Number number{};
  std::memcpy(&number, bytes.data() + offset, sizeof number);
  return number;
}

Buckets leaves(std::size_t count) {
  Buckets buckets{{"b", {}}};
  for (std::size_t i = 0; i < count; ++i) buckets["b"][fmt::format("{:05}", i)] = std::string(33'000, 'v');
  return buckets;
}

}  // namespace

TEST_CASE("seeded buckets come back from a bbolt file as they were written") {
  const std::uint64_t seed = GENERATE(range<std::uint64_t>(1, 41));
  CAPTURE(seed);
  base::Rng rng(seed);
  Buckets buckets;
  for (std::uint64_t left = rng.in_range(1, 5); left > 0; --left) {
    auto& bucket = buckets[std::to_string(rng.next())];
    for (std::uint64_t keys = rng.chance(1, 4) ? 0 : rng.in_range(1, 1000); keys > 0; --keys) {
      const std::size_t size_bytes = rng.in_range(0, rng.chance(1, 100) ? 200'000 : 300);
      bucket[std::to_string(rng.next()) + std::string(rng.in_range(0, 200), '\0')] =
          std::string(size_bytes, static_cast<char>(rng.next()));
    }
  }
  CHECK((read_back(bolt_file_of(buckets), buckets) == buckets));
}

TEST_CASE("no branch has a single child, and every page belongs to a tree, around the size of a branch") {
  const std::size_t count = GENERATE(1, 2, 112, 113, 114, 115, 225, 226);
  const Buckets buckets = leaves(count);
  const std::string bytes = bolt_file_of(buckets);
  std::size_t pages = 0;
  std::size_t children = 0;
  for (std::size_t at = meta_pages * 4096; at < bytes.size();
       at += 4096UL * (1 + number_at<std::uint32_t>(bytes, at + 12))) {
    ++pages;
    if (number_at<PageKind>(bytes, at + 8) != PageKind::branch) continue;
    CHECK(number_at<std::uint16_t>(bytes, at + 10) >= 2);
    children += number_at<std::uint16_t>(bytes, at + 10);
  }
  CHECK(pages == children + 2);  // the bucket's root and the file's
  CHECK((read_back(bytes, buckets) == buckets));
}

TEST_CASE("the newer valid meta page counts, also when the first is torn") {
  const Buckets buckets = leaves(1);
  std::string bytes = bolt_file_of(buckets);
  BoltMeta meta = *decode_meta_page(bytes);
  meta.transaction = 8;
  bytes.replace(4096, 4096, encode_meta_page(1, meta));
  CHECK(BoltReader(MemoryFile(bytes)).meta().transaction == 8);
  bytes[30] ^= 1;
  CHECK((read_back(bytes, buckets) == buckets));
  bytes[4096 + 30] ^= 1;
  CHECK(refusal_of([&] { read_back(bytes, buckets); }) == "file is no snapshot of etcd or Whitewater");
}

TEST_CASE("a branch that leads to itself, or to one leaf twice, is refused") {
  const Buckets buckets = leaves(2);
  std::string bytes = bolt_file_of(buckets);
  const std::uint64_t branch = bytes.size() / 4096 - 2;
  const auto [child, why] = GENERATE_COPY(table<std::uint64_t, std::string>({{branch, "keys out of order"},
                                                                             {2, "keys out of order"},
                                                                             {999, "a page that it does not have"},
                                                                             {3, "a wrong header"}}));
  std::memcpy(bytes.data() + branch * 4096 + 40, &child, sizeof child);
  CHECK_THAT(refusal_of([&] { read_back(bytes, buckets); }),
             Catch::Matchers::Matches(".* is damaged: it holds .*(" + why + "|no tree).*"));
}

}  // namespace whitewater::backup::test
