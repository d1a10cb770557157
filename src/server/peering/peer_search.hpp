// PeerSearch: where this process looks for other members: the source that its options choose, the loop that asks it,
// and what is known of both for `doctor` and the metrics. Lives as long as the process; reactor thread.
#pragma once

#include <memory>
#include <optional>

#include "discovery/kubernetes/source.hpp"
#include "discovery/peer_refresher.hpp"
#include "options/options.hpp"
#include "status/doctor.hpp"

namespace whitewater::server {

class PeerSearch {
 public:
  // `options` outlive it. `is_fresh`: this member has never belonged to a cluster.
  PeerSearch(net::Executor executor, const options::Options& options, bool is_fresh, base::Rng& rng,
             base::LogSink& sink);

  [[nodiscard]] discovery::PeerSource& source() { return *source_; }
  [[nodiscard]] const discovery::PeerSource& source() const { return *source_; }
  [[nodiscard]] discovery::PeerRefresher& refresher() { return *refresher_; }
  // Null where another method is chosen.
  [[nodiscard]] discovery::KubernetesSource* kubernetes() const { return kubernetes_; }
  // What the own StatefulSet wants, where it may be read.
  net::Awaitable<std::optional<discovery::Replicas>> ask_replicas(base::Duration limit);

  // How old the newest answer is.
  [[nodiscard]] base::Duration age() const;
  [[nodiscard]] status::DoctorInput::Discovery facts(bool is_member) const;
  // The name that discovery has for this address: a list may name members that advertise mere IP addresses.
  [[nodiscard]] std::string name_at(const std::string& address) const;

 private:
  const options::Options& options_;
  std::unique_ptr<discovery::PeerSource> source_;
  discovery::KubernetesSource* kubernetes_ = nullptr;  // inside source_
  std::unique_ptr<discovery::PeerRefresher> refresher_;
  base::Instant started_;
  std::size_t found_ = 0;        // members that the newest answer names
  base::Instant found_changed_;  // the last change of found_
};

}  // namespace whitewater::server
