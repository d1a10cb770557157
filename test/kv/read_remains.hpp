// Reads the remains of a store from end to end, and checks that each piece keeps the promises of Remains::read.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "catch.hpp"
#include "kv/memory_backend.hpp"
#include "kv/piece_builder.hpp"
#include "kv/remains.hpp"

namespace whitewater::kv::test {

using Records = std::map<RecordId, std::string>;

struct ReadRemains {
  Records records;
  std::vector<MemoryHole> holes;

  [[nodiscard]] bool hides(RecordId id) const {
    return std::ranges::any_of(holes, [&](const MemoryHole& hole) { return hole.after < id && id <= hole.upto; });
  }
};

inline ReadRemains read_all(const Remains& remains, std::size_t bytes_max, RecordId after = {},
                            RecordId upto = end_of_records) {
  ReadRemains read;
  for (int pieces = 0; after < upto; ++pieces) {
    const RecordPiece piece = remains.read(after, upto, bytes_max);
    std::size_t count = 0;
    bool is_within = true;
    const bool decodes = for_each_record(piece.records, [&](RecordId id, std::string_view bytes) {
      is_within = is_within && id > after && id <= piece.upto;
      read.records.emplace(id, bytes);
      ++count;
    });
    const RecordId next = std::max(piece.upto, piece.hole_upto);
    const bool is_bounded = count == 1 || piece.records.size() <= bytes_max;
    REQUIRE((decodes && is_within && is_bounded && next > after && next <= upto && pieces < 10'000));
    if (piece.hole_upto != RecordId{}) read.holes.push_back({piece.upto, piece.hole_upto});
    after = next;
  }
  return read;
}

}  // namespace whitewater::kv::test
