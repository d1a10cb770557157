#include "undo/point.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "backup/catalog.hpp"
#include "backup/etcd_records.hpp"
#include "base/number.hpp"
#include "base/text.hpp"
#include "options/value.hpp"

namespace whitewater::undo {
namespace {

using std::chrono::days;
using std::chrono::milliseconds;

constexpr std::size_t date_bytes = 10;
constexpr const char* no_point =
    "is no point: write a revision, a time such as 14:05 or 2026-03-01T14:05Z, or 10m for ten minutes ago";

std::optional<milliseconds> age_in(std::string text) {
  std::erase(text, ' ');
  if (text.ends_with("ago")) text.resize(text.size() - 3);
  for (const std::string_view unit :
       {"seconds", "second", "secs", "sec", "minutes", "minute", "mins", "min", "hours", "hour", "days", "day"}) {
    if (const auto at = text.find(unit); at != std::string::npos) text.erase(at + 1, unit.size() - 1);
  }
  days whole_days{0};
  if (const auto at = text.find('d'); at != std::string::npos) {
    const auto count = base::parse_number<std::uint16_t>(std::string_view(text).substr(0, at));
    if (!count) return std::nullopt;
    whole_days = days(*count);
    text = "0s" + text.substr(at + 1);
  }
  const auto rest = options::parse_duration(text);
  return rest ? std::optional(whole_days + std::chrono::floor<milliseconds>(*rest)) : std::nullopt;
}

std::string folded_point(std::string_view text) {
  std::string word = options::folded(text);
  return word.ends_with("utc") ? word.replace(word.size() - 3, 3, "z") : word;
}

// Returns the UTC offset at the end of `text`, as in 14:05+01:00. If there is none, returns the local time zone's
// offset at `time`.
std::chrono::seconds offset_in(const std::string& text, Time time, const LocalClock& clock) {
  const std::size_t zone = text.find_first_of("z+-", text.find(':'));
  const auto epoch =
      zone == std::string::npos ? std::nullopt : backup::parse_time("2000-01-02 00:00" + text.substr(zone));
  if (!epoch) return clock.offset_at(time);
  return std::chrono::floor<std::chrono::seconds>(backup::parse_time("2000-01-02 00:00z").value() - *epoch);
}

// Returns the instants that a date and time can mean, or nullopt if `text` cannot be parsed. At a daylight saving
// change, a local time can mean two instants or none.
std::optional<std::set<Time>> moments_of(const std::string& text, const LocalClock& clock) {
  if (const auto with_zone = backup::parse_time(text)) return std::set{*with_zone};
  const auto shown = backup::parse_time(text + "z");
  if (!shown) return std::nullopt;
  std::set<Time> moments;
  for (const Time near : {*shown - days(1), *shown + days(1)}) {
    const std::chrono::seconds offset = clock.offset_at(near);
    if (clock.offset_at(*shown - offset) == offset) moments.insert(*shown - offset);
  }
  return moments;
}

// Like moments_of(), but also accepts "today", "yesterday", or only a date or a time. A time without a date means
// today, even if that is in the future, because the user may have another time zone in mind.
std::optional<std::set<Time>> moments_in(std::string text, const LocalClock& clock) {
  const days back(text.starts_with("yesterday ") ? 1 : 0);
  if (back != days(0) || text.starts_with("today ")) text.erase(0, text.find(' ') + 1);
  if (text.find(':') == 1) text.insert(0, "0");
  if (text.find(':') != 2) return moments_of(text.size() == date_bytes ? text + " 00:00" : text, clock);
  const Time day = clock.now + offset_in(text, clock.now, clock) - back;
  return moments_of(backup::format_time(day).substr(0, date_bytes) + " " + text, clock);
}

}  // namespace

// Commas are accepted only between groups of three digits, so "1,5" is not a revision.
std::optional<kv::Revision> parse_revision(std::string text) {
  const bool is_grouped = text.find(',') != std::string::npos;
  for (std::size_t i = 0; is_grouped && i < text.size(); ++i) {
    if ((text[i] == ',') != ((text.size() - i) % 4 == 0)) return std::nullopt;
  }
  if (text.starts_with(',')) return std::nullopt;
  std::erase(text, ',');
  return base::is_digits(text) ? base::parse_number<kv::Revision>(text) : std::nullopt;
}

std::variant<Point, std::string> parse_point(std::string_view text, const LocalClock& clock) {
  const std::string word = folded_point(text);
  if (word == "end") return Point(EndOfBackup{});
  if (const auto revision = parse_revision(word)) {
    if (*revision < 1 || *revision > backup::revision_max) return "is no revision: they count from 1";
    return Point(*revision);
  }
  if (const auto age = age_in(word)) return Point(clock.now - *age);
  const auto moments = moments_in(word, clock);
  if (!moments) return no_point;
  if (moments->size() != 1) return "falls into a change of the clocks: add the zone, as in 02:30+01:00";
  if (*moments->begin() <= clock.now) return Point(*moments->begin());
  return "is in the future: it is now " + time_as_typed(clock.now, text, clock) +
         ". Add your zone, as in 14:05+01:00, or the day, as in 'yesterday 14:05'";
}

std::string time_as_typed(Time time, std::string_view typed, const LocalClock& clock) {
  const std::chrono::seconds offset = offset_in(folded_point(typed), time, clock);
  const std::string shown = backup::format_time(time + offset);
  const std::int64_t minutes = std::abs(offset.count()) / 60;
  return fmt::format("{} {}{}{:02}:{:02}", shown.substr(0, date_bytes), shown.substr(date_bytes + 1, 8),
                     offset.count() < 0 ? '-' : '+', minutes / 60, minutes % 60);
}

}  // namespace whitewater::undo
