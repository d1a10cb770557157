// Guard: who a caller is, and whether it may do what it asks. Every method of a service asks it. Writes the log lines of
// refusals and the audit lines. Owned by Services; reactor thread. The rules themselves are kv::Rights.
//
// It also says whether this member may serve a call at all, by the rules of status/availability.hpp.
#pragma once

#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "auth/tokens.hpp"
#include "base/line_limiter.hpp"
#include "base/log_line.hpp"
#include "kv/rights.hpp"
#include "service/call/call.hpp"
#include "service/host.hpp"
#include "status/availability.hpp"

namespace whitewater::service {

namespace calls = status::calls;

struct GuardOptions {
  auth::TokenOptions tokens{};
  bool takes_common_names = false;  // of certificates, as the names of users
  bool needs_certificates = false;  // of every caller, because the source of this standby asks for one
};

// Returns etcd's status for `error`, with an explanation in the field that etcd's clients ignore.
[[nodiscard]] api::Status refuse_because(api::Error error, const char* reason);

// Whether this member can answer a call alone. A call that needs the cluster waits for a leader.
enum class Reach : std::uint8_t { member, cluster };

// What a call needs beside a known user.
struct Need {
  std::string_view call;  // for the log
  std::function<bool(const kv::Rights&)> is_met;
  bool is_for_keys = true;  // as in etcd, a JWT must then be as new as the auth revision
  Reach reach = Reach::member;
  bool is_judged_once = false;  // the store does not judge it again, so this member's rights must be the newest
};
[[nodiscard]] Need any_user(std::string_view call, Reach reach = Reach::member);
[[nodiscard]] Need administrator(std::string_view call, Reach reach = Reach::member);
// The store checks a write again when it applies it. `command` outlives the need.
[[nodiscard]] Need may_write(std::string_view call, const kv::Command* command);

class Guard {
 public:
  using Refusal = std::optional<api::Status>;

  Guard(GuardOptions options, Host& host, base::LogSink& sink);

  [[nodiscard]] status::ServingState state();
  [[nodiscard]] bool serves(status::CallClass call) { return state().serves(call); }
  // Ask again after each wait.
  [[nodiscard]] Refusal refusal_of(status::CallClass call);
  // For callers that do not want to wait for a leader.
  [[nodiscard]] bool expects_leader();
  // A read barrier. The store may be used when it returns.
  net::Awaitable<Refusal> wait_for_store();

  // admit() would have nothing to do, so that the frequent calls may save its coroutine. There is a replica.
  [[nodiscard]] bool is_idle_for(const Caller& caller);
  // Sets the caller's actor. Nothing is awaited between the last check and the return. Also refuses without a replica.
  net::Awaitable<Refusal> admit(Caller* caller, Need need);
  // Whether admit() would let the caller in without a wait. It then sets the actor too. There is a replica.
  [[nodiscard]] bool admits_at_once(Caller& caller, const Need& need);
  // For a stream whose requests are admitted one by one. Refuses without a replica, and before it has caught up.
  net::Awaitable<Refusal> admit_stream();
  // For every call whose caller borrows a certificate. It may go on only where users are required, as one without a name.
  [[nodiscard]] Refusal judge_borrower(const Caller& caller, std::string_view call);
  // For every call and every page that shows or changes data, whatever the listener has let in.
  [[nodiscard]] Refusal judge_certificate(const Caller& caller, std::string_view call);
  // Of a caller that was admitted before, by the store as it is now.
  [[nodiscard]] kv::Rights rights_of(const Caller& caller);

  // Whose token this is; empty: nobody's, or that is not known now. It grants nothing. Valid until the next call.
  [[nodiscard]] std::string_view user_of_token(std::string_view token);

  // A viewer of the cluster page has a token with a key of its own, which admit() does not take. This member's store judges
  // it, however old that is, unless it is damaged: the page is needed most without a leader.
  [[nodiscard]] bool is_viewer(const Caller& caller) { return viewer_rights(caller).has_value(); }
  // Nothing for a caller that is no viewer.
  [[nodiscard]] std::optional<kv::Rights> viewer_rights(const Caller& caller);
  // The store has a token key.
  [[nodiscard]] auth::JwtKey viewer_key() { return viewer_tokens_.key(viewer_secret()); }

  // Auth is about to be enabled for the first time: until then only members are admitted.
  void set_waits_for_auth(bool waits) { waits_for_auth_ = waits; }

  // The operator's way to the keys of a member whose cluster has no majority any more.
  void set_serves_before_catch_up(bool serves) { serves_before_catch_up_ = serves; }

  // Whether clients are served now. Also without a replica.
  [[nodiscard]] bool serves_clients() {
    return host_.replica() == nullptr ? serves_before_catch_up_ : serves(calls::client | calls::any);
  }

  void note_refusal(const Caller& caller, std::string_view call, const api::Status& refusal);
  [[nodiscard]] std::uint64_t refusals() const { return refusals_; }
  [[nodiscard]] auth::Tokens& tokens() { return tokens_; }

 private:
  friend class Audit;
  // Null unless it is valid. Auth is enabled.
  [[nodiscard]] const auth::Claims* claims_of(std::string_view token);
  [[nodiscard]] std::string viewer_secret();
  net::Awaitable<Refusal> catch_up(Reach reach);
  [[nodiscard]] bool may_be_behind(const Caller& caller, const Refusal& refusal);
  [[nodiscard]] Refusal check(Caller& caller, const Need& need);
  [[nodiscard]] Refusal identify(Caller& caller, const Need& need);

  Host& host_;
  base::LogSink& sink_;
  auth::Tokens tokens_;
  auth::Tokens viewer_tokens_;
  bool takes_common_names_;
  bool needs_certificates_;
  bool waits_for_auth_ = false;
  bool serves_before_catch_up_ = false;
  base::LineLimiter lines_;
  std::uint64_t refusals_ = 0;
};

// The audit line of a change that a caller has asked for. It is written however the call ends: a change goes on when its
// caller hangs up.
class Audit {
 public:
  Audit(Guard& guard, const Caller& caller, std::string_view call, std::vector<base::LogField> fields = {});
  ~Audit();
  Audit(const Audit&) = delete;
  Audit& operator=(const Audit&) = delete;

  void set_outcome(const Guard::Refusal& refusal) { outcome_ = refusal ? refusal->message : "done"; }
  template <class T>
  void set_outcome(const base::Result<T>& result) {
    outcome_ = result ? "done" : result.error().message();
  }

 private:
  base::LogSink& sink_;
  std::string_view call_;
  std::vector<base::LogField> fields_;
  std::string outcome_ = "unknown: the caller has gone";
};

// For a call that comes while auth is being enabled.
[[nodiscard]] api::Status refuse_before_auth();

}  // namespace whitewater::service
