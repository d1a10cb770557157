// MajorityTrial: what a majority owes its clients while the rest of the cluster stays sick (docs/guarantees.md). It begins
// with whatever the faults of the run have left. Owned by the cluster; throws Failure.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sim/nemesis.hpp"

namespace whitewater::sim {

class MajorityTrial {
 public:
  using Describe = std::function<std::string()>;

  // `limit`: for each thing that is awaited.
  MajorityTrial(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, Nemesis& nemesis,
                base::Duration limit, Describe describe_members);

  // A majority with whole logs writes and reads, while each other member is down, cut off or stuck in some way.
  void serve_beside_minority();
  // Every member with a whole store is asked to leave. The last one has to be refused.
  void keep_last_whole_store();
  // In a healthy cluster the volumes of a majority fill up. Reads go on, also under a new leader.
  void read_on_full_volumes();
  // In a healthy cluster one member's links begin to drop large messages, and it leads or becomes the leader. The other members go on without it.
  void serve_beside_narrow_leader();

 private:
  enum class Request : std::uint8_t { write, read };

  [[nodiscard]] bool draw_majority();
  [[nodiscard]] bool must_serve() const;
  [[nodiscard]] bool has_whole_log(std::size_t member) const;
  void afflict(std::size_t member);
  void crash_again_and_again(std::size_t member);
  void pass(base::Duration duration);
  // Asks the majority until one of them has answered, or a full log rightly stops the request. False: it need not answer any more.
  bool demand(Request request, const char* beside);
  void fill_logs(std::size_t writer);

  SimWorld& world_;
  std::vector<std::unique_ptr<SimMember>>& members_;
  Nemesis& nemesis_;
  base::Duration limit_;
  Describe describe_members_;
  base::Duration election_timeout_;
  base::Rng rng_;
  std::vector<std::size_t> majority_;
  std::string fates_;  // of the others, for a failure
  bool is_minority_sick_ = false;
};

}  // namespace whitewater::sim
