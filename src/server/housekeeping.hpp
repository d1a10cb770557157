// What a member looks at again and again while it runs. Each loop ends only by cancellation.
#pragma once

#include "net/reactor.hpp"
#include "options/options.hpp"

namespace whitewater::server {

struct Parts;

// Takes over the options that may change while the process runs.
void take_live_options(Parts& parts, const options::Options& changed);
// Keeps current what other members and operators are told of this member.
net::Awaitable<void> watch_member(Parts* parts);
// Writes down how far the members have acknowledged, and that this run takes part.
net::Awaitable<void> keep_notes(Parts* parts);
// Writes the same notes once more, after keep_notes() has ended.
void store_last_notes(Parts& parts);
// Keeps the series that the cluster page plots.
net::Awaitable<void> watch_activity(Parts* parts);

}  // namespace whitewater::server
