#include "gateway/long_messages.hpp"

#include <google/protobuf/io/coded_stream.h>

#include <array>
#include <span>

#include "api/message_size.hpp"

namespace whitewater::gateway {
namespace {

using google::protobuf::io::CodedOutputStream;

// Wire types of protobuf. Every field number here is below 16, so that a tag is one byte.
enum class Wire : std::uint8_t { number = 0, bytes = 2 };

std::size_t field_bytes(std::size_t content_bytes) {
  return 1 + CodedOutputStream::VarintSize64(content_bytes) + content_bytes;
}
std::size_t number_bytes(std::int64_t number) {
  return number == 0 ? 0 : 1 + CodedOutputStream::VarintSize64(static_cast<std::uint64_t>(number));
}

void append_tag(int field, Wire wire, std::uint64_t number, std::string& out) {
  std::array<std::uint8_t, 11> bytes;
  bytes[0] = static_cast<std::uint8_t>(field << 3 | static_cast<int>(wire));
  const std::uint8_t* end = CodedOutputStream::WriteVarint64ToArray(number, bytes.data() + 1);
  out.append(reinterpret_cast<const char*>(bytes.data()), static_cast<std::size_t>(end - bytes.data()));
}
void append_text(int field, std::string_view text, std::string& out) {
  if (text.empty()) return;
  append_tag(field, Wire::bytes, text.size(), out);
  out.append(text);
}
void append_number(int field, std::int64_t number, std::string& out) {
  if (number != 0) append_tag(field, Wire::number, static_cast<std::uint64_t>(number), out);
}

// mvccpb.KeyValue
void append_pair(int field, const kv::KeyValue& pair, std::string& out) {
  append_tag(field, Wire::bytes, api::message_size_bytes(pair), out);
  append_text(1, pair.key, out);
  append_number(2, pair.create_revision, out);
  append_number(3, pair.mod_revision, out);
  append_number(4, pair.version, out);
  append_text(5, pair.value, out);
  append_number(6, pair.lease, out);
}

// etcdserverpb.ResponseHeader, as the first field of a response.
std::string encode_head(const api::ResponseHeader& header, std::int64_t revision) {
  const std::array<std::int64_t, 4> numbers{static_cast<std::int64_t>(header.cluster_id),
                                            static_cast<std::int64_t>(header.member_id), revision,
                                            static_cast<std::int64_t>(header.raft_term)};
  std::size_t size_bytes = 0;
  for (const std::int64_t number : numbers) size_bytes += number_bytes(number);
  std::string out;
  out.reserve(field_bytes(size_bytes));
  append_tag(1, Wire::bytes, size_bytes, out);
  for (std::size_t i = 0; i < numbers.size(); ++i) append_number(static_cast<int>(i) + 1, numbers[i], out);
  return out;
}

// With its size and without a tag, which depends on where it stands.
std::string encode_pair(const kv::KeyValue& pair) {
  std::string out;
  out.reserve(range_pair_bytes(pair));
  append_pair(0, pair, out);
  out.erase(0, 1);
  return out;
}

// mvccpb.Event, whose pairs are the fields 2 and 3.
constexpr std::string_view pair_tag = "\x12";
constexpr std::string_view previous_tag = "\x1a";
void begin_event(const api::WatchResponse& response, std::size_t event, std::string& out) {
  append_tag(11, Wire::bytes, api::message_size_bytes(*response.events[event], response.previous_of(event)), out);
  append_number(1, response.events[event]->is_delete ? 1 : 0, out);
  out += pair_tag;
}
constexpr api::WatchEncoder::Syntax protobuf_syntax{api::HeldEvent::Codec::protobuf, encode_pair, begin_event,
                                                    previous_tag};

// A response, field by field.
class Outliner {
 public:
  template <class Response>
  Outliner(const api::ResponseHeader& header, std::int64_t revision, const Response& response) {
    add_text(encode_head(header, revision));
    add_fields(response);
  }
  Sized<api::Outline> take() { return std::move(message_); }

 private:
  void add_text(std::string text) {
    message_.size_bytes += text.size();
    message_.encoder.add_text(std::move(text));
  }
  void add_number(int field, std::int64_t number) {
    std::string text;
    append_number(field, number, text);
    add_text(std::move(text));
  }
  void add_pairs(int field, std::span<const kv::KeyValue> pairs) {
    for (const kv::KeyValue& pair : pairs) message_.size_bytes += range_pair_bytes(pair);
    message_.encoder.add_list(pairs.size(),
                              [field, pairs](std::size_t i, std::string& out) { append_pair(field, pairs[i], out); });
  }

  void add_fields(const kv::RangeResponse& response) {
    add_pairs(2, response.kvs);
    add_number(3, response.more ? 1 : 0);
    add_number(4, response.count);
  }
  void add_fields(const kv::PutResponse& response) {
    if (response.prev_kv) add_pairs(2, {&*response.prev_kv, 1});
  }
  void add_fields(const kv::DeleteRangeResponse& response) {
    add_number(2, response.deleted);
    add_pairs(3, response.prev_kvs);
  }
  void add_fields(const kv::TxnResponse& response) {
    add_number(2, response.succeeded ? 1 : 0);
    for (const kv::ResponseOp& operation : response.responses) {
      Sized<api::Outline> nested =
          std::visit([](const auto& one) { return Outliner({}, one.header_revision, one).take(); }, operation.op);
      std::string tags;
      append_tag(3, Wire::bytes, field_bytes(nested.size_bytes), tags);
      // The alternatives are in the order of the fields of ResponseOp.
      append_tag(static_cast<int>(operation.op.index()) + 1, Wire::bytes, nested.size_bytes, tags);
      add_text(std::move(tags));
      message_.size_bytes += nested.size_bytes;
      message_.encoder.add(std::move(nested.encoder));
    }
  }
  void add_fields(const api::LeaseTimeToLiveResponse& response) {
    add_number(2, response.id);
    add_number(3, response.ttl_seconds);
    add_number(4, response.granted_ttl_seconds);
    for (const std::string& key : response.keys) message_.size_bytes += field_bytes(key.size());
    message_.encoder.add_list(response.keys.size(), [&keys = response.keys](std::size_t i, std::string& out) {
      append_tag(5, Wire::bytes, keys[i].size(), out);
      out += keys[i];
    });
  }

  Sized<api::Outline> message_;
};

}  // namespace

// Messages of protobuf that stand one behind the other are read as one message.
RangeFrame::RangeFrame(const api::ResponseHeader& header, const kv::RangeResponse& response)
    : head(encode_head(header, response.header_revision)) {
  append_number(3, response.more ? 1 : 0, tail);
  append_number(4, response.count, tail);
}

void append_message(const api::ResponseHeader& header, const kv::RangeResponse& response, std::string& out) {
  const RangeFrame frame(header, response);
  std::size_t size_bytes = frame.head.size() + frame.tail.size();
  for (const kv::KeyValue& pair : response.kvs) size_bytes += range_pair_bytes(pair);
  out.reserve(out.size() + size_bytes);
  out.append(frame.head);
  for (const kv::KeyValue& pair : response.kvs) append_range_pair(pair, out);
  out.append(frame.tail);
}

void append_message(const api::ResponseHeader& header, const api::RangeStreamResponse& response, std::string& out) {
  std::string range;
  if (response.is_last) {
    append_message(header, response.part, range);
  } else {
    for (const kv::KeyValue& pair : response.part.kvs) append_range_pair(pair, range);
  }
  append_text(1, range, out);
}

std::size_t range_pair_bytes(const kv::KeyValue& pair) { return field_bytes(api::message_size_bytes(pair)); }
void append_range_pair(const kv::KeyValue& pair, std::string& out) { append_pair(2, pair, out); }

Sized<api::WatchEncoder> protobuf_watch_encoder(const api::ResponseHeader& header, const api::WatchResponse& response) {
  if (response.is_continuation) return {{protobuf_syntax, response, {}, {}}};
  std::string head = encode_head(header, header.revision);
  append_number(2, response.watch_id, head);
  append_number(3, response.is_created ? 1 : 0, head);
  append_number(4, response.is_canceled ? 1 : 0, head);
  append_number(5, response.compact_revision, head);
  append_text(6, response.cancel_reason, head);
  append_number(7, response.is_fragment ? 1 : 0, head);
  std::size_t size_bytes = head.size() + response.later_bytes;
  for (std::size_t i = 0; i < response.events.size(); ++i) {
    size_bytes += api::event_size_bytes(*response.events[i], response.previous_of(i));
  }
  return {{protobuf_syntax, response, std::move(head), {}}, size_bytes};
}

Sized<api::Outline> protobuf_outline(const api::ResponseHeader& header, const kv::DeleteRangeResponse& response) {
  return Outliner(header, response.header_revision, response).take();
}
Sized<api::Outline> protobuf_outline(const api::ResponseHeader& header, const kv::TxnResponse& response) {
  return Outliner(header, response.header_revision, response).take();
}
Sized<api::Outline> protobuf_outline(const api::ResponseHeader& header, const api::LeaseTimeToLiveResponse& response) {
  return Outliner(header, header.revision, response).take();
}

}  // namespace whitewater::gateway
