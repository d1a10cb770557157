// From options to discovery: which source is asked, with which settings, and under which address this member is known.
// Called by the server and by `whitewater discover` once at start. Does not ask anything itself.
#pragma once

#include <memory>
#include <string>

#include "base/ids.hpp"
#include "base/log_line.hpp"
#include "base/rng.hpp"
#include "discovery/dns/guesses.hpp"
#include "discovery/kubernetes/client.hpp"
#include "discovery/kubernetes/source.hpp"
#include "discovery/peer_source.hpp"
#include "discovery/refresh_fsm.hpp"
#include "options/options.hpp"

namespace whitewater::options {

struct MadeSource {
  std::unique_ptr<discovery::PeerSource> source;
  discovery::KubernetesSource* kubernetes = nullptr;  // inside `source`, where that is the method
};
// The source of effective_discovery(options), completed by guessed names where the own name allows guesses. `log` must
// outlive it. Throws FatalError(usage) when an option cannot be used although it passed its check.
[[nodiscard]] MadeSource make_source(net::Executor executor, const Options& options, base::Rng rng, base::LogSink& log);

// Takes the number of founders and the token from the peers file, unless an option states them. A restarted member
// keeps the promise that it gave with those values; a file that appears later is read by the source.
void adopt_peers_file(Options& options, base::LogSink& log);

[[nodiscard]] discovery::ResolverOptions resolver_options(const Options& options);
// Throws FatalError(usage) outside of a cluster.
[[nodiscard]] discovery::KubernetesClientOptions kubernetes_api_of(const Options& options);

// When discovery asks. A new pod waits a moment before its first question: its own DNS record appears a second or more
// after its start, and a cache keeps a denial for half a minute, for every pod behind it.
[[nodiscard]] discovery::RefreshOptions refresh_options(const Options& options, bool is_fresh);

// "host:port" under which the others reach this member. The first of: --advertise, the list's own entry, the name that
// Kubernetes gave this pod if it belongs to POD_IP, the ordinal's name in the service's domain (dns), POD_IP, the
// listen address. With dns-name: --advertise, POD_IP, a specific listen address, the address of an interface.
[[nodiscard]] std::string advertised_address(const Options& options);
// The method is dns-name, and no option says which address of this machine is the member's.
[[nodiscard]] bool guesses_own_address(const Options& options);
// "ww-" and the first digits of the id, for a member whose host name does not last. It never has an ordinal.
[[nodiscard]] std::string name_of_node(base::NodeId node);

// Where the chosen method looks: the question, the file, the selector. One line for people.
[[nodiscard]] std::string describe_place(const Options& options);

// The first lines of a member's log about its search: method, why this one, where.
void log_search(const Options& options, base::LogSink& log);

// The own name's parts from which peers' names are guessed; empty outside a StatefulSet with a service.
[[nodiscard]] std::optional<discovery::GuessBasis> guess_basis(const Options& options);

}  // namespace whitewater::options
