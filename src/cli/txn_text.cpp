#include "cli/txn_text.hpp"

#include "base/number.hpp"
#include "base/text.hpp"
#include "cli/data_flags.hpp"
#include "cli/quoted_text.hpp"
#include "client/messages.hpp"

namespace whitewater::cli {
namespace {

using etcdserverpb::Compare;

struct Compared {
  std::string_view word, short_word;
  Compare::CompareTarget target;
  void (Compare::*set_number)(std::int64_t);  // The setter for a numeric operand. Null if the operand is a byte string.
};
constexpr Compared targets[] = {{"value", "val", Compare::VALUE, nullptr},
                                {"version", "ver", Compare::VERSION, &Compare::set_version},
                                {"create", "c", Compare::CREATE, &Compare::set_create_revision},
                                {"mod", "m", Compare::MOD, &Compare::set_mod_revision},
                                {"lease", "lease", Compare::LEASE, &Compare::set_lease}};

struct Operator {
  std::string_view sign;
  Compare::CompareResult result;
};
constexpr Operator operators[] = {
    {"=", Compare::EQUAL}, {"!=", Compare::NOT_EQUAL}, {">", Compare::GREATER}, {"<", Compare::LESS}};

constexpr std::string_view condition_example = "write a condition like value(\"key\") = \"text\"";

std::string not_understood(std::string_view line, std::string_view why) {
  return quote(line) + " is not understood: " + std::string(why);
}

std::size_t skip_blanks(std::string_view line, std::size_t at) {
  const auto next = line.find_first_not_of(" \t", at);
  return next == std::string_view::npos ? line.size() : next;
}

}  // namespace

std::optional<std::string> TxnText::on_line(std::string_view line) {
  line = base::trimmed(line);
  if (!line.empty()) return part_ == Part::conditions ? on_condition(line) : on_request(line);
  part_ = part_ == Part::conditions ? Part::success : part_ == Part::success ? Part::failure : Part::complete;
  return std::nullopt;
}

std::optional<std::string> TxnText::on_condition(std::string_view line) {
  const auto open = line.find('(');
  const Compared* target = nullptr;
  for (const Compared& known : targets) {
    if (line.substr(0, open) == known.word || line.substr(0, open) == known.short_word) target = &known;
  }
  if (open == std::string_view::npos) return not_understood(line, condition_example);
  if (target == nullptr) return not_understood(line, "compare value, version, create, mod or lease");
  const auto key = unquote(line, open + 1);
  if (!key || key->end >= line.size() || line[key->end] != ')') return not_understood(line, condition_example);

  const std::size_t sign_at = skip_blanks(line, key->end + 1);
  const std::size_t value_at = line.find('"', sign_at);
  const std::string_view sign =
      base::trimmed(line.substr(sign_at, value_at == std::string_view::npos ? value_at : value_at - sign_at));
  const Operator* chosen = nullptr;
  for (const Operator& known : operators) {
    if (sign == known.sign) chosen = &known;
  }
  const auto value = unquote(line, value_at);
  if (!value) return not_understood(line, condition_example);
  if (chosen == nullptr) return not_understood(line, "compare with =, !=, < or >");
  if (value->end != line.size()) return not_understood(line, "write one condition a line");

  Compare condition;
  condition.set_result(chosen->result);
  condition.set_target(target->target);
  condition.set_key(key->text);
  if (target->set_number == nullptr) {
    condition.set_value(value->text);
  } else {
    const auto number = base::parse_number<std::int64_t>(value->text, target->target == Compare::LEASE ? 16 : 10);
    if (!number) return not_understood(line, quote(value->text) + " is not a number");
    (condition.*target->set_number)(*number);
  }
  *txn_.add_compare() = std::move(condition);
  return std::nullopt;
}

std::optional<std::string> TxnText::on_request(std::string_view line) {
  const auto words = split_words(line);
  if (!words) return not_understood(line, "a quoted text has no end or a wrong escape");
  try {
    etcdserverpb::RequestOp request = request_of_words(*words);
    is_write_ = is_write_ || !request.has_request_range();
    *(part_ == Part::success ? txn_.add_success() : txn_.add_failure()) = std::move(request);
    return std::nullopt;
  } catch (const WrongLine& wrong) {
    return not_understood(line, wrong.problem);
  }
}

client::Request TxnText::request() const { return client::request_of({"/etcdserverpb.KV/Txn", is_write_}, txn_); }

}  // namespace whitewater::cli
