#include <algorithm>

#include "base/backoff.hpp"
#include "discovery/kubernetes/source.hpp"

// The role of the own pod as a label, for a service that selects the leader's pod and for people.
namespace whitewater::discovery {

namespace {

constexpr base::Duration write_backoff_min = base::seconds(1);
constexpr unsigned invalid_status = 422;

}  // namespace

void KubernetesSource::set_role(std::string_view role) {
  if (role_ == role) return;
  role_ = role;
  role_news_.cancel();
}

bool KubernetesSource::may_label() const {
  return std::any_of(findings_.begin(), findings_.end(), [](const AccessFinding& finding) {
    return finding.question.verb == "patch" && finding.is_allowed.value_or(false);
  });
}

net::Awaitable<void> KubernetesSource::keep_labelled() {
  auto client = make_client();
  base::Backoff backoff(write_backoff_min, options_.review_again_after, base::Rng(rng_.next()));
  std::string written;
  std::string last_problem;
  while (true) {
    if (role_ == written || !may_label()) {
      client.close();
      co_await role_news_.async_wait(net::as_result);
      co_await throw_if_cancelled();
      continue;
    }
    const std::string role = role_;
    auto problem = co_await write_role(client, role);
    co_await throw_if_cancelled();
    if (problem.empty()) {
      written = role;
      backoff.reset();
    } else {
      if (problem != last_problem) log_.warn("discovery", "the label of this pod could not be written: " + problem);
      co_await net::sleep_for(backoff.take_wait());
    }
    last_problem = std::move(problem);
  }
}

// Returns what went wrong, if trying again may help; empty otherwise.
net::Awaitable<std::string> KubernetesSource::write_role(KubernetesClient& client, std::string role) {
  const auto space = name_space();
  if (!space) co_return "the namespace is not known";
  // After a forced deletion the old process may still run while another pod has its name. The uid tells them apart.
  if (own_uid_.empty()) co_return "the uid of this pod is not known yet";
  const auto answer = co_await client.call("PATCH", pod_target(*space, options_.own_name), role_patch(own_uid_, role));
  if (!answer) co_return client.error_text().empty() ? answer.error().message() : client.error_text();
  note_status(answer->status);
  if (answer->status == 200) {
    log_.info("discovery", "this pod has the label " + std::string(role_label) + "=" + role + " now");
    co_return std::string();
  }
  auto problem = describe_failure(answer->status, answer->body);
  if (answer->status != invalid_status) co_return problem;
  log_.warn("discovery", "the label of this pod is not written, because another pod has its name now: " + problem);
  co_return std::string();
}

}  // namespace whitewater::discovery
