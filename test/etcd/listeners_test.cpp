// etcd's listen URLs and TLS flags as options. The scenarios compare who gets in with etcd itself.
#include "etcd/listeners.hpp"

#include <algorithm>

#include "catch.hpp"

namespace whitewater::etcd {
namespace {

Translation listeners_of(std::map<std::string, std::string> values) {
  Settings settings;
  settings.values = std::move(values);
  Translation out;
  add_listeners(settings, out);
  return out;
}

TEST_CASE("every listen URL keeps its scheme") {
  const Translation out =
      listeners_of({{"listen-peer-urls", "http://a:0/, http://b:1"},
                    {"listen-client-urls", "https://a:1,http://a:2,https://a:2,unix:/s,unixs://t:0"},
                    {"cert-file", "c"}});
  for (const std::string argument :
       {"--listen=http://a:0", "--listen-peer=http://b:1", "--listen-client=https://a:1,a:2,unix:///s,unixs://t:0"}) {
    INFO(argument);
    CHECK(std::ranges::count(out.arguments, argument) == 1);
  }
  for (const std::string wrong : {"a:1", "ftp://a:1", "http://", "http", ",", " "}) {
    CHECK(listeners_of({{"listen-peer-urls", wrong}}).refusal.starts_with("--listen-peer-urls"));
  }
}

TEST_CASE("a guard without its files is refused, and one beside a plain URL is warned of") {
  CHECK(listeners_of({{"listen-metrics-urls", "https://a:1"}}).refusal.ends_with("--cert-file and --key-file"));
  for (const std::string side : {"", "peer-"}) {
    const std::string guard = side + "client-cert-auth";
    CHECK(listeners_of({{guard, "true"}}).refusal.starts_with("--" + guard + " needs"));
    CHECK(listeners_of({{guard, "true"}, {side + "trusted-ca-file", "t"}}).warnings.size() == 1);
  }
}

TEST_CASE("with automatic TLS a joiner needs no token, unless the token is a secret") {
  const auto with_token = [](const std::string& token) {
    return listeners_of(
        {{"listen-peer-urls", "https://a:1"}, {"peer-auto-tls", "true"}, {"initial-cluster-token", token}});
  };
  const std::string secret(32, 't');
  CHECK(with_token("t").secret_seeds == std::vector<std::string>{"t", with_token("").secret_seeds.at(0)});
  CHECK(with_token(secret).secret_seeds == std::vector{secret});
  CHECK(with_token(secret).replaces_secret);
  CHECK_FALSE(with_token("").replaces_secret);
}

}  // namespace
}  // namespace whitewater::etcd
