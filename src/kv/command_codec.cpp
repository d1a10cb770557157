#include "kv/command_codec.hpp"

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "kv/quota_record.hpp"

namespace whitewater::kv {
namespace {

using base::ByteReader;
using base::ByteWriter;
using base::Errc;

constexpr std::size_t list_max = 65535;

enum class Kind : std::uint8_t {
  put = 1,
  delete_range = 2,
  txn = 3,
  compaction = 4,
  raise_level = 5,
  grant = 6,
  mark = 7,
  revoke = 8,
  renew = 9,
  checkpoint = 10,
  change_auth = 11,
  close_peers = 12,
  actor = 13,
  change_quota = 14,
  standby = 15
};
// Returns the oldest format that supports `kind`. A command is always written in that format, so it has exactly one
// encoding.
std::uint8_t format_of(Kind kind) {
  if (kind == Kind::standby) return row_of(base::Feature::standby).command_format;
  if (kind == Kind::change_quota) return row_of(base::Feature::quotas).command_format;
  if (kind == Kind::close_peers) return 3;
  return kind >= Kind::raise_level ? row_of(base::Feature::leases).command_format : base::no_feature.command_format;
}
// The alternatives of Command are in the same order as Kind, except that Kind::actor is not a command and is skipped.
Kind kind_of(const Command& command) {
  const std::size_t number = command.index() + 1;
  return static_cast<Kind>(number < static_cast<std::size_t>(Kind::actor) ? number : number + 1);
}
std::uint8_t format_of(const Command& command) {
  const auto* raise = std::get_if<RaiseLevel>(&command);
  if (raise == nullptr) return format_of(kind_of(command));
  return base::feature_with(&base::FeatureRow::level, std::clamp<Level>(raise->level, 1, level_max)).command_format;
}
enum class OpKind : std::uint8_t { range = 1, put = 2, delete_range = 3, txn = 4 };

// In the following flag sets, the bit for a boolean field holds the field's value. The bit for any other field means
// that the field is present in the encoding.
struct PutFlag {
  enum : std::uint8_t { prev_kv = 1, ignore_value = 2, ignore_lease = 4, lease = 8, all = 15 };
};
struct DeleteFlag {
  enum : std::uint8_t { prev_kv = 1, range_end = 2, all = 3 };
};
struct RangeFlag {
  enum : std::uint16_t {
    range_end = 1,
    limit = 2,
    revision = 4,
    sort = 8,
    serializable = 16,
    keys_only = 32,
    count_only = 64,
    min_mod = 128,
    max_mod = 256,
    min_create = 512,
    max_create = 1024,
    all = 2047
  };
};
struct CompareFlag {
  enum : std::uint8_t { range_end = 1, number = 2, value = 4, all = 7 };
};

// The byte that encodes any enum value outside the declared range. etcd accepts such values for a compare's result and
// target, and they all behave the same (txn.cpp).
constexpr std::uint8_t undeclared = 0xff;

template <class Enum>
std::uint8_t to_byte(Enum value, std::int32_t last_declared) {
  const auto number = static_cast<std::int32_t>(value);
  return number < 0 || number > last_declared ? undeclared : static_cast<std::uint8_t>(number);
}

void i64(ByteWriter& writer, std::int64_t value) { writer.u64(static_cast<std::uint64_t>(value)); }
std::int64_t i64(ByteReader& reader) { return static_cast<std::int64_t>(reader.u64()); }
void flag(std::uint16_t& flags, bool on, std::uint16_t bit) {
  flags = static_cast<std::uint16_t>(on ? flags | bit : flags);
}

void encode(ByteWriter& writer, const PutRequest& put) {
  std::uint16_t flags = 0;
  flag(flags, put.prev_kv, PutFlag::prev_kv);
  flag(flags, put.ignore_value, PutFlag::ignore_value);
  flag(flags, put.ignore_lease, PutFlag::ignore_lease);
  flag(flags, put.lease != 0, PutFlag::lease);
  writer.u8(static_cast<std::uint8_t>(flags));
  writer.blob(put.key);
  writer.blob(put.value);
  if (put.lease != 0) i64(writer, put.lease);
}

void encode(ByteWriter& writer, const DeleteRangeRequest& request) {
  std::uint16_t flags = 0;
  flag(flags, request.prev_kv, DeleteFlag::prev_kv);
  flag(flags, !request.range_end.empty(), DeleteFlag::range_end);
  writer.u8(static_cast<std::uint8_t>(flags));
  writer.blob(request.key);
  if (!request.range_end.empty()) writer.blob(request.range_end);
}

void encode(ByteWriter& writer, const RangeRequest& range) {
  const bool is_sorted = range.sort_order != SortOrder::none || range.sort_target != SortTarget::key;
  std::uint16_t flags = 0;
  flag(flags, !range.range_end.empty(), RangeFlag::range_end);
  flag(flags, range.limit != 0, RangeFlag::limit);
  flag(flags, range.revision != 0, RangeFlag::revision);
  flag(flags, is_sorted, RangeFlag::sort);
  flag(flags, range.serializable, RangeFlag::serializable);
  flag(flags, range.keys_only, RangeFlag::keys_only);
  flag(flags, range.count_only, RangeFlag::count_only);
  flag(flags, range.min_mod_revision != 0, RangeFlag::min_mod);
  flag(flags, range.max_mod_revision != 0, RangeFlag::max_mod);
  flag(flags, range.min_create_revision != 0, RangeFlag::min_create);
  flag(flags, range.max_create_revision != 0, RangeFlag::max_create);
  writer.u16(flags);
  writer.blob(range.key);
  if (!range.range_end.empty()) writer.blob(range.range_end);
  if (range.limit != 0) i64(writer, range.limit);
  if (range.revision != 0) i64(writer, range.revision);
  if (is_sorted) {
    writer.u8(to_byte(range.sort_order, static_cast<std::int32_t>(SortOrder::descend)));
    writer.u8(to_byte(range.sort_target, static_cast<std::int32_t>(SortTarget::value)));
  }
  if (range.min_mod_revision != 0) i64(writer, range.min_mod_revision);
  if (range.max_mod_revision != 0) i64(writer, range.max_mod_revision);
  if (range.min_create_revision != 0) i64(writer, range.min_create_revision);
  if (range.max_create_revision != 0) i64(writer, range.max_create_revision);
}

void encode(ByteWriter& writer, const Compare& compare) {
  std::uint16_t flags = 0;
  flag(flags, !compare.range_end.empty(), CompareFlag::range_end);
  flag(flags, compare.number != 0, CompareFlag::number);
  flag(flags, !compare.value.empty(), CompareFlag::value);
  writer.u8(static_cast<std::uint8_t>(flags));
  writer.u8(to_byte(compare.result, static_cast<std::int32_t>(CompareResult::not_equal)));
  writer.u8(to_byte(compare.target, static_cast<std::int32_t>(CompareTarget::lease)));
  writer.blob(compare.key);
  if (!compare.range_end.empty()) writer.blob(compare.range_end);
  if (compare.number != 0) i64(writer, compare.number);
  if (!compare.value.empty()) writer.blob(compare.value);
}

void encode(ByteWriter& writer, const TxnRequest& txn, std::size_t depth);

void encode(ByteWriter& writer, const std::vector<RequestOp>& ops, std::size_t depth) {
  WW_ASSERT(ops.size() <= list_max);
  writer.u16(static_cast<std::uint16_t>(ops.size()));
  for (const auto& request : ops) {
    WW_ASSERT(!std::holds_alternative<std::monostate>(request.op));
    // The alternatives of the variant are in the same order as OpKind.
    writer.u8(static_cast<std::uint8_t>(request.op.index()));
    if (const auto* range = std::get_if<RangeRequest>(&request.op)) encode(writer, *range);
    if (const auto* put = std::get_if<PutRequest>(&request.op)) encode(writer, *put);
    if (const auto* erase = std::get_if<DeleteRangeRequest>(&request.op)) encode(writer, *erase);
    if (const auto* txn = std::get_if<TxnRequest>(&request.op)) encode(writer, *txn, depth + 1);
  }
}

void encode(ByteWriter& writer, const TxnRequest& txn, std::size_t depth) {
  WW_ASSERT(depth <= txn_depth_max);
  WW_ASSERT(txn.compare.size() <= list_max);
  writer.u16(static_cast<std::uint16_t>(txn.compare.size()));
  for (const auto& compare : txn.compare) encode(writer, compare);
  encode(writer, txn.success, depth);
  encode(writer, txn.failure, depth);
}

void encode(ByteWriter& writer, const std::vector<LeaseId>& ids) {
  WW_ASSERT(ids.size() <= lease_list_max);
  writer.u32(static_cast<std::uint32_t>(ids.size()));
  for (const LeaseId id : ids) i64(writer, id);
}

void encode(ByteWriter& writer, const CheckpointLeases& checkpoint) {
  WW_ASSERT(checkpoint.leases.size() <= lease_list_max);
  writer.u32(static_cast<std::uint32_t>(checkpoint.leases.size()));
  for (const Lease& lease : checkpoint.leases) {
    i64(writer, lease.id);
    i64(writer, lease.remaining_seconds);
    writer.u64(lease.mark);
  }
}

void encode(ByteWriter& writer, const ChangeAuth& change) {
  writer.u8(static_cast<std::uint8_t>(change.kind));
  writer.blob(change.user);
  writer.blob(change.role);
  writer.blob(change.password_hash);
  writer.blob(change.token_key);
  writer.u8(to_byte(change.permission.access, static_cast<std::int32_t>(Access::read_write)));
  writer.blob(change.permission.key);
  writer.blob(change.permission.range_end);
}

// Estimates the encoded size of `txn`, so that the encoder can reserve its buffer once. The estimate may be too low if
// `txn` has key ranges or nested transactions.
std::size_t usual_size_bytes(const TxnRequest& txn) {
  constexpr std::size_t numbers_bytes = 24;
  std::size_t bytes = 0;
  for (const Compare& compare : txn.compare) bytes += numbers_bytes + compare.key.size() + compare.value.size();
  for (const auto* branch : {&txn.success, &txn.failure}) {
    for (const RequestOp& request : *branch) {
      bytes += numbers_bytes;
      if (const auto* put = std::get_if<PutRequest>(&request.op)) bytes += put->key.size() + put->value.size();
      if (const auto* range = std::get_if<RangeRequest>(&request.op)) bytes += range->key.size();
      if (const auto* erase = std::get_if<DeleteRangeRequest>(&request.op)) bytes += erase->key.size();
    }
  }
  return bytes;
}

// Decodes one command, and reports the first error that it finds. A failure of the underlying ByteReader is reported as
// Errc::malformed.
class Decoder {
 public:
  explicit Decoder(std::string_view bytes) : reader_(bytes) {}

  base::Result<Command> command(std::string_view& put_value) {
    const std::uint8_t format = reader_.u8();
    if (format < 1 || format > command_format_max) return reader_.ok() ? Errc::unsupported_version : Errc::malformed;
    const auto kind = static_cast<Kind>(reader_.u8());
    Command command;
    switch (kind) {
      case Kind::put:
        command = put(put_value);
        break;
      case Kind::delete_range:
        command = delete_range();
        break;
      case Kind::txn:
        command = txn(1);
        break;
      case Kind::compaction:
        command = compaction();
        break;
      case Kind::raise_level:
        command = RaiseLevel{reader_.u16()};
        break;
      case Kind::grant: {
        const LeaseId id = number();
        command = GrantLease{id, number()};
        break;
      }
      case Kind::mark:
        command = MarkLeases{lease_ids()};
        break;
      case Kind::revoke: {
        const LeaseId id = number();
        command = RevokeLease{id, reader_.u64()};
        break;
      }
      case Kind::renew:
        command = RenewLeases{lease_ids()};
        break;
      case Kind::checkpoint:
        command = checkpoint();
        break;
      case Kind::change_auth:
        command = change_auth();
        break;
      case Kind::close_peers:
        command = ClosePeers{flags(reader_.u8(), 1) == 1};
        break;
      case Kind::change_quota:
        command = change_quota();
        break;
      case Kind::standby:
        command = StandbyCommand{std::string(reader_.bytes(reader_.remaining_bytes()))};
        break;
      default:
        fail(Errc::malformed);
    }
    if (is_failed_) return error_;
    if (!reader_.at_end() || format_of(command) != format) return Errc::malformed;
    return command;
  }

 private:
  void fail(Errc error) {
    if (is_failed_) return;
    is_failed_ = true;
    error_ = error;
  }
  [[nodiscard]] bool is_good() const { return reader_.ok() && !is_failed_; }
  std::string text() { return std::string(reader_.blob(command_bytes_max)); }
  std::int64_t number() { return i64(reader_); }
  // Returns `value`, and fails the decoding if it has bits outside `all`. Such bits belong to a format that this
  // version does not know.
  template <class T>
  T flags(T value, unsigned all) {
    if ((value & ~all) != 0) fail(Errc::malformed);
    return value;
  }
  template <class Enum>
  Enum declared(Enum last) {
    const auto value = reader_.u8();
    if (value > static_cast<std::int32_t>(last)) fail(Errc::malformed);
    return static_cast<Enum>(value);
  }
  template <class Enum>
  Enum declared_or_not(Enum last) {
    const auto value = reader_.u8();
    if (value > static_cast<std::int32_t>(last) && value != undeclared) fail(Errc::malformed);
    return static_cast<Enum>(value);
  }

  PutRequest put() {
    std::string_view value;
    PutRequest out = put(value);
    out.value = value;
    return out;
  }

  PutRequest put(std::string_view& value) {
    const auto set = flags(reader_.u8(), PutFlag::all);
    PutRequest out;
    out.prev_kv = (set & PutFlag::prev_kv) != 0;
    out.ignore_value = (set & PutFlag::ignore_value) != 0;
    out.ignore_lease = (set & PutFlag::ignore_lease) != 0;
    out.key = reader_.blob(key_bytes_max);
    value = reader_.blob(command_bytes_max);
    if ((set & PutFlag::lease) != 0) out.lease = number();
    return out;
  }

  DeleteRangeRequest delete_range() {
    const auto set = flags(reader_.u8(), DeleteFlag::all);
    DeleteRangeRequest out;
    out.prev_kv = (set & DeleteFlag::prev_kv) != 0;
    out.key = text();
    if ((set & DeleteFlag::range_end) != 0) out.range_end = text();
    return out;
  }

  RangeRequest range() {
    const auto set = flags(reader_.u16(), RangeFlag::all);
    RangeRequest out;
    out.serializable = (set & RangeFlag::serializable) != 0;
    out.keys_only = (set & RangeFlag::keys_only) != 0;
    out.count_only = (set & RangeFlag::count_only) != 0;
    out.key = text();
    if ((set & RangeFlag::range_end) != 0) out.range_end = text();
    if ((set & RangeFlag::limit) != 0) out.limit = number();
    if ((set & RangeFlag::revision) != 0) out.revision = number();
    if ((set & RangeFlag::sort) != 0) {
      out.sort_order = declared(SortOrder::descend);
      out.sort_target = declared(SortTarget::value);
    }
    if ((set & RangeFlag::min_mod) != 0) out.min_mod_revision = number();
    if ((set & RangeFlag::max_mod) != 0) out.max_mod_revision = number();
    if ((set & RangeFlag::min_create) != 0) out.min_create_revision = number();
    if ((set & RangeFlag::max_create) != 0) out.max_create_revision = number();
    return out;
  }

  Compare compare() {
    const auto set = flags(reader_.u8(), CompareFlag::all);
    Compare out;
    out.result = declared_or_not(CompareResult::not_equal);
    out.target = declared_or_not(CompareTarget::lease);
    out.key = text();
    if ((set & CompareFlag::range_end) != 0) out.range_end = text();
    if ((set & CompareFlag::number) != 0) out.number = number();
    if ((set & CompareFlag::value) != 0) out.value = text();
    return out;
  }

  // The vector is not reserved from the encoded count, so a bogus count cannot allocate more than the input contains.
  std::vector<RequestOp> ops(std::size_t depth) {
    std::vector<RequestOp> out;
    const std::size_t count = reader_.u16();
    for (std::size_t i = 0; i < count && is_good(); ++i) {
      switch (static_cast<OpKind>(reader_.u8())) {
        case OpKind::range:
          out.push_back({range()});
          break;
        case OpKind::put:
          out.push_back({put()});
          break;
        case OpKind::delete_range:
          out.push_back({delete_range()});
          break;
        case OpKind::txn:
          out.push_back({txn(depth + 1)});
          break;
        default:
          fail(Errc::malformed);
      }
    }
    return out;
  }

  TxnRequest txn(std::size_t depth) {
    TxnRequest out;
    if (depth > txn_depth_max) {
      fail(Errc::limit_exceeded);
      return out;
    }
    const std::size_t count = reader_.u16();
    for (std::size_t i = 0; i < count && is_good(); ++i) out.compare.push_back(compare());
    if (is_good()) out.success = ops(depth);
    if (is_good()) out.failure = ops(depth);
    return out;
  }

  CompactionRequest compaction() {
    CompactionRequest out;
    out.revision = number();
    const auto physical = reader_.u8();
    if (physical > 1) fail(Errc::malformed);
    out.physical = physical == 1;
    return out;
  }

  std::size_t lease_count() {
    const std::size_t count = reader_.u32();
    if (count > lease_list_max) fail(Errc::limit_exceeded);
    return count;
  }

  std::vector<LeaseId> lease_ids() {
    std::vector<LeaseId> out;
    const std::size_t count = lease_count();
    for (std::size_t i = 0; i < count && is_good(); ++i) out.push_back(number());
    return out;
  }

  CheckpointLeases checkpoint() {
    CheckpointLeases out;
    const std::size_t count = lease_count();
    for (std::size_t i = 0; i < count && is_good(); ++i) {
      Lease& lease = out.leases.emplace_back();
      lease.id = number();
      lease.remaining_seconds = number();
      lease.mark = reader_.u64();
    }
    return out;
  }

  ChangeAuth change_auth() {
    ChangeAuth out;
    out.kind = declared(ChangeAuth::Kind::enable_with_root);
    if (out.kind < ChangeAuth::Kind::enable) fail(Errc::malformed);
    out.user = text();
    out.role = text();
    out.password_hash = text();
    out.token_key = text();
    out.permission.access = declared_or_not(Access::read_write);
    out.permission.key = text();
    out.permission.range_end = text();
    return out;
  }

  ChangeQuota change_quota() {
    const bool is_removal = flags(reader_.u8(), 1) == 1;
    auto quota = decode_quota(reader_.blob(quota_record_bytes_max));
    if (!quota) fail(Errc::malformed);
    return {quota ? std::move(*quota) : Quota(), is_removal};
  }

  ByteReader reader_;
  bool is_failed_ = false;
  Errc error_ = Errc::malformed;
};

}  // namespace

std::string encode_command(const Command& command) { return encode_command(command, Actor()); }

std::string encode_command(const Command& command, const Actor& actor) {
  std::string out;
  ByteWriter writer(out);
  if (const auto* put = std::get_if<PutRequest>(&command)) {
    out.reserve(48 + actor.user.size() + put->key.size() + put->value.size());
  } else if (const auto* txn = std::get_if<TxnRequest>(&command)) {
    out.reserve(48 + actor.user.size() + usual_size_bytes(*txn));
  }
  if (actor != Actor()) {
    writer.u8(format_of(Kind::actor));
    writer.u8(static_cast<std::uint8_t>(Kind::actor));
    writer.u8(actor.is_member ? 1 : 0);
    writer.u64(actor.login_revision);
    writer.blob(actor.user);
  }
  writer.u8(format_of(command));
  writer.u8(static_cast<std::uint8_t>(kind_of(command)));
  if (const auto* put = std::get_if<PutRequest>(&command)) encode(writer, *put);
  if (const auto* erase = std::get_if<DeleteRangeRequest>(&command)) encode(writer, *erase);
  if (const auto* txn = std::get_if<TxnRequest>(&command)) encode(writer, *txn, 1);
  if (const auto* compaction = std::get_if<CompactionRequest>(&command)) {
    i64(writer, compaction->revision);
    writer.u8(compaction->physical ? 1 : 0);
  }
  if (const auto* raise = std::get_if<RaiseLevel>(&command)) writer.u16(raise->level);
  if (const auto* grant = std::get_if<GrantLease>(&command)) {
    i64(writer, grant->id);
    i64(writer, grant->ttl_seconds);
  }
  if (const auto* mark = std::get_if<MarkLeases>(&command)) encode(writer, mark->ids);
  if (const auto* revoke = std::get_if<RevokeLease>(&command)) {
    i64(writer, revoke->id);
    writer.u64(revoke->mark);
  }
  if (const auto* renew = std::get_if<RenewLeases>(&command)) encode(writer, renew->ids);
  if (const auto* checkpoint = std::get_if<CheckpointLeases>(&command)) encode(writer, *checkpoint);
  if (const auto* change = std::get_if<ChangeAuth>(&command)) encode(writer, *change);
  if (const auto* close = std::get_if<ClosePeers>(&command)) writer.u8(close->is_closed ? 1 : 0);
  if (const auto* change = std::get_if<ChangeQuota>(&command)) {
    writer.u8(change->is_removal ? 1 : 0);
    writer.blob(encode_quota(change->quota));
  }
  if (const auto* standby = std::get_if<StandbyCommand>(&command)) writer.bytes(standby->step);
  return out;
}

Actor take_actor(std::string_view& bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != format_of(Kind::actor) || static_cast<Kind>(reader.u8()) != Kind::actor) return {};
  Actor actor;
  actor.is_member = reader.u8() == 1;
  actor.login_revision = reader.u64();
  actor.user = reader.blob(auth_name_bytes_max);
  if (!reader.ok()) return {};
  bytes.remove_prefix(bytes.size() - reader.remaining_bytes());
  return actor;
}

std::string_view first_key_of(std::string_view bytes) {
  (void)take_actor(bytes);
  ByteReader reader(bytes);
  (void)reader.u8();
  const auto kind = static_cast<Kind>(reader.u8());
  if (kind != Kind::put && (kind != Kind::txn || reader.u16() == 0)) return {};
  // Skip the flags byte. For a compare, also skip its result and target bytes.
  (void)reader.bytes(kind == Kind::put ? 1 : 3);
  return reader.blob(key_bytes_max);
}

base::Result<Command> decode_command(std::string_view bytes, std::string_view& put_value) {
  if (bytes.size() > command_bytes_max) return Errc::limit_exceeded;
  return Decoder(bytes).command(put_value);
}

base::Result<Command> decode_command(std::string_view bytes) {
  std::string_view put_value;
  auto command = decode_command(bytes, put_value);
  if (auto* put = command ? std::get_if<PutRequest>(&*command) : nullptr) put->value = put_value;
  return command;
}

}  // namespace whitewater::kv
