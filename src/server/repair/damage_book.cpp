#include "server/repair/damage_book.hpp"

#include <utility>

namespace whitewater::server {
namespace {

constexpr std::array<const char*, repair::part_count> part_names{"store", "log", "small_file", "difference"};
// A repair is reported as stuck only after it has been stuck for this long, because members that start together need a
// moment to find each other.
constexpr base::Duration stuck_after = base::seconds(2);

}  // namespace

DamageBook::DamageBook(Context& context, Disk& disk) : context_(context), disk_(disk) {
  report().damage = disk.repairs->last_damage();
  for (const Finding& finding : std::exchange(disk.findings, {})) {
    on_found(finding.part, finding.sentence);
    if (finding.is_mended) on_mended(finding.part, finding.sentence);
  }
}

repair::Report& DamageBook::report() {
  context_.condition.damage.repairs_in_a_day = policy().repairs_in_a_day;
  return context_.condition.damage;
}

repair::Policy DamageBook::policy() const {
  return {context_.options.auto_repair, disk_.repairs->repairs_in_a_day(unix_ms_now() / 1000),
          static_cast<std::uint32_t>(context_.options.repairs_per_day_max)};
}

void DamageBook::on_found(repair::Part part, const std::string& sentence) {
  const auto position = static_cast<std::size_t>(part);
  ++report().found_total.at(position);
  report().damage = sentence;
  context_.sink.error("repair", "damage: " + sentence, {{"part", part_names.at(position)}});
}

// Records and logs a completed repair. Repairs of small metadata files do not count towards the daily limit that marks
// a disk as worn, because such files are more often deleted by a person than damaged by the disk.
void DamageBook::on_mended(repair::Part part, const std::string& sentence) {
  if (part != repair::Part::small_file) disk_.repairs->note_repair(unix_ms_now() / 1000, sentence);
  ++report().repairs_total;
  context_.sink.warn("repair", "whole again, and nothing is lost. Check this member's disk",
                     {{"was", sentence}, {"repairs_in_a_day", report().repairs_in_a_day}});
}

void DamageBook::on_standing(repair::Standing standing) {
  if (standing.condition != repair::Condition::stuck) {
    stuck_since_.reset();
  } else if (!stuck_since_) {
    stuck_since_ = net::now();
  }
  if (stuck_since_ && net::now() - *stuck_since_ < stuck_after) standing.condition = repair::Condition::mending;
  report().condition = standing.condition;
  report().remedy = standing.remedy;
  report().remedy_kind = standing.remedy_kind;
  const repair::Standing before = std::exchange(told_, standing);
  if (before == standing) return;
  if (standing.condition == repair::Condition::mending) {
    context_.sink.info("repair", standing.remedy);
  } else if (standing.condition != repair::Condition::whole) {
    context_.sink.error("repair", "not mended: " + standing.remedy + ". `whitewater doctor` names the next step",
                        {{"cause", report().damage}});
  } else if (before.condition == repair::Condition::disputed) {
    context_.sink.info("repair", "the members do not disagree any more");
  }
}

}  // namespace whitewater::server
