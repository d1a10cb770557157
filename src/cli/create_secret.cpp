#include "cli/create_secret.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/json/serialize.hpp>
#include <exception>

#include "base/json_fields.hpp"
#include "cli/output.hpp"
#include "client/request.hpp"
#include "discovery/kubernetes/request.hpp"
#include "net/keys.hpp"
#include "net/launcher.hpp"
#include "options/config.hpp"
#include "options/discovery_setup.hpp"

namespace whitewater::cli {
namespace {

std::string make_secret(const SecretOrder& order) {
  boost::json::object labels;
  for (const auto& [key, value] : order.labels) labels[key] = value;
  boost::json::object secret{{"apiVersion", "v1"}, {"kind", "Secret"}};
  secret["metadata"] = boost::json::object{{"name", order.name}, {"labels", labels}};
  boost::json::object data;
  if (order.hosts.empty()) {
    data["secret"] = net::random_secret();
  } else {
    const net::Credential authority =
        net::make_certificate({.common_name = "whitewater authority", .is_authority = true});
    const net::Credential own =
        net::make_certificate({.common_name = "whitewater", .names = order.hosts, .issuer = &authority});
    secret["type"] = "kubernetes.io/tls";
    data = {{"ca.crt", authority.certificate_pem()},
            {"ca.key", authority.key_pem()},
            {"tls.crt", own.certificate_pem()},
            {"tls.key", own.key_pem()}};
  }
  secret["stringData"] = std::move(data);
  return serialize(secret);
}

net::Awaitable<int> post_secret(net::Executor executor, SecretOrder order, options::Options options) {
  discovery::ServiceAccount account(options.kubernetes_folder);
  const auto name_space = account.name_space();
  if (!name_space || options.kubernetes_api.empty()) {
    co_return complain(
        CliExit::usage,
        "create-secret runs in a pod, with the token of a service account. Elsewhere `openssl rand -hex 32` makes a secret");
  }
  discovery::Resolver resolver(executor, resolver_options(options));
  discovery::KubernetesClient client(executor, kubernetes_api_of(options), account, resolver);
  const std::string target = "/api/v1/namespaces/" + discovery::url_encoded(*name_space) + "/secrets";
  const auto answer = co_await client.call("POST", target, make_secret(order));
  if (!answer) co_return complain(CliExit::unreachable, "the Kubernetes API: " + client.error_text());
  const boost::json::object status = client::object_in(answer->body);
  const bool exists = base::text_of(status, "reason") == "AlreadyExists";
  if (answer->status / 100 != 2 && !exists) {
    co_return complain(CliExit::refused, "the Kubernetes API answers " + std::to_string(answer->status) + ": " +
                                             base::text_of(status, "message"));
  }
  const bool is_printed = print("secret " + order.name + (exists ? " exists, and stays as it is\n" : " created\n"));
  co_return is_printed ? CliExit::ok : CliExit::failure;
}

}  // namespace

int create_secret(const SecretOrder& order, char** argv) {
  // Of a member's options only the way to the API counts, so that the others need not be complete.
  const options::Options options = load_options(options::gather_option_inputs({"--bootstrap-single=true"})).options;
  try {
    const net::Reactor reactor = choose_reactor(options.reactor, argv);
    const net::Executor executor = reactor.context->get_executor();
    int code = 0;
    boost::asio::co_spawn(executor, post_secret(executor, order, options),
                          [&](const std::exception_ptr& failure, int exit) {
                            if (failure) std::rethrow_exception(failure);
                            code = exit;
                          });
    reactor.context->run();
    return code;
  } catch (const std::exception& failure) {
    return complain(CliExit::failure, failure.what());
  }
}

}  // namespace whitewater::cli
