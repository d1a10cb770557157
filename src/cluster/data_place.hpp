// Whether a member's data still runs where it ran before. A copy of a volume in another namespace has the identity of a
// member that may be alive, and must not reach the old cluster. DNS can tell without that: if the old names do not
// exist any more, the data was moved. In every other case a person has to say what it is.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/log_line.hpp"
#include "discovery/dns/query.hpp"
#include "options/options.hpp"
#include "runtime/member_notes.hpp"

namespace whitewater::cluster {

// `advertised`: host:port at which others reach this member.
[[nodiscard]] runtime::Place place_of(const options::Options& options, const std::string& advertised);
// The member's own name there and its service's. None of them exists any more if the data was moved.
[[nodiscard]] std::vector<std::string> names_at(const runtime::Place& place);
// In another namespace than `before`; false where one of the two is not known.
[[nodiscard]] bool is_elsewhere(const runtime::Place& before, const runtime::Place& now);
// For log, probes and `doctor`. `found`: what DNS said of the old names.
[[nodiscard]] std::string describe_foreign_data(const std::string& member, const runtime::Place& before,
                                                const runtime::Place& now, const std::string& found);

// What DNS says of names: that none exists (empty), or why that is not certain.
net::Awaitable<std::string> find_any_name(net::Executor executor, discovery::ResolverOptions resolver,
                                          std::vector<std::string> names);

}  // namespace whitewater::cluster
