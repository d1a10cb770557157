// gRPC's messages: a request in protobuf is what a straightforward decoder makes of the same bytes, and the long answers
// that are written in parts are messages of protobuf. A compressed message inflates alike in steps of any size. The first
// byte chooses.
#include <fmt/format.h>

#include "api/message_size.hpp"
#include "api/proto/rpc.pb.h"
#include "api/request.hpp"
#include "api/response.hpp"
#include "fuzz/fuzz.hpp"
#include "gateway/grpc/gzip.hpp"

namespace whitewater::fuzz {
namespace {

// Some bytes the naive decoder does not judge: groups, numbers that are longer than they need be, deep nesting.
enum class Verdict : std::uint8_t { message, broken, unsure };

struct Field {
  std::uint32_t number = 0;
  std::uint8_t wire = 0;
  std::uint64_t value = 0;
  std::string_view bytes;
};

constexpr int depth_max = 200;

Verdict take_number(std::string_view& bytes, std::uint64_t& value) {
  value = 0;
  for (unsigned shift = 0; shift < 63; shift += 7) {
    if (bytes.empty()) return Verdict::broken;
    const auto byte = static_cast<std::uint8_t>(bytes.front());
    bytes.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
    if (byte < 0x80) return Verdict::message;
  }
  if (bytes.empty()) return Verdict::broken;
  const auto last = static_cast<std::uint8_t>(bytes.front());
  bytes.remove_prefix(1);
  value |= static_cast<std::uint64_t>(last) << 63;
  return last <= 1 ? Verdict::message : Verdict::unsure;
}

// `use(field)` is called for each field in order, and may judge what is in it.
template <class Use>
Verdict read_fields(std::string_view bytes, Use use) {
  while (!bytes.empty()) {
    const std::size_t before = bytes.size();
    std::uint64_t tag = 0;
    if (const Verdict verdict = take_number(bytes, tag); verdict != Verdict::message) return verdict;
    if (tag > 0xffffffffU || before - bytes.size() > 5 || tag < 8) return Verdict::unsure;
    Field field{
        .number = static_cast<std::uint32_t>(tag >> 3), .wire = static_cast<std::uint8_t>(tag & 7), .bytes = {}};
    if (field.wire == 0) {
      if (const Verdict verdict = take_number(bytes, field.value); verdict != Verdict::message) return verdict;
    } else if (field.wire == 1 || field.wire == 2 || field.wire == 5) {
      std::uint64_t size = field.wire == 1 ? 8 : 4;
      if (field.wire == 2) {
        const std::size_t before_size = bytes.size();
        const Verdict verdict = take_number(bytes, size);
        if (verdict != Verdict::message) return verdict;
        if (before_size - bytes.size() > 5) return Verdict::broken;  // libprotobuf reads a length of 32 bits
      }
      if (size > bytes.size()) return Verdict::broken;
      field.bytes = bytes.substr(0, size);
      bytes.remove_prefix(size);
    } else {
      return Verdict::unsure;
    }
    if (const Verdict verdict = use(field); verdict != Verdict::message) return verdict;
  }
  return Verdict::message;
}

void set(const Field& field, std::string& to) {
  if (field.wire == 2) to = field.bytes;
}
template <class Number>
void set(const Field& field, Number& to) {
  if (field.wire != 0) return;
  if constexpr (std::is_enum_v<Number>) {
    to = static_cast<Number>(static_cast<std::int32_t>(field.value));
  } else if constexpr (std::is_same_v<Number, bool>) {
    to = field.value != 0;
  } else {
    to = static_cast<Number>(field.value);
  }
}

Verdict read(std::string_view bytes, kv::RangeRequest& to, int /*depth*/) {
  return read_fields(bytes, [&](const Field& field) {
    switch (field.number) {
      case 1:
        set(field, to.key);
        break;
      case 2:
        set(field, to.range_end);
        break;
      case 3:
        set(field, to.limit);
        break;
      case 4:
        set(field, to.revision);
        break;
      case 5:
        set(field, to.sort_order);
        break;
      case 6:
        set(field, to.sort_target);
        break;
      case 7:
        set(field, to.serializable);
        break;
      case 8:
        set(field, to.keys_only);
        break;
      case 9:
        set(field, to.count_only);
        break;
      case 10:
        set(field, to.min_mod_revision);
        break;
      case 11:
        set(field, to.max_mod_revision);
        break;
      case 12:
        set(field, to.min_create_revision);
        break;
      case 13:
        set(field, to.max_create_revision);
        break;
      default:
        break;
    }
    return Verdict::message;
  });
}

Verdict read(std::string_view bytes, kv::PutRequest& to, int /*depth*/) {
  return read_fields(bytes, [&](const Field& field) {
    switch (field.number) {
      case 1:
        set(field, to.key);
        break;
      case 2:
        set(field, to.value);
        break;
      case 3:
        set(field, to.lease);
        break;
      case 4:
        set(field, to.prev_kv);
        break;
      case 5:
        set(field, to.ignore_value);
        break;
      case 6:
        set(field, to.ignore_lease);
        break;
      default:
        break;
    }
    return Verdict::message;
  });
}

Verdict read(std::string_view bytes, kv::DeleteRangeRequest& to, int /*depth*/) {
  return read_fields(bytes, [&](const Field& field) {
    if (field.number == 1) set(field, to.key);
    if (field.number == 2) set(field, to.range_end);
    if (field.number == 3) set(field, to.prev_kv);
    return Verdict::message;
  });
}

// The value belongs to the target that it names; with another one the comparison is with zero.
Verdict read(std::string_view bytes, kv::Compare& to, int /*depth*/) {
  Field value;
  const Verdict verdict = read_fields(bytes, [&](const Field& field) {
    if (field.number == 1) set(field, to.result);
    if (field.number == 2) set(field, to.target);
    if (field.number == 3) set(field, to.key);
    if (field.number == 64) set(field, to.range_end);
    const bool is_value = field.number >= 4 && field.number <= 8 && field.wire == (field.number == 7 ? 2 : 0);
    if (is_value) value = field;
    return Verdict::message;
  });
  constexpr std::array<std::uint32_t, 5> numbers = {4, 5, 6, 7, 8};  // in the order of CompareTarget
  const auto target = static_cast<std::size_t>(to.target);
  if (target >= numbers.size() || numbers[target] != value.number) return verdict;
  if (value.number == 7) {
    to.value = value.bytes;
  } else {
    to.number = static_cast<std::int64_t>(value.value);
  }
  return verdict;
}

Verdict read(std::string_view bytes, kv::TxnRequest& to, int depth);

template <class Request>
Verdict read_member(const Field& field, kv::RequestOp& to, int depth) {
  if (!std::holds_alternative<Request>(to.op)) to.op.emplace<Request>();
  return read(field.bytes, std::get<Request>(to.op), depth + 1);
}

Verdict read(std::string_view bytes, kv::RequestOp& to, int depth) {
  if (depth > depth_max) return Verdict::unsure;
  return read_fields(bytes, [&](const Field& field) {
    if (field.wire != 2) return Verdict::message;
    if (field.number == 1) return read_member<kv::RangeRequest>(field, to, depth);
    if (field.number == 2) return read_member<kv::PutRequest>(field, to, depth);
    if (field.number == 3) return read_member<kv::DeleteRangeRequest>(field, to, depth);
    if (field.number == 4) return read_member<kv::TxnRequest>(field, to, depth);
    return Verdict::message;
  });
}

Verdict read(std::string_view bytes, kv::TxnRequest& to, int depth) {
  return read_fields(bytes, [&](const Field& field) {
    if (field.wire != 2) return Verdict::message;
    if (field.number == 1) return read(field.bytes, to.compare.emplace_back(), depth + 1);
    if (field.number == 2) return read(field.bytes, to.success.emplace_back(), depth + 1);
    if (field.number == 3) return read(field.bytes, to.failure.emplace_back(), depth + 1);
    return Verdict::message;
  });
}

std::string to_text(const std::monostate&) { return "none"; }
std::string to_text(const kv::RangeRequest& r) {
  return fmt::format("range({:?},{:?},{},{},{},{},{},{},{},{},{},{},{})", r.key, r.range_end, r.limit, r.revision,
                     static_cast<int>(r.sort_order), static_cast<int>(r.sort_target), r.serializable, r.keys_only,
                     r.count_only, r.min_mod_revision, r.max_mod_revision, r.min_create_revision,
                     r.max_create_revision);
}
std::string to_text(const kv::PutRequest& r) {
  return fmt::format("put({:?},{:?},{},{},{},{})", r.key, r.value, r.lease, r.prev_kv, r.ignore_value, r.ignore_lease);
}
std::string to_text(const kv::DeleteRangeRequest& r) {
  return fmt::format("delete({:?},{:?},{})", r.key, r.range_end, r.prev_kv);
}
std::string to_text(const kv::Compare& r) {
  return fmt::format("compare({},{},{:?},{:?},{},{:?})", static_cast<int>(r.result), static_cast<int>(r.target), r.key,
                     r.range_end, r.number, r.value);
}
std::string to_text(const kv::TxnRequest& r);
std::string to_text(const kv::RequestOp& r) {
  return std::visit([](const auto& request) { return to_text(request); }, r.op);
}
std::string to_text(const kv::TxnRequest& r) {
  std::string out = "txn(";
  for (const auto& one : r.compare) out += to_text(one);
  for (const auto& one : r.success) out += "+" + to_text(one);
  for (const auto& one : r.failure) out += "-" + to_text(one);
  return out + ")";
}

template <class Request>
void check_request(const std::string& method, std::string_view bytes) {
  Request expected;
  const Verdict verdict = read(bytes, expected, 0);
  const auto decoded = api::decode_request(*api::find_method("/etcdserverpb.KV/" + method), bytes);
  const bool is_message = decoded.has_value();
  if (verdict == Verdict::unsure) return;
  WW_ASSERT_MSG(is_message == (verdict == Verdict::message), "the decoders agree on what a message is");
  if (is_message)
    WW_ASSERT_MSG(to_text(std::get<Request>(*decoded)) == to_text(expected), "the decoders read the same request");
}

kv::KeyValue draw_pair(Choices& choices) {
  kv::KeyValue pair;
  pair.key = choices.short_bytes();
  pair.value = choices.short_bytes();
  for (std::int64_t* number : {&pair.create_revision, &pair.mod_revision, &pair.version, &pair.lease}) {
    const unsigned bits = choices.u8() % 65;
    *number = bits == 0 ? 0 : static_cast<std::int64_t>(choices.u64() >> (64 - bits));
  }
  return pair;
}

void check_range(Choices& choices) {
  const api::ResponseHeader header{.cluster_id = choices.u64(), .member_id = 1, .revision = 0, .raft_term = 2};
  kv::RangeResponse response;
  response.header_revision = choices.u8();
  response.more = choices.chance(2);
  response.count = choices.u8();
  std::string bytes;
  api::append_header(header, bytes);
  while (!choices.empty()) {
    const kv::KeyValue pair = draw_pair(choices);
    const std::size_t before = bytes.size();
    bytes.resize(before + api::range_pair_bytes(pair));
    api::put_range_pair(bytes.data() + before, kv::head_of(pair), pair.value);
    response.kvs.push_back(pair);
  }
  api::append_range_end(response, bytes);
  etcdserverpb::RangeResponse message;
  WW_ASSERT(message.ParseFromString(bytes));
  WW_ASSERT_MSG(message.SerializeAsString() == bytes, "the parts are what protobuf makes of the message");
  WW_ASSERT(message.kvs_size() == static_cast<int>(response.kvs.size()));
  for (int i = 0; i < message.kvs_size(); ++i) {
    const kv::KeyValue& pair = response.kvs[static_cast<std::size_t>(i)];
    WW_ASSERT(message.kvs(i).key() == pair.key);
    WW_ASSERT(message.kvs(i).value() == pair.value);
    WW_ASSERT(message.kvs(i).create_revision() == pair.create_revision);
    WW_ASSERT(message.kvs(i).mod_revision() == pair.mod_revision);
    WW_ASSERT(message.kvs(i).version() == pair.version);
    WW_ASSERT(message.kvs(i).lease() == pair.lease);
  }
}

void check_events(Choices& choices) {
  api::WatchResponse response;
  response.watch_id = choices.u8();
  response.is_fragment = choices.chance(2);
  int count = 0;
  for (; !choices.empty(); ++count) {
    const bool has_previous = choices.chance(2);
    response.events.push_back(std::make_shared<api::HeldEvent>(api::WatchEvent{choices.chance(2), draw_pair(choices)}));
    const auto previous = std::make_shared<api::HeldEvent>(api::WatchEvent{false, draw_pair(choices)});
    response.previous.push_back(has_previous ? previous : nullptr);
  }
  const api::Response whole = response;
  api::Outline outline = api::outline_of({}, whole);
  std::string bytes;
  for (auto more = outline.next(); !more.empty(); more = outline.next()) bytes += more;
  WW_ASSERT_MSG(bytes.size() == outline.size_bytes(), "a response has the size that was stated");
  etcdserverpb::WatchResponse message;
  WW_ASSERT(message.ParseFromString(bytes));
  WW_ASSERT(message.events_size() == count);
  WW_ASSERT_MSG(message.SerializeAsString() == bytes, "the parts are what protobuf makes of the message");
}

std::optional<std::string> inflated(std::string_view compressed, std::size_t step_bytes) {
  gateway::GzipReader reader(compressed);
  std::string out;
  auto step = gateway::GzipReader::Step::more;
  while (step == gateway::GzipReader::Step::more) step = reader.inflate_into(out, out.size() + step_bytes);
  return step == gateway::GzipReader::Step::end ? std::optional(out) : std::nullopt;
}

void check_gzip(Choices& choices) {
  const std::size_t step_bytes = 1 + choices.u8();
  WW_ASSERT(inflated(choices.rest(), step_bytes) == inflated(choices.rest(), 4096));
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const std::uint8_t kind = choices.u8() % 7;
  if (kind == 0) check_request<kv::RangeRequest>("Range", choices.rest());
  if (kind == 1) check_request<kv::PutRequest>("Put", choices.rest());
  if (kind == 2) check_request<kv::DeleteRangeRequest>("DeleteRange", choices.rest());
  if (kind == 3) check_request<kv::TxnRequest>("Txn", choices.rest());
  if (kind == 4) check_range(choices);
  if (kind == 5) check_events(choices);
  if (kind == 6) check_gzip(choices);
}

std::vector<std::string> fuzz_seeds() {
  etcdserverpb::RangeRequest range;
  range.set_key("a");
  range.set_range_end("b");
  range.set_limit(300);
  range.set_sort_order(etcdserverpb::RangeRequest::DESCEND);
  range.set_min_mod_revision(-1);
  etcdserverpb::PutRequest put;
  put.set_key("a");
  put.set_value("1");
  put.set_lease(7);
  put.set_prev_kv(true);
  etcdserverpb::TxnRequest txn;
  auto& compare = *txn.add_compare();
  compare.set_target(etcdserverpb::Compare::MOD);
  compare.set_key("a");
  compare.set_mod_revision(5);
  *txn.add_success()->mutable_request_put() = put;
  txn.add_failure()->mutable_request_txn()->add_success()->mutable_request_delete_range()->set_key("a");
  // The operation has its true length. The put in it claims 256 MiB, and its key 128 MiB.
  const std::string overlong_txn = "\x12\x0b\x12\x80\x80\x80\x80\x01\x0a\x80\x80\x80\x40";
  const std::string abc_in_gzip("\x1f\x8b\x08\0\0\0\0\0\0\x03KLJ\x06\0\xc2\x41\x24\x35\x03\0\0\0", 23);
  const std::string pair("\1k\1v\7\1\1\1\1\1\1\1\1", 13);
  return {std::string(1, '\0') + range.SerializeAsString(),
          "\1" + put.SerializeAsString(),
          "\2\n\1a\x18\1",
          "\3" + txn.SerializeAsString(),
          "\3" + overlong_txn,
          "\4" + std::string(11, '\1') + pair + pair,
          "\5\1\1\1\1" + pair + pair,
          "\6\1" + abc_in_gzip};
}

}  // namespace whitewater::fuzz
