#include "api/response.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "api/message_size.hpp"
#include "base/assert.hpp"
#include "base/protobuf.hpp"

// The field numbers in this file are those of rpc.proto and kv.proto. A test compares the output with protobuf's own
// encoding.
namespace whitewater::api {
namespace {

using base::append_field;
using base::append_length;
using Output = Outline::Output;

constexpr std::size_t usual_header_bytes = 48;

void append_content(std::uint32_t field, std::string_view content, Output out) {
  if (content.empty()) return;
  append_length(out.bytes, field, content.size());
  out.append_content(content);
}

void append_pair(std::uint32_t field, const kv::KeyValue& pair, std::size_t pair_bytes, Output out) {
  append_length(out.bytes, field, pair_bytes);
  append_content(1, pair.key, out);
  append_field(out.bytes, 2, pair.create_revision);
  append_field(out.bytes, 3, pair.mod_revision);
  append_field(out.bytes, 4, pair.version);
  append_content(5, pair.value, out);
  append_field(out.bytes, 6, pair.lease);
}

void append_pair(std::uint32_t field, const kv::KeyValue& pair, Output out) {
  append_pair(field, pair, message_size_bytes(pair), out);
}

void append_event_fields(const HeldEvent& event, const HeldEvent* previous, Output out) {
  append_field(out.bytes, 1, event.is_delete ? 1 : 0);
  append_pair(2, event.kv, event.pair_bytes(), out);
  if (previous != nullptr) append_pair(3, previous->kv, previous->pair_bytes(), out);
}

void append_event(const HeldEvent& event, const HeldEvent* previous, Output out) {
  append_length(out.bytes, events_field, message_size_bytes(event, previous));
  append_event_fields(event, previous, out);
}

// A writer that encodes a short message all at once. The write() functions below are templates, so that one description
// of each response serves both Appender and Outliner.
struct Appender {
  void list(std::size_t count, const auto& /*size_of*/, const auto& append) {
    for (std::size_t i = 0; i < count; ++i) append(i, Output{bytes});
  }
  void message(std::uint32_t field, const auto& write_fields) {
    base::append_tag(bytes, field, base::WireType::bytes);
    const std::size_t begin = bytes.size();
    write_fields(*this);
    std::string length;
    base::append_varint(length, bytes.size() - begin);
    bytes.insert(begin, length);
  }

  std::string& bytes;
};

struct Outliner {
  void list(std::size_t count, const auto& size_of, const auto& append) {
    std::size_t size_bytes = 0;
    for (std::size_t i = 0; i < count; ++i) size_bytes += size_of(i);
    outline.add_bytes(std::exchange(bytes, {}));
    outline.add_list(count, size_bytes, append);
  }
  void message(std::uint32_t field, const auto& write_fields) {
    Outliner inner;
    write_fields(inner);
    Outline content = inner.take();
    append_length(bytes, field, content.size_bytes());
    outline.add_bytes(std::exchange(bytes, {}));
    outline.add(std::move(content));
  }
  Outline take() {
    outline.add_bytes(std::exchange(bytes, {}));
    return std::move(outline);
  }

  std::string bytes;  // The encoded bytes that follow `outline` and have not been added to it yet.
  Outline outline;
};

void write_pairs(auto& out, std::uint32_t field, std::span<const kv::KeyValue> pairs) {
  out.list(
      pairs.size(), [pairs](std::size_t i) { return range_pair_bytes(pairs[i]); },
      [field, pairs](std::size_t i, Output to) { append_pair(field, pairs[i], to); });
}

void write_header(auto& out, ResponseHeader header, kv::Revision revision) {
  header.revision = revision;
  append_header(header, out.bytes);
}

void write(auto& out, const ResponseHeader& header, const Encoded& response) {
  if (header != ResponseHeader()) append_header(header, out.bytes);
  out.list(
      1, [&](std::size_t) { return response.bytes.size(); },
      [&](std::size_t, Output to) { to.append_content(response.bytes); });
}

void write(auto& out, const ResponseHeader& header, const kv::RangeResponse& response) {
  write_header(out, header, response.header_revision);
  write_pairs(out, 2, response.kvs);
  append_range_end(response, out.bytes);
}

void write(auto& out, const ResponseHeader& header, const kv::PutResponse& response) {
  write_header(out, header, response.header_revision);
  if (response.prev_kv) write_pairs(out, 2, {&*response.prev_kv, 1});
}

void write(auto& out, const ResponseHeader& header, const kv::DeleteRangeResponse& response) {
  write_header(out, header, response.header_revision);
  append_field(out.bytes, 2, response.deleted);
  write_pairs(out, 3, response.prev_kvs);
}

void write(auto& out, const ResponseHeader& header, const kv::CompactionResponse& response) {
  write_header(out, header, response.header_revision);
}

template <class Writer>
void write(Writer& out, const ResponseHeader& header, const kv::TxnResponse& response) {
  write_header(out, header, response.header_revision);
  append_field(out.bytes, 2, response.succeeded ? 1 : 0);
  for (const kv::ResponseOp& operation : response.responses) {
    // The header of a response inside a transaction contains only the revision.
    const auto write_inner = [&](Writer& inner) {
      std::visit([&](const auto& one) { write(inner, ResponseHeader(), one); }, operation.op);
    };
    // The variant's alternatives are in the same order as the fields of ResponseOp, so the index gives the field
    // number.
    const auto field = static_cast<std::uint32_t>(operation.op.index()) + 1;
    out.message(3, [&](Writer& wrapper) { wrapper.message(field, write_inner); });
  }
}

void write(auto& /*out*/, const ResponseHeader& /*header*/, const EncodedPairs& /*pairs*/) {
  WW_ASSERT_MSG(false, "a gateway reads the pairs before it encodes them");
}

template <class Writer>
void write(Writer& out, const ResponseHeader& header, const RangeStreamResponse& response) {
  out.message(1, [&](Writer& range) { write(range, header, response.part); });
}

void write(auto& out, const ResponseHeader& header, const WatchResponse& response) {
  if (!response.is_continuation) {
    append_header(header, out.bytes);
    append_field(out.bytes, 2, response.watch_id);
    append_field(out.bytes, 3, response.is_created ? 1 : 0);
    append_field(out.bytes, 4, response.is_canceled ? 1 : 0);
    append_field(out.bytes, 5, response.compact_revision);
    append_content(6, response.cancel_reason, {out.bytes});
    append_field(out.bytes, 7, response.is_fragment ? 1 : 0);
  }
  out.list(
      response.events.size(),
      [&](std::size_t i) { return event_size_bytes(*response.events[i], response.previous_of(i)); },
      [&](std::size_t i, Output to) { append_event(*response.events[i], response.previous_of(i), to); });
}

struct MemoryOf {
  std::size_t operator()(const std::vector<kv::KeyValue>& pairs) const {
    std::size_t bytes = 0;
    for (const kv::KeyValue& pair : pairs) bytes += kv::size_bytes(pair);
    return bytes;
  }
  std::size_t operator()(const Encoded& response) const { return response.bytes.size(); }
  std::size_t operator()(const EncodedPairs& pairs) const { return pairs.size_bytes(); }
  std::size_t operator()(const kv::RangeResponse& response) const { return (*this)(response.kvs); }
  std::size_t operator()(const kv::PutResponse& response) const {
    return response.prev_kv ? kv::size_bytes(*response.prev_kv) : 0;
  }
  std::size_t operator()(const kv::DeleteRangeResponse& response) const { return (*this)(response.prev_kvs); }
  std::size_t operator()(const kv::CompactionResponse& /*response*/) const { return 0; }
  std::size_t operator()(const RangeStreamResponse& response) const { return (*this)(response.part); }
  std::size_t operator()(const kv::TxnResponse& response) const {
    std::size_t bytes = 0;
    for (const kv::ResponseOp& operation : response.responses) bytes += std::visit(*this, operation.op);
    return bytes;
  }
  std::size_t operator()(const WatchResponse& response) const {
    std::size_t bytes = 0;
    for (const SharedEvent& event : response.events) bytes += kv::size_bytes(event->kv);
    for (const SharedEvent& event : response.previous) bytes += event ? kv::size_bytes(event->kv) : 0;
    return bytes;
  }
};

}  // namespace

std::size_t memory_bytes(const Response& response) { return std::visit(MemoryOf(), response); }

MessagePart part_of(const Response& response) {
  const auto* events = std::get_if<WatchResponse>(&response);
  return events == nullptr ? MessagePart() : MessagePart{!events->is_continuation, events->later_bytes};
}

void append_response(const ResponseHeader& header, const Response& response, std::string& out) {
  out.reserve(out.size() + usual_header_bytes + memory_bytes(response));
  Appender appender{out};
  std::visit([&](const auto& one) { write(appender, header, one); }, response);
}

Outline outline_of(const ResponseHeader& header, const Response& response) {
  Outliner outliner;
  std::visit([&](const auto& one) { write(outliner, header, one); }, response);
  return outliner.take();
}

std::string encode_event(const HeldEvent& event, const HeldEvent* previous) {
  std::string message;
  message.reserve(message_size_bytes(event, previous));
  append_event_fields(event, previous, {message});
  return message;
}

void append_header(const ResponseHeader& header, std::string& out) {
  // The header's four integers take fewer than 128 bytes, so its length fits in one byte, which is filled in below.
  append_length(out, 1, 0);
  const std::size_t begin = out.size();
  append_field(out, 1, static_cast<std::int64_t>(header.cluster_id));
  append_field(out, 2, static_cast<std::int64_t>(header.member_id));
  append_field(out, 3, header.revision);
  append_field(out, 4, static_cast<std::int64_t>(header.raft_term));
  out[begin - 1] = static_cast<char>(out.size() - begin);
}

void put_range_pair(char* to, const kv::PairHead& pair, std::string_view value) {
  to = base::put_length(to, 2, message_size_bytes(pair));
  if (!pair.key.empty()) to = std::ranges::copy(pair.key, base::put_length(to, 1, pair.key.size())).out;
  to = base::put_field(to, 2, pair.create_revision);
  to = base::put_field(to, 3, pair.mod_revision);
  to = base::put_field(to, 4, pair.version);
  if (!value.empty()) to = std::ranges::copy(value, base::put_length(to, 5, value.size())).out;
  (void)base::put_field(to, 6, pair.lease);
}

void append_range_end(const kv::RangeResponse& response, std::string& out) {
  append_field(out, 3, response.more ? 1 : 0);
  append_field(out, 4, response.count);
}

}  // namespace whitewater::api
