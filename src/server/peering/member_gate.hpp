// MemberGate: who may speak to this process as a member. Holds the members' credentials, carries out what
// cluster::ClosureFsm decides, and closes the cluster once every member has shown its credentials. Owned by Peering;
// reactor thread.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/errors.hpp"
#include "base/line_limiter.hpp"
#include "cluster/closure_fsm.hpp"
#include "discovery/candidate.hpp"
#include "kv/store.hpp"
#include "net/peer/peer_gate.hpp"
#include "net/reactor.hpp"
#include "server/watched_tls.hpp"

namespace whitewater::server {

struct Peering;

class MemberGate final : public net::PeerGate {
 public:
  // After the disk is open. FatalError(usage) for files that are not usable, and for a closed cluster without any.
  explicit MemberGate(Peering& peering);

  net::SharedContext tls() const override { return files_ ? files_->context() : nullptr; }
  bool may_dial_plain() const override;
  bool accepts_plain() const override { return !files_ || (may_dial_plain() && fsm_.accepts_plain()); }
  net::Closure closure() const override { return fsm_.closure(); }
  void on_met(const net::PeerInfo& peer) override;
  void on_distrust(const std::string& address, const std::string& cause) override;

  // A certificate must be for the host of a member. These two tell of such hosts beside the configuration.
  void on_peers(const discovery::PeerSet& peers);
  void on_introduction_to(const std::string& address) { introduced_.insert(address); }

  // Once there is a replica: follows its store, and closes the cluster as its leader. Until cancelled.
  net::Awaitable<void> run();
  // Refused while a member lacks TLS.
  net::Awaitable<std::optional<api::Status>> close();
  // Returns when every member is ready for a rollback.
  net::Awaitable<std::optional<api::Status>> open();

  // Null without credentials.
  [[nodiscard]] WatchedTls* files() { return files_.get(); }
  // status::MemberRow::peer_tls.
  [[nodiscard]] status::PeerTls state() const;
  [[nodiscard]] status::DoctorInput::Security facts() const;
  // Whether a client's certificate could pass as a member's by its host names.
  [[nodiscard]] bool shares_authority_with(const WatchedTls* of_clients) const;

 private:
  [[nodiscard]] bool judges_by_hosts() const;
  net::Awaitable<void> learn_members();
  void follow(const kv::Store& store);
  void carry_out(bool was_closed);
  net::Awaitable<std::optional<api::Status>> propose(bool is_closed);
  [[nodiscard]] std::string members_without_tls() const;
  [[nodiscard]] std::vector<std::string> known_hosts() const;

  Peering& peering_;
  cluster::ClosureFsm fsm_;
  std::unique_ptr<WatchedTls> files_;
  std::vector<std::string> discovered_;  // hosts
  std::set<std::string> introduced_;     // addresses; they count until there is a replica
  std::set<std::string> learned_;        // addresses; they count until the configuration has the leader
  base::Instant learn_at_;
  base::LineLimiter lines_;
  std::string distrust_;
  base::Instant distrusted_at_;
};

}  // namespace whitewater::server
