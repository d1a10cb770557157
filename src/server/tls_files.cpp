#include "server/tls_files.hpp"

#include "net/server_tls.hpp"

namespace whitewater::server {

std::unique_ptr<WatchedTls> watch_client_tls(const options::Options& options, base::LogSink& sink) {
  const options::TlsFiles files{options.cert_file, options.key_file, options.trusted_ca_file, options.client_crl_file};
  if (files.empty()) return nullptr;
  const net::ServerTlsRules rules{options.tls_min_version, options.tls_max_version, options.cipher_suites,
                                  options.client_cert_allowed_hostname};
  const auto make = [rules](const net::TlsTexts& texts) { return net::make_server_tls(texts, rules); };
  return std::make_unique<WatchedTls>("clients", files, make, sink);
}

std::unique_ptr<WatchedTls> watch_member_tls(const options::Options& options, const net::MemberNames& names,
                                             base::LogSink& sink) {
  const options::TlsFiles files{options.peer_cert_file,      options.peer_key_file,    options.peer_trusted_ca_file,
                                options.peer_crl_file,       options.peer_secret_file, options.peer_client_cert_file,
                                options.peer_client_key_file};
  if (files.empty()) return nullptr;
  const auto make = [names](const net::TlsTexts& texts) { return net::make_member_tls(texts, names); };
  return std::make_unique<WatchedTls>("members", files, make, sink);
}

void check_tls_files(const options::Options& options, base::LogSink& sink) {
  base::NullLogSink told_later;
  (void)watch_client_tls(options, told_later);
  (void)watch_member_tls(options, {}, told_later);
  if (options.trusted_ca_file.empty()) return;
  sink.info("net", "unlike etcd, this member refuses a client whose certificate has an RSA key of less than 2048 bits");
}

}  // namespace whitewater::server
