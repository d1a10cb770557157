#include "service/kv/range_chunks.hpp"

#include <limits>
#include <utility>

namespace whitewater::service {
namespace {

// The maximum encoded size of the pairs in one response. gRPC's length prefix has 32 bits, and some bytes are reserved
// for the response's other fields.
constexpr std::uint64_t pairs_bytes_max = std::numeric_limits<std::uint32_t>::max() - 1024;

class RangeChunks final : public Chunks {
 public:
  RangeChunks(KvState& kv, std::string key, std::string header, RangeForm form, std::unique_ptr<PairReader> pairs,
              std::uint64_t size_bytes)
      : kv_(kv),
        key_(std::move(key)),
        header_(std::move(header)),
        form_(form),
        pairs_(std::move(pairs)),
        size_bytes_(size_bytes) {}

  [[nodiscard]] std::uint64_t size_bytes() const override { return size_bytes_; }

  net::Awaitable<Next> next() override {
    if (has_ended_) co_return api::EncodedPairs();
    Next chunk = co_await pairs_->take();
    if (!chunk) co_return chunk;
    if (chunk->needs_backend() && chunk->pin()->is_disk_bound()) {
      std::vector<kv::RecordId> ids(chunk->unread().begin(), chunk->unread().end());
      co_await kv_.list_reader.load(chunk->pin(), std::move(ids), chunk->caching());
    }
    if (chunk->needs_backend()) {
      auto bytes = co_await kv_.list_reader.run([&chunk] { return read_pairs(std::move(*chunk)); });
      if (!bytes) co_return bytes.error();
      chunk = api::EncodedPairs(std::move(*bytes));
    }
    kv_.samples.on_answer(key_, chunk->size_bytes());
    has_ended_ = chunk->size_bytes() == 0;
    if (has_ended_ || form_ == RangeForm::message) chunk->prepend(std::exchange(header_, {}));
    if (has_ended_) chunk->append(pairs_->encoded_end());
    co_return chunk;
  }

 private:
  KvState& kv_;
  std::string key_;
  std::string header_;  // The encoded response header. It is empty once it has been added to a chunk.
  RangeForm form_;
  std::unique_ptr<PairReader> pairs_;
  bool has_ended_ = false;
  std::uint64_t size_bytes_;
};

}  // namespace

std::size_t pairs_bytes(const kv::RangeResponse& range) {
  std::size_t bytes = 0;
  for (const kv::KeyValue& pair : range.kvs) bytes += pair.key.size() + pair.value.size();
  return bytes;
}

net::Awaitable<OutcomeOrRefusal> read_range(KvState* kv, kv::RangeRequest request, RangeForm form,
                                            const CallContext* context) {
  PairLimits limits = kv->options.pairs;
  limits.sorted_bytes = std::min(limits.sorted_bytes, read_answer_bytes_max(kv->answers));
  limits.is_whole = form == RangeForm::whole;
  std::string key = request.key.substr(0, status::CallSamples::key_bytes_max);
  auto pairs =
      std::make_unique<PairReader>(*kv->host.replica(), kv->answers, std::move(request), limits, context->caller.flow);
  if (auto refused = co_await pairs->begin()) co_return std::move(*refused);
  const api::ResponseHeader header = make_header(kv->host, pairs->summary().header_revision);
  if (limits.is_whole || pairs->is_short()) {
    kv::RangeResponse response = pairs->take_response();
    kv->samples.on_answer(key, pairs_bytes(response));
    co_return Outcome{{header, std::move(response)}};
  }
  std::string encoded_header;
  api::append_header(header, encoded_header);
  std::uint64_t size_bytes = 0;
  if (context->needs_size && form == RangeForm::message) {
    const auto measured = co_await pairs->measure(pairs_bytes_max);
    if (!measured) co_return measured.error();
    size_bytes = encoded_header.size() + *measured + pairs->encoded_end().size();
  }
  co_return Outcome{{},
                    std::make_unique<RangeChunks>(*kv, std::move(key), std::move(encoded_header), form,
                                                  std::move(pairs), size_bytes)};
}

}  // namespace whitewater::service
