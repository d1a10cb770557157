// The state machine that acquires a lock or wins an election in the same way as etcd's clients. It writes the key
// NAME/LEASE, where LEASE is the lease id in hexadecimal, and waits until no older key under NAME is left. All clients
// that follow this protocol wait in the same queue. The class does no I/O; lock_commands.cpp sends the requests and
// runs the watches.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "api/proto/rpc.pb.h"
#include "client/request.hpp"

namespace whitewater::cli {

class CampaignFsm {
 public:
  CampaignFsm(const std::string& name, std::int64_t lease, std::string value);

  enum class Next : std::uint8_t {
    ask,  // The caller must send `request`, which is safe to retry.
    // Another client is ahead in the queue for the lock, and Step::rival is its key. The caller must wait until that
    // key is deleted in a revision after Step::revision.
    wait_for_rival,
    // This client has held the lock since Step::revision. Step::answer contains the key that this client created for
    // the lock.
    held,
    lost,  // This client's key no longer exists, because its lease has ended.
  };
  struct Step {
    Next next = Next::ask;
    client::Request request{};
    std::string rival{};
    std::int64_t revision = 0;
    etcdserverpb::RangeResponse answer{};
  };

  [[nodiscard]] Step begin() const;
  // Handles the response body for the request of a `Next::ask` step, and returns the next step. Returns nullopt if the
  // body is not a response of etcd's API.
  [[nodiscard]] std::optional<Step> on_answer(std::string_view body);
  [[nodiscard]] Step on_rival_gone();

  [[nodiscard]] const std::string& key() const { return key_; }

 private:
  enum class Phase : std::uint8_t { entering, looking, checking };
  [[nodiscard]] Step on_entered(const etcdserverpb::TxnResponse& txn);
  [[nodiscard]] Step on_range(etcdserverpb::RangeResponse range);
  [[nodiscard]] Step look();

  std::string prefix_;
  std::string key_;
  std::int64_t lease_;
  std::string value_;
  Phase phase_ = Phase::entering;
  std::int64_t own_revision_ = 0;  // The revision in which this client's key was created.
  bool has_waited_ = false;
};

}  // namespace whitewater::cli
