#include "repair/messages.hpp"

#include <algorithm>
#include <type_traits>

#include "base/codec.hpp"
#include "core/messages.hpp"

namespace whitewater::repair {
namespace {

constexpr std::size_t meta_bytes_max = kv::configuration_bytes_max + 64;
constexpr std::size_t records_bytes_max = piece_bytes_max + kv::record_bytes_max + 64;

// Encodes the fields of a message. Each message lists its fields once, in an overload of fields() that both Writer and
// Reader use.
class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}

  template <class Number>
  void number(const Number& value) {
    out_.u64(static_cast<std::uint64_t>(value));
  }
  template <class Small>
  void small(const Small& value, Small /*least*/, Small /*most*/) {
    out_.u8(static_cast<std::uint8_t>(value));
  }
  void text(const std::string& value, std::size_t bytes_max) {
    out_.blob(std::string_view(value).substr(0, bytes_max));
  }
  void payload(const base::SharedBytes& value) { out_.blob(value.view()); }
  void configuration(const core::Configuration& value) {
    out_.blob(value.voters.empty() ? std::string() : core::encode(value));
  }
  void meta(const kv::StoreMeta& value) { out_.blob(kv::encode_meta(value)); }
  template <class Item>
  void count(const std::vector<Item>& items, std::size_t /*count_max*/) {
    out_.u32(static_cast<std::uint32_t>(items.size()));
  }
  template <class Value>
  void presence(const std::optional<Value>& value) {
    out_.u8(value ? 1 : 0);
  }
  template <class... Kinds>
  void kind(const std::variant<Kinds...>& value) {
    out_.u8(static_cast<std::uint8_t>(value.index() + 1));
  }

 private:
  base::ByteWriter out_;
};

class Reader {
 public:
  explicit Reader(std::string_view bytes) : in_(bytes) {}
  [[nodiscard]] bool is_whole() const { return is_valid_ && in_.at_end(); }

  template <class Number>
  void number(Number& value) {
    const std::uint64_t read = in_.u64();
    value = static_cast<Number>(read);
    is_valid_ &= static_cast<std::uint64_t>(value) == read;
  }
  template <class Small>
  void small(Small& value, Small least, Small most) {
    const std::uint8_t read = in_.u8();
    is_valid_ &= read >= static_cast<std::uint8_t>(least) && read <= static_cast<std::uint8_t>(most);
    value = is_valid_ ? static_cast<Small>(read) : least;
  }
  void text(std::string& value, std::size_t bytes_max) { value = in_.blob(bytes_max); }
  void payload(base::SharedBytes& value) {
    value = base::SharedBytes(std::string(in_.blob(core::entry_payload_bytes_max)));
  }
  void configuration(core::Configuration& value) {
    const std::string_view bytes = in_.blob(kv::configuration_bytes_max);
    if (!bytes.empty()) take(core::decode_configuration(bytes), value);
  }
  void meta(kv::StoreMeta& value) { take(kv::decode_meta(in_.blob(meta_bytes_max)), value); }
  template <class Item>
  void count(std::vector<Item>& items, std::size_t count_max) {
    const std::size_t read = in_.u32();
    is_valid_ &= read <= count_max;
    items.resize(is_valid_ ? read : 0);
  }
  template <class Value>
  void presence(std::optional<Value>& value) {
    bool is_there = false;
    small(is_there, false, true);
    if (is_there) value.emplace();
  }
  template <class... Kinds>
  void kind(std::variant<Kinds...>& value) {
    std::uint8_t wanted = 0;
    small<std::uint8_t>(wanted, 1, sizeof...(Kinds));
    std::uint8_t position = 0;
    ((++position == wanted ? (void)value.template emplace<Kinds>() : void()), ...);
  }

 private:
  template <class Value>
  void take(base::Result<Value> decoded, Value& value) {
    is_valid_ &= decoded.has_value();
    if (decoded) value = std::move(*decoded);
  }

  base::ByteReader in_;
  bool is_valid_ = true;
};

// Matches `Wanted` with or without const, because a Writer gets const messages and a Reader gets mutable ones.
template <class Given, class Wanted>
concept Is = std::is_same_v<std::remove_const_t<Given>, Wanted>;

void flag(auto& io, auto& value) { io.small(value, false, true); }

void fields(auto& io, Is<EntryId> auto& id) {
  io.number(id.index.value);
  io.number(id.term.value);
}

void fields(auto& io, Is<kv::RecordId> auto& id) {
  io.number(id.main);
  io.number(id.sub);
}

void fields(auto& io, Is<PassReport> auto& pass) {
  io.number(pass.number);
  flag(io, pass.is_running);
  io.number(pass.done_bytes);
  io.number(pass.total_bytes);
  io.number(pass.age_seconds);
  flag(io, pass.has_ever_ended);
  io.number(pass.read_bytes_total);
}

void fields(auto& io, Is<Report> auto& report) {
  io.small(report.condition, Condition::whole, Condition::left_alone);
  io.text(report.damage, report_text_bytes_max);
  io.text(report.remedy, report_text_bytes_max);
  if constexpr (std::is_same_v<decltype(io), Reader&>) report.remedy_kind = decode_remedy_kind(report.remedy);
  io.number(report.copied_bytes);
  io.number(report.store_bytes);
  io.number(report.repairs_in_a_day);
  for (auto& count : report.found_total) io.number(count);
  io.number(report.repairs_total);
  fields(io, report.scrub);
  fields(io, report.comparison);
  flag(io, report.is_last_comparison_partial);
}

void fields(auto& io, Is<Survey> auto& survey) {
  flag(io, survey.knows_vote);
  flag(io, survey.is_ready);
  flag(io, survey.is_leader);
  fields(io, survey.last);
  fields(io, survey.committed);
  io.count(survey.spans, survey_spans_max);
  for (auto& span : survey.spans) {
    io.number(span.first.value);
    io.number(span.last.value);
    io.number(span.term.value);
    io.number(span.prev_term.value);
  }
  io.configuration(survey.configuration);
  io.small(survey.store, StoreState::none, StoreState::differs);
  fields(io, survey.stored);
  io.number(survey.store_bytes);
  io.number(survey.applied.value);
  io.number(survey.digests_from.value);
  io.number(survey.revision);
  io.number(survey.compacted);
  io.small(survey.proof, Proof::none, Proof::whole);
  flag(io, survey.has_difference);
  fields(io, survey.report);
}

void fields(auto& io, Is<SurveyQuestion> auto& question) {
  flag(io, question.wants_spans);
  flag(io, question.wants_proof);
  flag(io, question.begins_check);
}

void fields(auto& io, Is<EntriesQuestion> auto& question) {
  io.number(question.first.value);
  io.number(question.last.value);
  io.number(question.term.value);
}

void fields(auto& io, Is<Entries> auto& answer) {
  io.count(answer.entries, core::message_entries_max);
  for (auto& entry : answer.entries) {
    io.number(entry.index.value);
    io.number(entry.term.value);
    io.small(entry.type, core::EntryType::noop, core::entry_type_max);
    io.number(entry.request.node.value);
    io.number(entry.request.sequence);
    io.payload(entry.payload);
  }
}

void fields(auto& /*io*/, Is<ViewQuestion> auto& /*question*/) {}

void fields(auto& io, Is<View> auto& view) {
  io.number(view.id);
  io.meta(view.meta);
  io.number(view.term.value);
  io.number(view.erased_upto);
  flag(io, view.has_index);
}

void fields(auto& io, Is<RecordsQuestion> auto& question) {
  io.number(question.view);
  fields(io, question.after);
  fields(io, question.upto);
  io.number(question.compacted);
}

void fields(auto& io, Is<kv::RecordPiece> auto& piece) {
  io.text(piece.records, records_bytes_max);
  fields(io, piece.upto);
  fields(io, piece.hole_upto);
}

void fields(auto& io, Is<RangeSubject> auto& range) {
  fields(io, range.after);
  fields(io, range.upto);
  io.number(range.compacted);
}

void fields(auto& io, Is<AppliedSubject> auto& applied) {
  io.number(applied.after.value);
  io.number(applied.upto.value);
}

void fields(auto& io, Is<HashQuestion> auto& question) {
  io.kind(question.subject);
  std::visit([&](auto& subject) { fields(io, subject); }, question.subject);
  io.presence(question.hash);
  if (question.hash) io.number(*question.hash);
  io.number(question.bytes_max);
}

void fields(auto& io, Is<Hash> auto& answer) {
  io.number(answer.hash);
  fields(io, answer.upto);
  io.number(answer.read_bytes);
}

void fields(auto& io, Is<Refusal> auto& refusal) { io.small(refusal, Refusal::not_now, Refusal::gone); }

template <class Message>
std::string encode_any(const Message& message) {
  std::string bytes;
  Writer writer(bytes);
  writer.kind(message);
  std::visit([&](const auto& one) { fields(writer, one); }, message);
  return bytes;
}

template <class Message>
base::Result<Message> decode_any(std::string_view bytes) {
  Message message;
  Reader reader(bytes);
  reader.kind(message);
  std::visit([&](auto& one) { fields(reader, one); }, message);
  if (!reader.is_whole()) return base::Errc::malformed;
  return message;
}

bool is_well_formed(const log::EntrySpan& span) {
  return !span.first.is_zero() && span.first <= span.last && !span.term.is_zero() && span.prev_term <= span.term;
}

}  // namespace

std::string encode(const Question& question) { return encode_any(question); }

std::string encode(const Answer& answer) { return encode_any(answer); }

base::Result<Question> decode_question(std::string_view bytes) { return decode_any<Question>(bytes); }

base::Result<Answer> decode_answer(std::string_view bytes) {
  auto answer = decode_any<Answer>(bytes);
  const Survey* survey = answer ? std::get_if<Survey>(&*answer) : nullptr;
  if (survey != nullptr && !std::ranges::all_of(survey->spans, is_well_formed)) return base::Errc::malformed;
  return answer;
}

}  // namespace whitewater::repair
