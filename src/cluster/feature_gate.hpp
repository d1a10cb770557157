// FeatureGate: lets a cluster begin to use a feature of base/features.hpp once no member lacks it (docs/decisions/0012).
// Owned by the server once this process belongs to a cluster; the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "base/features.hpp"
#include "cluster/attribute_exchange.hpp"
#include "cluster/lease_message.hpp"
#include "options/options.hpp"

namespace whitewater::cluster {

class LeaseQuestions;

class FeatureGate {
 public:
  // All outlive it.
  FeatureGate(const options::Options& options, runtime::ReplicaLoop& replica, const runtime::Peers& peers,
              AttributeExchange& attributes, LeaseQuestions& leader)
      : options_(options), replica_(replica), peers_(peers), attributes_(attributes), leader_(leader) {}

  // See service::Host.
  net::Awaitable<std::optional<api::Status>> require(base::Feature feature, std::size_t request_bytes = 0);
  // Raises the level unless a member lacks the feature. The answer has the form in which the leader sends it.
  net::Awaitable<LeaseAnswer> enable(base::Feature feature, std::size_t request_bytes = 0);
  // Their names; empty: none. A member that this process has not met yet counts as lacking it.
  [[nodiscard]] std::string members_lacking(base::Feature feature, std::size_t request_bytes = 0) const;

 private:
  [[nodiscard]] bool is_in_use(base::Feature feature) const {
    return replica_.store().level() >= row_of(feature).level;
  }
  [[nodiscard]] bool has_feature(base::NodeId member, base::Feature feature, std::size_t request_bytes) const;

  const options::Options& options_;
  runtime::ReplicaLoop& replica_;
  const runtime::Peers& peers_;
  AttributeExchange& attributes_;
  LeaseQuestions& leader_;
};

}  // namespace whitewater::cluster
