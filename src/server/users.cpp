#include "server/users.hpp"

#include "auth/password.hpp"
#include "options/auth_token.hpp"
#include "options/secret_files.hpp"
#include "options/source.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration enable_again_after = base::milliseconds(200);

// Without the members that have not been met: they may well know users.
bool has_earlier_version(const Parts& parts) {
  return std::ranges::any_of(parts.peering->member->replica.node().configuration().members(),
                             [&](const core::Member& member) {
                               const std::uint16_t version = parts.peering->peers->last_version_of(member.id);
                               return version != 0 && version < row_of(base::Feature::users).protocol;
                             });
}

}  // namespace

service::GuardOptions guard_options(const options::Options& options) {
  service::GuardOptions guard{.takes_common_names = options.client_cert_auth,
                              .needs_certificates = source_asks_certificates(options) && !options.allow_open_standby};
  const auto token = options::parse_auth_token(options.auth_token);
  WW_ASSERT_MSG(token.has_value(), "load_options has checked it");
  guard.tokens.ttl_seconds = token->is_jwt ? token->ttl_seconds : static_cast<std::int64_t>(options.auth_token_ttl);
  if (!token->is_jwt) return guard;
  options::SecretReader reader;
  auto key =
      auth::JwtKey::make(token->sign_method, reader.read(token->private_key_file), reader.read(token->public_key_file));
  if (!reader.problem().empty()) key = reader.problem();
  if (!key) throw base::FatalError(base::ExitCode::usage, "auth_token: " + key.error());
  guard.tokens.jwt = std::move(*key);
  return guard;
}

std::string read_root_password(const options::Options& options) {
  if (options.root_password_file.empty()) return {};
  options::SecretReader reader;
  std::string password = reader.read_password(options.root_password_file);
  if (!password.empty() && auth::is_usable_password(password)) return password;
  const std::string problem =
      reader.problem().empty() ? "a password has 1 to 72 bytes, and no zero byte" : reader.problem();
  throw base::FatalError(base::ExitCode::usage, "root_password_file: " + problem);
}

net::Awaitable<void> enable_auth(Parts* parts, std::string password) {
  std::string last_cause;
  while (const auto refused = co_await parts->services->enable_with_root(password)) {
    // During an upgrade the earlier members serve everybody in any case, and no client could log in.
    if (has_earlier_version(*parts)) parts->services->guard().set_waits_for_auth(false);
    if (std::exchange(last_cause, refused->message) != refused->message) {
      parts->context.sink.info("auth", "auth is not enabled yet", {{"cause", refused->message}});
    }
    co_await net::sleep_for(enable_again_after);
  }
  parts->services->guard().set_waits_for_auth(false);
}

}  // namespace whitewater::server
