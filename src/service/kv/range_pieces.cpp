#include "service/kv/range_pieces.hpp"

#include <limits>
#include <utility>

namespace whitewater::service {
namespace {

// gRPC's size has 32 bits, and the fields around the pairs take some bytes.
constexpr std::uint64_t pairs_bytes_max = std::numeric_limits<std::uint32_t>::max() - 1024;

class RangePieces final : public Pieces {
 public:
  RangePieces(std::string header, std::unique_ptr<PairReader> pairs, std::uint64_t size_bytes)
      : header_(std::move(header)), pairs_(std::move(pairs)), size_bytes_(size_bytes) {}

  [[nodiscard]] std::uint64_t size_bytes() const override { return size_bytes_; }

  net::Awaitable<boost::system::result<Piece, api::Status>> next() override {
    if (has_ended_) co_return Piece();
    auto taken = co_await pairs_->take();
    if (!taken) co_return taken.error();
    has_ended_ = taken->size_bytes() == 0;
    std::string around = std::exchange(header_, {});
    if (has_ended_) api::append_range_end(pairs_->summary(), around);
    co_return Piece([around = std::move(around), pairs = std::move(*taken)] {
      std::string bytes = around;
      pairs.append_to(bytes);
      return bytes;
    });
  }

 private:
  std::string header_;  // until the first piece
  std::unique_ptr<PairReader> pairs_;
  bool has_ended_ = false;
  std::uint64_t size_bytes_;
};

}  // namespace

net::Awaitable<OutcomeOrRefusal> open_pieces(Reply<RangeAnswer> reply, bool needs_size) {
  std::string header;
  api::append_header(reply.header, header);
  std::uint64_t size_bytes = 0;
  if (needs_size) {
    const auto pairs_bytes = co_await reply.response.pairs->measure(pairs_bytes_max);
    if (!pairs_bytes) co_return pairs_bytes.error();
    std::string end;
    api::append_range_end(reply.response.pairs->summary(), end);
    size_bytes = header.size() + *pairs_bytes + end.size();
  }
  co_return Outcome{{}, std::make_unique<RangePieces>(std::move(header), std::move(reply.response.pairs), size_bytes)};
}

}  // namespace whitewater::service
