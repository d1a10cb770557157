#include "cli/restore_record.hpp"

#include <boost/json/serialize.hpp>
#include <thread>

#include "base/json_fields.hpp"
#include "cli/command.hpp"
#include "client/http.hpp"
#include "options/config.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::cli {
namespace {

constexpr std::size_t account_file_bytes_max = 64UL << 10;
constexpr std::uint16_t api_port_default = 443;
constexpr auto api_call_limit = std::chrono::seconds(10);
// The number of attempts to create the ConfigMap that marks a restore as done. An attempt may fail because the pod's
// RBAC Role does not exist yet, or because an API server is restarting.
constexpr int record_tries_max = 5;
constexpr auto record_retry_pause = std::chrono::seconds(2);

// Sends a request to the Kubernetes API and returns the response. Throws Failure on any error except AlreadyExists.
boost::json::object call_api(const client::Endpoint& api, const client::Request& request) {
  const auto answer = http_call(api, request, Clock::now() + api_call_limit);
  if (const auto* problem = std::get_if<client::HttpProblem>(&answer))
    throw Failure{CliExit::unreachable, "The Kubernetes API: " + problem->text};
  const auto& reply = std::get<client::HttpReply>(answer);
  boost::json::object object = client::object_in(reply.body);
  if (reply.status / 100 == 2 || base::text_of(object, "reason") == "AlreadyExists") return object;
  throw Failure{CliExit::refused,
                "The Kubernetes API answers " + std::to_string(reply.status) + ": " + base::text_of(object, "message")};
}

std::string encode_restore_record(const std::string& owner, const boost::json::object& found,
                                  const std::string& restore) {
  const auto* metadata = found.if_contains("metadata");
  const bool has_metadata = metadata != nullptr && metadata->is_object();
  const boost::json::object reference{{"apiVersion", "v1"},
                                      {"kind", "ConfigMap"},
                                      {"name", owner},
                                      {"uid", has_metadata ? base::text_of(metadata->get_object(), "uid") : ""}};
  boost::json::object record{{"apiVersion", "v1"}, {"kind", "ConfigMap"}};
  boost::json::object& own = record["metadata"].emplace_object();
  own["name"] = restore_record_name(owner);
  own["ownerReferences"].emplace_array().emplace_back(reference);
  record["data"].emplace_object()["restore"] = restore;
  return serialize(record);
}

}  // namespace

std::optional<std::string> record_restore(const std::string& owner, const std::string& restore) {
  // Only the options for reaching the Kubernetes API are used, so the other member options need not be complete.
  const options::Options options = load_options(options::gather_option_inputs({"--bootstrap-single=true"})).options;
  const auto read = [&](const char* name) {
    const std::string text = runtime::read_whole(options.kubernetes_folder + "/" + name, account_file_bytes_max);
    return text.substr(0, text.find_first_of("\r\n"));
  };
  const auto address = base::parse_host_port(options.kubernetes_api, api_port_default);
  const std::string token = read("token");
  if (!address || token.empty()) return "This is no pod with the token of a service account";
  client::Endpoint api{*address, client::TlsSettings{}};
  api.tls->ca_file = options.kubernetes_folder + "/ca.crt";
  const std::string maps = "/api/v1/namespaces/" + read("namespace") + "/configmaps";
  const client::Request get_owner{maps + "/" + owner, "", false, "Bearer " + token};
  for (int tries = 1;; ++tries) {
    try {
      (void)call_api(api,
                     {maps, encode_restore_record(owner, call_api(api, get_owner), restore), true, get_owner.token});
      return std::nullopt;
    } catch (const Failure& failure) {
      if (tries == record_tries_max) return failure.problem;
    }
    std::this_thread::sleep_for(record_retry_pause);
  }
}

}  // namespace whitewater::cli
