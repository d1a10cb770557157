// DiversionFsm: which calls a sick member refuses, and which connections it ends (docs/decisions/0026). One exists for as long
// as a sickness lasts. Pure.
//
// A client does not say whether it has other endpoints. But etcd's Go client repeats a call that was refused in certain words,
// at its next endpoint. So a call that keeps coming back has no other place to go, and its connection is served as ever. A
// connection whose refused calls stay away is ended, and the next one of that client is kept waiting.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "base/time.hpp"
#include "net/origin.hpp"

namespace whitewater::service {

class DiversionFsm {
 public:
  using Origin = std::shared_ptr<const net::Origin>;

  struct Call {
    bool is_repeated = false;               // by its client, after a refusal
    std::uint64_t fingerprint = 0;          // of its method and its request
    std::optional<base::Duration> timeout;  // what is left of it, by the client's clock
  };

  explicit DiversionFsm(base::Instant now) : began_(now) {}

  // For each call that needs the cluster, before anything of it has begun.
  [[nodiscard]] bool refuses(base::Instant now, const Origin& origin, const Call& call);
  // For a new stream of watches whose client opens it again.
  [[nodiscard]] bool refuses_watch(base::Instant now, const Origin& origin);
  // Before each look, for each stream that would be better off at another member.
  void on_stream(base::Instant now, const Origin& origin);
  // Ten times a second: the connections that are to end now.
  [[nodiscard]] std::vector<net::Dismissal> look(base::Instant now);

 private:
  struct Refused {
    Call call;  // its last attempt
    base::Instant at;
    base::Duration patience;  // it is taken when it has come back for so much longer
  };
  struct Connection {
    base::Instant since;  // its first call in this sickness
    bool stays = false;
    bool has_stream = false;
    std::vector<Refused> refused{};
    unsigned departures = 0;  // refused calls, well apart in time
    base::Instant departed_at{};
    unsigned looks = 0;  // since the last departure that is needed
    unsigned refused_watches = 0;
    base::Instant watch_refused_at{};
  };

  Connection& find(base::Instant now, const Origin& origin);
  [[nodiscard]] static Refused* find_earlier(Connection& connection, const Call& call);
  static void count_departure(base::Instant now, Connection& connection, const Call& call);

  base::Instant began_;
  std::map<std::weak_ptr<const net::Origin>, Connection, std::owner_less<>> connections_;
};

}  // namespace whitewater::service
