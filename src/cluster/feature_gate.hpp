// FeatureGate lets a cluster start using a feature from base/features.hpp once all members support it
// (docs/decisions/0012). The server owns it once this process belongs to a cluster, and it runs on the replica's
// thread.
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
  // All arguments must outlive this object.
  FeatureGate(const options::Options& options, runtime::ReplicaLoop& replica, const runtime::Peers& peers,
              AttributeExchange& attributes, LeaseQuestions& leader)
      : options_(options), replica_(replica), peers_(peers), attributes_(attributes), leader_(leader) {}

  // Enables `feature` if necessary, on behalf of service::Host. Returns nullopt if the feature can be used, and
  // otherwise the error for the client.
  net::Awaitable<std::optional<api::Status>> require(base::Feature feature, std::size_t request_bytes = 0);
  // Raises the cluster's feature level to that of `feature`, unless some member does not support it. The result is a
  // LeaseAnswer, so that the leader can send it as its reply to a follower.
  net::Awaitable<LeaseAnswer> enable(base::Feature feature, std::size_t request_bytes = 0);
  // Returns the comma-separated names of the members that do not support `feature`, or an empty string if all do. A
  // member that has not had a handshake with this process yet counts as not supporting it.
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
