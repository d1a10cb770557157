// How a client of etcd waits for a lock or an office: it writes NAME/LEASE, with the lease's id in hexadecimal, and waits
// until no older key of NAME is left. Every client that does so waits in the same queue. Pure: lock_commands.cpp sends and
// watches.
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
    ask,             // send `request`; it may be repeated
    wait_for_rival,  // until `rival` is deleted, in a revision after `revision`
    held,            // it is ours since `revision`; `answer` shows the key
    lost,            // our key is gone: the lease has ended
  };
  struct Step {
    Next next = Next::ask;
    client::Request request{};
    std::string rival{};
    std::int64_t revision = 0;
    etcdserverpb::RangeResponse answer{};
  };

  [[nodiscard]] Step begin() const;
  // The body of the answer to `ask`. Nothing if it is not that of etcd's API.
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
  std::int64_t own_revision_ = 0;  // our key was created in it
  bool has_waited_ = false;
};

}  // namespace whitewater::cli
