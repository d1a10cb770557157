#include "client/tls.hpp"

#include <netinet/in.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "catch.hpp"
#include "discovery/test_certificates.hpp"
#include "log/temp_dir.hpp"
#include "net/pem.hpp"
#include "run_command.hpp"

using namespace whitewater::cli;
using whitewater::client::ServedClient;
using whitewater::client::tls_file_bytes_max;
using whitewater::discovery::IssuedCertificate;
using whitewater::discovery::TestAuthority;
using whitewater::net::bio_of;
using whitewater::net::Certificate;
using whitewater::net::certificates_in;

namespace {

const std::string one_pair = R"({"header":{},"kvs":[{"key":"aw==","mod_revision":"2","value":"dg=="}],"count":"1"})";

bool contains(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

// Files of one test.
class Folder : public whitewater::log::TempDir {
 public:
  [[nodiscard]] std::string write(const std::string& name, const std::string& text) const {
    std::ofstream(path() + "/" + name) << text;
    return path() + "/" + name;
  }
};

Certificate certificate_of(const std::string& pem) { return std::move(certificates_in(pem).front()); }

std::atomic<int> http_1_1_offers = 0;

// Prefers HTTP/2, as a server of gRPC does, and counts the clients that offer HTTP/1.1 alone.
int choose_protocol(SSL*, const unsigned char** chosen, unsigned char* size, const unsigned char* offered,
                    unsigned offered_size, void*) {
  static constexpr unsigned char known[] = "\x02h2\x08http/1.1";  // OpenSSL reads the choice after the return
  unsigned char* choice = nullptr;
  if (SSL_select_next_proto(&choice, size, known, sizeof known - 1, offered, offered_size) != OPENSSL_NPN_NEGOTIATED) {
    return SSL_TLSEXT_ERR_ALERT_FATAL;
  }
  *chosen = choice;
  if (std::string_view(reinterpret_cast<const char*>(choice), *size) == "http/1.1") ++http_1_1_offers;
  return SSL_TLSEXT_ERR_OK;
}

// With `client_authority` a client must have a certificate from it.
std::shared_ptr<SSL_CTX> server_with(const IssuedCertificate& issued, const TestAuthority* client_authority = nullptr,
                                     int version_max = TLS1_3_VERSION) {
  const std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_server_method()), SSL_CTX_free);
  const std::shared_ptr<EVP_PKEY> key(PEM_read_bio_PrivateKey(bio_of(issued.key_pem).get(), nullptr, nullptr, nullptr),
                                      EVP_PKEY_free);
  REQUIRE(SSL_CTX_use_certificate(context.get(), certificate_of(issued.certificate_pem).get()) == 1);
  REQUIRE(SSL_CTX_use_PrivateKey(context.get(), key.get()) == 1);
  REQUIRE(SSL_CTX_set_max_proto_version(context.get(), version_max) == 1);
  SSL_CTX_set_alpn_select_cb(context.get(), choose_protocol, nullptr);
  if (client_authority == nullptr) return context;
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  const auto authority = certificate_of(client_authority->certificate_pem());
  REQUIRE(X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), authority.get()) == 1);
  return context;
}

// Accepts one connection and leaves it to a function, in a thread.
class OneConnection {
 public:
  explicit OneConnection(std::function<void(int)> serve) {
    thread_ = std::thread([this, serve = std::move(serve)] {
      const int client = port_.accept();
      if (client >= 0) serve(client);
    });
  }
  ~OneConnection() {
    port_.stop();
    thread_.join();
  }
  OneConnection(const OneConnection&) = delete;
  OneConnection& operator=(const OneConnection&) = delete;
  [[nodiscard]] const std::string& endpoint() const { return port_.endpoint(); }

 private:
  LoopbackPort port_;
  std::thread thread_;
};

}  // namespace

TEST_CASE("a command speaks HTTP/1.1 in TLS with a server whose certificate it can verify") {
  const Folder folder;
  const TestAuthority authority("ca");
  const auto ca = folder.write("ca.pem", authority.certificate_pem());
  const std::string long_value = R"({"kvs":[{"key":"aw==","value":")" + std::string(100'000, 'A') + "\"}]}";
  ScriptedServer server({answer(200, one_pair), answer(200, one_pair), answer(200, long_value)},
                        server_with(authority.issue("IP:127.0.0.1")));
  http_1_1_offers = 0;
  const auto read = run({"get", "k", "--cacert", ca, "--endpoints", "https://" + server.endpoint()});
  CHECK(read.exit == 0);
  CHECK(read.out == "k\nv\n");
  CHECK(run({"get", "k", "--cacert", ca, "--endpoints", server.endpoint()}).out == "k\nv\n");
  CHECK(run({"get", "k", "--cacert", ca, "--endpoints", server.endpoint()}).out.size() == 75'000 + 3);
  CHECK(server.requests().front().starts_with("POST /v3/kv/range HTTP/1.1\r\nHost: " + server.endpoint()));
  CHECK(http_1_1_offers == 3);
}

TEST_CASE("a watch goes on in TLS") {
  const Folder folder;
  const TestAuthority authority("ca");
  const std::string event = R"({"result":{"events":[{"kv":{"key":"aw==","value":"dg==","mod_revision":"6"}}]}})";
  ScriptedServer server({"HTTP/1.1 200 OK\r\n\r\n{\"result\":{\"header\":{\"revision\":\"5\"},\"created\":true}}\n" +
                         event + "\n{\"result\":{\"canceled\":true,\"compact_revision\":\"20\"}}\n"},
                        server_with(authority.issue("IP:127.0.0.1")));
  const auto watched = run({"watch", "k", "--cacert", folder.write("ca.pem", authority.certificate_pem()),
                            "--endpoints", server.endpoint()});
  CHECK(watched.exit == 5);
  CHECK(watched.out == "PUT\nk\nv\n");
}

TEST_CASE("a certificate for another name is refused, with the names that it has") {
  const Folder folder;
  const TestAuthority authority("ca");
  const auto ca = folder.write("ca.pem", authority.certificate_pem());
  const auto issued = authority.issue("DNS:ww-0.example,IP:10.0.0.9,DNS:*.ww.example");
  ScriptedServer server(std::vector<std::string>(6, answer(200, one_pair)), server_with(issued));
  const auto get = [&](const std::vector<std::string>& more) {
    std::vector<std::string> arguments{"get", "k", "--cacert", ca, "--endpoints", server.endpoint()};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return run(arguments);
  };
  const auto refused = get({});
  CHECK(refused.exit == CliExit::unreachable);
  CHECK(contains(refused.err, "is for ww-0.example, 10.0.0.9, *.ww.example, not for 127.0.0.1"));
  CHECK_FALSE(contains(refused.err, "Is a member running"));
  CHECK(get({"--tls-server-name", "ww-0.example"}).exit == 0);
  CHECK(get({"--tls-server-name", "10.0.0.9"}).exit == 0);
  CHECK(get({"--tls-server-name", "a.ww.example"}).exit == 0);
  CHECK(contains(get({"--tls-server-name", "ww-1.example"}).err, "not for ww-1.example"));
  CHECK(get({"--insecure-skip-tls-verify"}).exit == 0);
}

TEST_CASE("a certificate from an authority that is not trusted is refused, also if it has the name of one that is") {
  const Folder folder;
  const TestAuthority authority("ca"), namesake("ca"), other("other");
  ScriptedServer server(std::vector<std::string>(4, answer(200, one_pair)),
                        server_with(authority.issue("IP:127.0.0.1")));
  for (const TestAuthority* trusted : {&namesake, &other}) {
    const auto ca = folder.write("ca.pem", trusted->certificate_pem());
    const auto refused = run({"get", "k", "--cacert", ca, "--endpoints", server.endpoint()});
    CHECK(refused.exit == CliExit::unreachable);
    CHECK(contains(refused.err, "from an authority that is not trusted (CN=ca); --cacert names"));
  }
  // The authorities of the system do not know it either.
  CHECK(contains(run({"get", "k", "--endpoints", "https://" + server.endpoint()}).err, "not trusted"));
  const auto both = folder.write("ca.pem", other.certificate_pem() + authority.certificate_pem());
  CHECK(run({"get", "k", "--cacert", both, "--endpoints", server.endpoint()}).exit == 0);
}

TEST_CASE("an expired certificate is refused, and the doctor says when it expired") {
  const Folder folder;
  const TestAuthority authority("ca");
  ScriptedServer server({"", ""}, server_with(authority.issue("IP:127.0.0.1", -60)));
  const auto ca = folder.write("ca.pem", authority.certificate_pem());
  CHECK(contains(run({"get", "k", "--cacert", ca, "--endpoints", server.endpoint()}).err, "has expired on "));
  const auto doctor = run({"doctor", "--cacert", ca, "--endpoints", server.endpoint()});
  CHECK(doctor.exit == 3);
  CHECK(contains(doctor.out, "has expired on "));
  CHECK_FALSE(contains(doctor.out, "no member answers"));
}

TEST_CASE("a write without the certificate that the server wants was not applied, so the next endpoint gets it") {
  const Folder folder;
  const TestAuthority authority("ca"), other("other");
  const auto ca = folder.write("ca.pem", authority.certificate_pem());
  const auto issued = authority.issue("IP:127.0.0.1");
  for (const int version : {TLS1_2_VERSION, TLS1_3_VERSION}) {
    CAPTURE(version);
    ScriptedServer strict({"", "", "", answer(200, "{}")}, server_with(issued, &authority, version));
    ScriptedServer open({answer(200, "{}")}, server_with(issued));
    const auto put = [&](const std::string& endpoints, const IssuedCertificate* own) {
      std::vector<std::string> arguments{"put", "k", "v", "--cacert", ca, "--endpoints", endpoints};
      if (own != nullptr) {
        arguments.insert(arguments.end(), {"--cert", folder.write("c.pem", own->certificate_pem), "--key",
                                           folder.write("k.pem", own->key_pem)});
      }
      return run(arguments);
    };
    const auto refused = put(strict.endpoint(), nullptr);
    CHECK(refused.exit == CliExit::unreachable);
    CAPTURE(refused.err);
    CHECK(contains(refused.err, "wants a certificate of the client; --cert and --key give one"));
    CHECK(put(strict.endpoint() + "," + open.endpoint(), nullptr).exit == 0);
    const auto unknown = other.issue("DNS:client");
    CHECK(contains(put(strict.endpoint(), &unknown).err, "refuses the client's certificate in "));
    const auto known = authority.issue("DNS:client");
    CHECK(put(strict.endpoint(), &known).exit == 0);
    CHECK(strict.requests().back().find("/v3/kv/put") != std::string::npos);
  }
}

TEST_CASE("a server without TLS is recognised, whether it answers, hangs up or waits") {
  OneConnection answering([](int client) {
    constexpr std::string_view text = "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n";
    ::send(client, text.data(), text.size(), MSG_NOSIGNAL);
    ::shutdown(client, SHUT_WR);
    char rest[4096];
    while (::recv(client, rest, sizeof rest, 0) > 0) {
    }
    ::close(client);
  });
  OneConnection closing([](int client) { ::close(client); });
  OneConnection waiting([](int client) {
    char rest[4096];
    while (::recv(client, rest, sizeof rest, 0) > 0) {
    }
    ::close(client);
  });
  for (const auto* server : {&answering, &closing, &waiting}) {
    const auto put = run({"put", "k", "v", "--timeout", "300ms", "--endpoints", "https://" + server->endpoint()});
    CHECK(put.exit == CliExit::unreachable);
    CHECK(contains(put.err, "write the endpoint as http://" + server->endpoint()));
  }
}

TEST_CASE("a request without TLS to a server with TLS says how to ask") {
  const TestAuthority authority("ca");
  ScriptedServer server({""}, server_with(authority.issue("IP:127.0.0.1")));
  CHECK(contains(run({"get", "k", "--endpoints", server.endpoint()}).err, "write https:// before the endpoint"));
}

TEST_CASE("a server that refuses a long request in TLS and closes does not end the command with a signal") {
  const Folder folder;
  const TestAuthority authority("ca");
  const auto context = server_with(authority.issue("IP:127.0.0.1"));
  OneConnection server([&](int accepted) {
    ServedClient client(accepted, context.get());
    client.send(answer(413, R"({"code":8,"message":"too large"})"));
    client.end();
  });
  const auto put = run({"put", "k", std::string(12'000'000, 'v'), "--cacert",
                        folder.write("ca.pem", authority.certificate_pem()), "--endpoints", server.endpoint()});
  CHECK(put.exit == CliExit::refused);
  CHECK(contains(put.err, "too large"));
}

TEST_CASE("files that cannot be used are wrong usage: nothing is sent") {
  const Folder folder;
  const TestAuthority authority("ca");
  const auto own = authority.issue("DNS:client"), other = authority.issue("DNS:client");
  const auto cert = folder.write("cert.pem", own.certificate_pem);
  const auto key = folder.write("key.pem", own.key_pem);
  const auto other_key = folder.write("other.pem", other.key_pem);
  const auto text = folder.write("text.pem", "no certificate");
  const auto damaged = folder.write("damaged.pem", own.certificate_pem.substr(0, 200));
  const auto large = folder.write("large.pem", std::string(tls_file_bytes_max + 1, '\n'));
  const auto encrypted = folder.write(
      "encrypted.pem", "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
  struct Wrong {
    std::vector<std::string> flags;
    std::string problem;
  };
  const std::vector<Wrong> wrong{
      {{"--cacert", "/nowhere/ca.pem"}, "/nowhere/ca.pem cannot be read: No such file"},
      {{"--cacert", large}, "larger than"},
      {{"--cacert", text}, "holds no certificate"},
      {{"--cacert", key}, "holds no certificate"},
      {{"--cacert", damaged}, "or a damaged one"},
      {{"--cert", cert, "--key", "/nowhere/key.pem"}, "--key: /nowhere/key.pem cannot"},
      {{"--cert", cert, "--key", other_key}, "does not fit the first certificate in " + cert},
      {{"--cert", cert, "--key", cert}, "holds no private key"},
      {{"--cert", cert, "--key", encrypted}, "has a password"},
      {{"--cert", text, "--key", key}, "--cert: " + text + " holds no certificate"}};
  for (const auto& [flags, problem] : wrong) {
    CAPTURE(problem);
    for (const std::string command : {"members", "txn"}) {
      std::vector<std::string> arguments{command, "--endpoints", "https://127.0.0.1:1"};
      arguments.insert(arguments.end(), flags.begin(), flags.end());
      const auto refused = run(arguments);
      CHECK(refused.exit == (command == "txn" ? 128 : 2));
      CHECK(contains(refused.err, problem));
    }
  }
}
