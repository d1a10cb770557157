#include "kv/standby_steps.hpp"

#include "kv/command_codec.hpp"

namespace whitewater::kv {
namespace {

// The highest revision that a standby accepts from the cluster that it replicates. It is far below the int64 limit, so
// that adding forced_revision_bump cannot overflow.
constexpr Revision mirrored_revision_max = 1LL << 62;

struct StepWriter {
  base::ByteWriter out;

  void revision(Revision value) { out.u64(static_cast<std::uint64_t>(value)); }
  void id(RecordId value) {
    revision(value.main);
    out.u32(value.sub);
  }
  void reason(std::string_view text) { out.blob(text.substr(0, StandbyState::reason_bytes_max)); }
  void records(const std::vector<std::string>& list) {
    out.u32(static_cast<std::uint32_t>(list.size()));
    for (const std::string& record : list) out.blob(record);
  }

  void operator()(const MirrorRevision& step) {
    revision(step.revision);
    out.u32(static_cast<std::uint32_t>(step.changes.size()));
    for (const Change& change : step.changes) out.blob(encode_record(record_of(change)));
  }
  void operator()(const MirrorTables& step) {
    out.u8(static_cast<std::uint8_t>(step.cause));
    records(step.set);
    records(step.removed);
  }
  void operator()(const MirrorCompaction& step) { revision(step.revision); }
  void operator()(const BeginLoad& step) {
    write_mark(out, step.source);
    revision(step.revision);
    reason(step.reason);
  }
  void operator()(const LoadRecords& step) {
    id(step.after);
    out.u32(static_cast<std::uint32_t>(step.records.size()));
    for (const LoadedRecord& record : step.records) {
      id(record.id());
      out.blob(encode_record(record_of(record.change)));
    }
  }
  void operator()(const EndLoad& step) {
    id(step.after);
    revision(step.revision);
    revision(step.compacted);
  }
  void operator()(const ChangePhase& step) {
    out.u8(static_cast<std::uint8_t>(step.phase));
    revision(step.revision);
    reason(step.reason);
  }
  void operator()(const AllowForwarding& step) { out.u8(step.is_allowed ? 1 : 0); }
  void operator()(const ChangeFence& step) {
    out.u64(step.id);
    out.u8(step.is_raised ? 1 : 0);
  }
};

// Decodes a StandbyStep. It grows lists one element at a time, so that a corrupt count cannot allocate more memory than
// the input holds.
class StepReader {
 public:
  explicit StepReader(std::string_view bytes) : in_(bytes) {}

  base::Result<StandbyStep> step() {
    StandbyStep step = of_kind(in_.u8());
    if (!is_valid_ || !in_.at_end()) return base::Errc::malformed;
    return step;
  }

 private:
  StandbyStep of_kind(std::uint8_t kind) {
    switch (kind) {
      case 1:
        return mirror_revision();
      case 2:
        return MirrorTables{up_to(MirrorTables::Cause::client), records(), records()};
      case 3:
        return MirrorCompaction{revision()};
      case 4:
        return BeginLoad{read_mark(in_), revision(), reason()};
      case 5:
        return load_records();
      case 6:
        return EndLoad{id(), revision(), revision()};
      case 7:
        return ChangePhase{up_to(StandbyPhase::promoted), revision(), reason()};
      case 8:
        return AllowForwarding{up_to(true)};
      case 9:
        return ChangeFence{in_.u64(), up_to(true)};
      default:
        is_valid_ = false;
        return {};
    }
  }

  [[nodiscard]] bool is_good() const { return is_valid_ && in_.ok(); }
  template <class T>
  T up_to(T last) {
    const std::uint8_t value = in_.u8();
    is_valid_ &= value <= static_cast<std::uint8_t>(last);
    return static_cast<T>(value);
  }
  Revision revision() {
    const auto value = static_cast<Revision>(in_.u64());
    is_valid_ &= value >= -1 && value <= mirrored_revision_max;
    return value;
  }
  RecordId id() { return {revision(), in_.u32()}; }
  std::string reason() { return std::string(in_.blob(StandbyState::reason_bytes_max)); }

  Change change_at(RecordId id) {
    const auto record = decode_record(in_.blob(record_bytes_max));
    is_valid_ &= record && !record->key.empty() && record->create_revision <= id.main &&
                 record->version <= version_max && id.main > 0 && id.sub < record_sub_lease - 1;
    return is_valid_ ? Change{record->tombstone, to_key_value(id, *record)} : Change();
  }

  std::vector<std::string> records() {
    std::vector<std::string> list;
    const StoreMeta any{.applied = Index(1), .configuration = {}, .level = level_max};
    for (std::uint32_t left = in_.u32(); left > 0 && is_good(); --left) {
      const std::string& record = list.emplace_back(in_.blob(auth_record_bytes_max));
      const CheckedRecord checked = check_record(any, {}, {1, record_sub_lease}, record);
      is_valid_ &= checked.problem == nullptr && !checked.standby;
    }
    return list;
  }

  MirrorRevision mirror_revision() {
    MirrorRevision step{revision(), {}};
    for (std::uint32_t left = in_.u32(); left > 0 && is_good(); --left)
      step.changes.push_back(change_at({step.revision, 0}));
    is_valid_ &= !step.changes.empty();
    return step;
  }

  LoadRecords load_records() {
    LoadRecords step{id()};
    const std::uint32_t count = in_.u32();
    is_valid_ &= count <= load_records_max;
    for (RecordId last = step.after; step.records.size() < count && is_good();) {
      const RecordId next = id();
      is_valid_ &= std::exchange(last, next) < next;
      step.records.push_back({next.sub, change_at(next)});
    }
    return step;
  }

  base::ByteReader in_;
  bool is_valid_ = true;
};

}  // namespace

RecordView record_of(const Change& change) {
  const KeyValue& pair = change.kv;
  if (change.is_delete) return {.tombstone = true, .key = pair.key, .value = {}};
  return {false, pair.key, pair.create_revision, pair.version, pair.lease, pair.value};
}

std::string encode_step(const StandbyStep& step) {
  std::string bytes = encode_command(StandbyCommand{});
  StepWriter writer{base::ByteWriter(bytes)};
  writer.out.u8(static_cast<std::uint8_t>(step.index() + 1));
  std::visit(writer, step);
  return bytes;
}

base::Result<StandbyStep> decode_step(std::string_view bytes) { return StepReader(bytes).step(); }

}  // namespace whitewater::kv
