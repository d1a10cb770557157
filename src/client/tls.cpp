#include "client/tls.hpp"

#include <arpa/inet.h>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <string>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/small_file.hpp"
#include "net/certificate_rules.hpp"
#include "net/member_tls.hpp"
#include "net/pem.hpp"

namespace whitewater::client {
namespace {

constexpr int names_shown_max = 8;
constexpr std::string_view http_1_1 = "\x08http/1.1";  // ALPN prefixes each protocol name with its length.
constexpr std::string_view http_2 = "\x02h2";

using net::Certificate;
using net::certificates_in;
using net::Freed;
using net::last_reason;
using net::printed;
using Context = std::unique_ptr<SSL_CTX, Freed<SSL_CTX_free>>;

// Returns the certificates in the PEM file `path`, or an error message that starts with the name `flag`.
std::variant<std::vector<Certificate>, std::string> read_certificates(const std::string& flag,
                                                                      const std::string& path) {
  const auto file = base::read_small_file(path, tls_file_bytes_max);
  if (!file.problem.empty()) return flag + ": " + path + " cannot be read: " + file.problem;
  auto certificates = certificates_in(file.text);
  if (!certificates.empty()) return certificates;
  return flag + ": " + path + " holds no certificate, or a damaged one; it must be PEM, with lines such as " +
         "-----BEGIN CERTIFICATE-----";
}

std::optional<std::string> load_authorities(SSL_CTX* context, const std::string& path) {
  const auto read = read_certificates("--cacert", path);
  if (const auto* problem = std::get_if<std::string>(&read)) return *problem;
  net::trust_each(SSL_CTX_get_cert_store(context), std::get<std::vector<Certificate>>(read));
  return std::nullopt;
}

std::optional<std::string> load_own_certificate(SSL_CTX* context, const TlsSettings& settings) {
  const auto read = read_certificates("--cert", settings.certificate_file);
  if (const auto* problem = std::get_if<std::string>(&read)) return *problem;
  const auto& chain = std::get<std::vector<Certificate>>(read);
  const std::string& path = settings.key_file;
  const auto file = base::read_small_file(path, tls_file_bytes_max);
  if (!file.problem.empty()) return "--key: " + path + " cannot be read: " + file.problem;
  const net::Key key = net::private_key_in(file.text);
  if (key == nullptr) {
    const bool is_encrypted = file.text.find("ENCRYPTED") != std::string::npos;
    return "--key: " + path +
           (is_encrypted ? " has a password; `openssl pkey -in FILE -out NEW_FILE` writes the key without one"
                         : " holds no private key; it must be PEM, with lines such as -----BEGIN PRIVATE KEY-----");
  }
  if (X509_check_private_key(chain.front().get(), key.get()) != 1) {
    return "--key: " + path + " does not fit the first certificate in " + settings.certificate_file +
           "; give the key that the certificate was made for";
  }
  if (!net::use_chain(context, chain, key))
    return "--cert: " + settings.certificate_file + " cannot be used: " + last_reason();
  return std::nullopt;
}

std::optional<std::string> load_files(SSL_CTX* context, const TlsSettings& settings) {
  if (!settings.ca_file.empty()) {
    if (auto problem = load_authorities(context, settings.ca_file)) return problem;
  }
  return settings.certificate_file.empty() ? std::nullopt : load_own_certificate(context, settings);
}

Context new_context() {
  Context context(SSL_CTX_new(TLS_client_method()));
  WW_ASSERT(context != nullptr);
  WW_ASSERT(SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION) == 1);
  return context;
}

net::TlsContext member_context(const Endpoint& endpoint) {
  const MemberSettings& member = *endpoint.member;
  options::SecretReader reader;
  const net::TlsTexts texts = reader.read(member.files);
  if (!reader.problem().empty()) return {.problem = reader.problem()};
  const auto own_host = [host = endpoint.address.host] { return std::vector{host}; };
  return net::make_member_tls(texts, {member.allowed_common_names, member.allowed_hosts, own_host});
}

std::string time_text(const ASN1_TIME* time) {
  return printed([&](BIO* out) { ASN1_TIME_print(out, time); });
}

std::string issuer_of(const X509* certificate) {
  return printed([&](BIO* out) { X509_NAME_print_ex(out, X509_get_issuer_name(certificate), 0, XN_FLAG_RFC2253); });
}

// Returns a subject alternative name as text if it is a DNS name or an IP address, and an empty string otherwise.
std::string text_of(const GENERAL_NAME& name) {
  if (name.type == GEN_DNS) {
    std::string text(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name.d.dNSName)),
                     static_cast<std::size_t>(ASN1_STRING_length(name.d.dNSName)));
    // Replace unprintable characters, because the name is shown on a terminal.
    std::ranges::replace_if(text, [](char c) { return c <= ' ' || c > '~'; }, '?');
    return text;
  }
  if (name.type != GEN_IPADD) return {};
  const auto size = static_cast<std::size_t>(ASN1_STRING_length(name.d.iPAddress));
  const int family = size == sizeof(in_addr) ? AF_INET : AF_INET6;
  if (family == AF_INET6 && size != sizeof(in6_addr)) return {};
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(family, ASN1_STRING_get0_data(name.d.iPAddress), text.data(), text.size()) != nullptr
             ? text.data()
             : std::string{};
}

std::string names_of(const X509* certificate) {
  using Names = std::unique_ptr<GENERAL_NAMES, Freed<GENERAL_NAMES_free>>;
  const Names names(static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::string text;
  int shown = 0;
  for (int i = 0; names != nullptr && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const std::string name = text_of(*sk_GENERAL_NAME_value(names.get(), i));
    if (name.empty()) continue;
    if (++shown > names_shown_max) return text + ", ...";
    text.append(text.empty() ? "" : ", ").append(name);
  }
  return text;
}

// Returns whether `alert` aborts a handshake because of a certificate. With TLS 1.3, such an alert arrives only after
// the client has finished its part of the handshake.
bool is_about_certificate(int alert) {
  constexpr std::array alerts{SSL_AD_HANDSHAKE_FAILURE,   SSL_AD_BAD_CERTIFICATE,     SSL_AD_UNSUPPORTED_CERTIFICATE,
                              SSL_AD_CERTIFICATE_REVOKED, SSL_AD_CERTIFICATE_EXPIRED, SSL_AD_CERTIFICATE_UNKNOWN,
                              SSL_AD_UNKNOWN_CA,          SSL_AD_ACCESS_DENIED,       TLS13_AD_CERTIFICATE_REQUIRED};
  return std::ranges::find(alerts, alert) != alerts.end();
}

// Returns the TLS alert that the server has sent, or 0 if it has sent none.
int received_alert() { return std::max(ERR_GET_REASON(ERR_peek_error()) - SSL_AD_REASON_OFFSET, 0); }

}  // namespace

struct TlsSession::Callbacks {
  static int on_verified(int is_good, X509_STORE_CTX* check) {
    if (is_good == 1 || net::forgive_as_etcd(check, net::CertificateUse::server)) return 1;
    const auto* ssl = static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
    X509* certificate = X509_STORE_CTX_get_current_cert(check);
    if (certificate != nullptr && X509_up_ref(certificate) == 1) {
      static_cast<Notes*>(SSL_get_app_data(ssl))->refused_certificate.reset(certificate, X509_free);
    }
    return 0;
  }

  static int on_certificate_wanted(SSL*, void* notes) {
    static_cast<Notes*>(notes)->is_certificate_wanted = true;
    return 1;
  }

  template <class Call>
  static int move(BIO* bio, int retry_flag, Call call) {
    Notes& notes = *static_cast<Notes*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    ssize_t moved = 0;
    do {
      moved = call(notes.fd);
    } while (moved < 0 && errno == EINTR);
    notes.error = moved < 0 ? errno : 0;
    if (notes.error == EAGAIN || notes.error == EWOULDBLOCK) BIO_set_flags(bio, retry_flag | BIO_FLAGS_SHOULD_RETRY);
    return static_cast<int>(moved);
  }
  static int read(BIO* bio, char* data, int size) {
    return move(bio, BIO_FLAGS_READ, [&](int fd) { return ::recv(fd, data, static_cast<std::size_t>(size), 0); });
  }
  static int write(BIO* bio, const char* data, int size) {
    return move(bio, BIO_FLAGS_WRITE,
                [&](int fd) { return ::send(fd, data, static_cast<std::size_t>(size), MSG_NOSIGNAL); });
  }
  static long control(BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1 : 0; }

  // Returns a custom socket BIO that sends with MSG_NOSIGNAL. OpenSSL's own socket BIO would kill the process with
  // SIGPIPE if the server has closed the connection.
  static const BIO_METHOD* socket_method() {
    static const BIO_METHOD* const made = [] {
      BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
      WW_ASSERT(method != nullptr);
      BIO_meth_set_read(method, read);
      BIO_meth_set_write(method, write);
      BIO_meth_set_ctrl(method, control);
      return method;
    }();
    return made;
  }
};

std::optional<std::string> check_tls_files(const TlsSettings& settings) {
  return load_files(new_context().get(), settings);
}

std::variant<std::unique_ptr<TlsSession>, std::string> TlsSession::prepare(int fd, const Endpoint& endpoint) {
  if (endpoint.member) {
    net::TlsContext made = member_context(endpoint);
    if (!made.context) return "the credentials of the members: " + made.problem;
    return std::unique_ptr<TlsSession>(new TlsSession(fd, endpoint, std::move(made.context)));
  }
  const net::SharedContext context = new_context();
  if (auto problem = load_files(context.get(), *endpoint.tls)) return std::move(*problem);
  if (endpoint.tls->ca_file.empty()) SSL_CTX_set_default_verify_paths(context.get());
  std::unique_ptr<TlsSession> session(new TlsSession(fd, endpoint, context));
  if (auto problem = session->expect_name()) return std::move(*problem);
  return session;
}

TlsSession::TlsSession(int fd, const Endpoint& endpoint, net::SharedContext context)
    : endpoint_(endpoint), context_(std::move(context)), ssl_(SSL_new(context_.get()), SSL_free) {
  WW_ASSERT(ssl_ != nullptr);
  notes_.fd = fd;
  BIO* socket = BIO_new(Callbacks::socket_method());
  WW_ASSERT(socket != nullptr);
  BIO_set_data(socket, &notes_);
  SSL_set_bio(ssl_.get(), socket, socket);
  SSL_set_app_data(ssl_.get(), &notes_);
  SSL_set_connect_state(ssl_.get());
  SSL_set_mode(ssl_.get(), SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // With the credentials of a cluster member, member_context() has already set up ALPN, the client certificate and
  // verification.
  if (endpoint.member) return;
  SSL_set_cert_cb(ssl_.get(), Callbacks::on_certificate_wanted, &notes_);
  const std::string_view protocol = endpoint.speaks_grpc ? http_2 : http_1_1;
  const auto* protocols = reinterpret_cast<const unsigned char*>(protocol.data());
  WW_ASSERT(SSL_set_alpn_protos(ssl_.get(), protocols, static_cast<unsigned>(protocol.size())) == 0);
  const bool verifies = !endpoint.tls->skips_verification;
  SSL_set_verify(ssl_.get(), verifies ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, verifies ? Callbacks::on_verified : nullptr);
}

// The session ends without sending TLS's close_notify alert, because no request depends on that alert.
TlsSession::~TlsSession() = default;

std::optional<std::string> TlsSession::expect_name() {
  const std::string& given = endpoint_.tls->server_name;
  const std::string name(base::without_root(given.empty() ? endpoint_.address.host : given));
  X509_VERIFY_PARAM* wanted = SSL_get0_param(ssl_.get());
  // Match only subject alternative names, never the common name, and reject partial wildcards such as
  // "ww-*.example.com".
  X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  const bool is_set = base::is_ip_literal(name) ? X509_VERIFY_PARAM_set1_ip_asc(wanted, name.c_str()) == 1
                                                : X509_VERIFY_PARAM_set1_host(wanted, name.c_str(), 0) == 1 &&
                                                      SSL_set_tlsext_host_name(ssl_.get(), name.c_str()) == 1;
  if (is_set) return std::nullopt;
  return "no certificate can be for \"" + name + "\"; --tls-server-name gives another name to check";
}

Transfer TlsSession::handshake() {
  ERR_clear_error();
  const int result = SSL_do_handshake(ssl_.get());
  if (result == 1) return {};
  const int error = SSL_get_error(ssl_.get(), result);
  if (error == SSL_ERROR_WANT_READ) return {.wait_for = POLLIN};
  if (error == SSL_ERROR_WANT_WRITE) return {.wait_for = POLLOUT};
  return {.problem = HttpProblem{false, handshake_problem(), true}};
}

Transfer TlsSession::receive(std::span<char> space) {
  WW_ASSERT(space.size() >= tls_record_bytes_max);
  ERR_clear_error();
  std::size_t got = 0;
  const int result = SSL_read_ex(ssl_.get(), space.data(), space.size(), &got);
  if (result == 1) return {.bytes = got};
  switch (SSL_get_error(ssl_.get(), result)) {
    case SSL_ERROR_WANT_READ:
      return {.wait_for = POLLIN};
    case SSL_ERROR_WANT_WRITE:
      return {.wait_for = POLLOUT};
    case SSL_ERROR_ZERO_RETURN:
      return {};
    case SSL_ERROR_SYSCALL:
      // Treat a close without TLS's close_notify alert as an error, because a third party may have truncated the
      // response.
      return {.problem =
                  HttpProblem{true, notes_.error != 0 ? error_text(notes_.error) : "the connection was cut off"}};
    default:
      break;
  }
  // A certificate alert means that the server rejected the handshake, so it has not read the request.
  const int alert = received_alert();
  if (is_about_certificate(alert)) return {.problem = HttpProblem{false, alert_problem(alert), true}};
  return {.problem = HttpProblem{true, "TLS: " + last_reason()}};
}

Transfer TlsSession::send(std::string_view text) {
  ERR_clear_error();
  std::size_t sent = 0;
  const int result = SSL_write_ex(ssl_.get(), text.data(), text.size(), &sent);
  if (result == 1) return {.bytes = sent};
  const int error = SSL_get_error(ssl_.get(), result);
  if (error == SSL_ERROR_WANT_READ) return {.wait_for = POLLIN};
  if (error == SSL_ERROR_WANT_WRITE) return {.wait_for = POLLOUT};
  if (error != SSL_ERROR_SYSCALL) return {.problem = HttpProblem{false, "TLS: " + last_reason()}};
  if (notes_.error == EPIPE || notes_.error == ECONNRESET) return {};
  return {.problem = HttpProblem{false, error_text(notes_.error)}};
}

std::string TlsSession::plain_hint() const {
  if (endpoint_.member) return {};
  return "; if the server speaks plain HTTP, write the endpoint as http://" + describe(endpoint_);
}

std::string TlsSession::handshake_problem() const {
  if (endpoint_.member)
    return "no trust between this command and the member: " + net::explain_member_failure(ssl_.get(), ERR_peek_error());
  if (notes_.refused_certificate != nullptr) return certificate_problem();
  if (const int alert = received_alert(); alert != 0) return alert_problem(alert);
  if (ERR_GET_REASON(ERR_peek_error()) == SSL_R_WRONG_VERSION_NUMBER) {
    return "the answer is not TLS" + plain_hint();
  }
  if (ERR_peek_error() != 0) return "no TLS connection: " + last_reason();
  return (notes_.error != 0 ? "no TLS connection: " + error_text(notes_.error)
                            : "the server has ended the connection instead of a TLS handshake") +
         plain_hint();
}

std::string TlsSession::alert_problem(int alert) const {
  const std::string reason = SSL_alert_desc_string_long(alert);
  if (!notes_.is_certificate_wanted || !is_about_certificate(alert)) {
    return "the server refuses the TLS connection: " + reason;
  }
  const std::string& own = endpoint_.tls->certificate_file;
  if (own.empty()) return "the server wants a certificate of the client; --cert and --key give one";
  return "the server refuses the client's certificate in " + own + ": " + reason +
         "; it must be valid now, and from an authority that the server trusts";
}

std::string TlsSession::certificate_problem() const {
  const X509* certificate = notes_.refused_certificate.get();
  const long code = SSL_get_verify_result(ssl_.get());
  switch (code) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH: {
      const std::string& given = endpoint_.tls->server_name;
      const std::string& wanted = given.empty() ? endpoint_.address.host : given;
      const std::string names = names_of(certificate);
      if (names.empty()) return "the server's certificate has no alternative names, and must have " + wanted;
      return "the server's certificate is for " + names + ", not for " + wanted +
             "; use such a name in the endpoint, or name it with --tls-server-name";
    }
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return "the certificate of the server or of its authority has expired on " +
             time_text(X509_get0_notAfter(certificate)) + "; renew it there, or correct this machine's clock";
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return "the certificate of the server or of its authority is valid only from " +
             time_text(X509_get0_notBefore(certificate)) + " on; compare the clocks of both machines";
    case X509_V_ERR_EE_KEY_TOO_SMALL:
    case X509_V_ERR_CA_KEY_TOO_SMALL:
      return "the certificate of the server or of its authority has too small a key; RSA needs 2048 bits, so issue a new one";
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
      return "the server's certificate is from an authority that is not trusted (" + issuer_of(certificate) +
             "); --cacert names the file with the certificate of the cluster's authority";
    default:
      return std::string("the server's certificate is refused: ") + X509_verify_cert_error_string(code);
  }
}

}  // namespace whitewater::client
