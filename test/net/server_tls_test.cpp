// TLS on the port of everybody: what the files must be, and who gets through.
#include "net/server_tls.hpp"

#include <boost/asio/ssl.hpp>

#include <chrono>

#include "discovery/test_certificates.hpp"
#include "net/http/client.hpp"
#include "net/http_fixture.hpp"
#include "net/member_tls.hpp"

using namespace whitewater;
using namespace whitewater::net;
using fixture::run_on_reactor;

namespace {

TlsTexts texts_of(const discovery::TestAuthority& authority, const std::string& name, long seconds = 3600) {
  auto issued = authority.issue("DNS:" + name + ",IP:127.0.0.1", seconds);
  return {std::move(issued.certificate_pem), std::move(issued.key_pem), {}, {}};
}

ListenerOptions with_tls(const discovery::TestAuthority& authority) {
  ListenerOptions options;
  options.tls = [context = make_server_tls(texts_of(authority, "server")).context] { return context; };
  options.tls_timeout = base::milliseconds(300);
  return options;
}

// An HTTP server behind a listener that takes TLS.
struct TlsPort {
  TlsPort(Executor executor, const ListenerOptions& options, PortPolicy policy = {})
      : answers(1UL << 30),
        server(executor, handler, watchdog, answers),
        port(executor, {.peer = nullptr, .http1 = &server, .http2 = nullptr}, watchdog, options, policy) {}
  Watchdog watchdog;
  fixture::TellingHandler handler;
  MemoryShare answers;
  HttpServer server;
  fixture::Port port;
};

}  // namespace

TEST_CASE("files that make no TLS server are refused with what is wrong") {
  const discovery::TestAuthority authority("authority");
  const TlsTexts one = texts_of(authority, "one");
  const TlsTexts other = texts_of(authority, "other");
  const TlsContext good = make_server_tls({one.certificates, one.key, authority.certificate_pem(), {}});
  REQUIRE(good.context != nullptr);
  const auto now_s =
      std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch()).count();
  CHECK(good.expires_unix_s > now_s + 3500);
  CHECK(good.expires_unix_s < now_s + 3700);
  const auto problem_of = [](const TlsTexts& texts) {
    const TlsContext refused = make_server_tls(texts);
    CHECK(refused.context == nullptr);
    return refused.problem;
  };
  CHECK(problem_of({"", one.key, {}, {}}).starts_with("the certificate: "));
  CHECK(problem_of({one.certificates, "", {}, {}}).starts_with("the private key: "));
  CHECK(problem_of({one.certificates, other.key, {}, {}}).starts_with("the private key: "));
  CHECK(problem_of({one.certificates, one.key, "no authority", {}}).starts_with("the authorities: "));
  CHECK(problem_of({one.certificates, one.key, one.certificates, "no list"}).starts_with("the revocation list: "));
}

TEST_CASE("cipher suites have their standard names, and Go's") {
  const discovery::TestAuthority authority("authority");
  const TlsTexts texts = texts_of(authority, "server");
  const auto problem_with = [&](std::vector<std::string> suites) {
    return make_server_tls(texts, {"TLS1.2", "TLS1.2", std::move(suites)}).problem;
  };
  CHECK(problem_with({"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"}).empty());
  CHECK(problem_with({"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "RC4"}) == "cipher_suites: there is no RC4");
}

TEST_CASE("requests of any size go through TLS, one after the other on one connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    const discovery::TestAuthority authority("authority");
    TlsPort tls(executor, with_tls(authority));
    HttpClientConnection client(executor, {.host = "server"});
    const auto connected =
        co_await client.connect(tls.port.endpoint(), TlsServer{"server", authority.certificate_pem()});
    REQUIRE(connected.has_value());
    for (const std::string target : {"/a", "/large", "/b"}) {
      REQUIRE((co_await client.ask({.method = "GET", .target = target}, 2UL << 20)).has_value());
      REQUIRE((co_await client.read_body()).has_value());
      const HttpReply reply = client.take_reply();
      CHECK(reply.status == 200);
      CHECK(reply.body.size() == (target == "/large" ? 1UL << 20 : ("GET " + target + " ").size()));
    }
    client.close();
    co_await tls.port.stop();
  });
}

TEST_CASE("a client that expects another name does not connect, and a silent one does not stay") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    const discovery::TestAuthority authority("authority");
    TlsPort tls(executor, with_tls(authority));
    HttpClientConnection client(executor, {.host = "other"});
    CHECK((co_await client.connect(tls.port.endpoint(), TlsServer{"other", authority.certificate_pem()})).has_error());
    CHECK(co_await fixture::eventually([&] { return tls.port.listener.counters().failed_tls == 1; }));
    const auto started = now();
    CHECK(co_await fixture::talk(tls.port.endpoint(), std::string("\x16\x03\x01\x02\x00\x01", 6)) == "");
    CHECK(now() - started < base::seconds(3));
    CHECK(tls.port.listener.counters().sniff_timeouts == 1);
    co_await tls.port.stop();
  });
}

TEST_CASE("without TLS a client gets one answer at most, whatever it says of its connection") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    const std::string requests = "GET /livez HTTP/1.0\r\nConnection: keep-alive\r\n\r\nGET /data HTTP/1.0\r\n\r\n";
    ListenerOptions options = with_tls(discovery::TestAuthority("authority"));
    options.page_of = [](std::string_view method, std::string_view target) {
      return method == "GET" && target == "/livez" ? Page::monitoring : Page::other;
    };
    TlsPort own(executor, options, {.plain_clients = PlainText::of_this_machine});
    CHECK((co_await fixture::talk(own.port.endpoint(), requests)).find("GET /data") != std::string::npos);
    TlsPort tls(executor, options, {.plain_clients = PlainText::of_nobody});
    const std::string answers = co_await fixture::talk(tls.port.endpoint(), requests);
    CHECK(answers.find("GET /livez") != std::string::npos);
    CHECK(answers.find("GET /data") == std::string::npos);
    CHECK((co_await fixture::talk(tls.port.endpoint(), "GET /data HTTP/1.1\r\n\r\n")).starts_with("HTTP/1.1 403 "));
    CHECK((co_await fixture::talk(tls.port.endpoint(), "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).empty());
    co_await own.port.stop();
    co_await tls.port.stop();
  });
}

TEST_CASE("S66: a member that is no administrator keeps its connection, and each request on it is judged") {
  run_on_reactor([](Executor executor) -> Awaitable<void> {
    const SharedContext secret = make_member_tls({.secrets = std::string(32, 'a')}).context;
    ListenerOptions options;
    options.member_tls = [secret] { return secret; };
    options.page_of = [](std::string_view method, std::string_view target) {
      return method == "GET" && target == "/members" ? Page::of_members : Page::other;
    };
    TlsPort tls(executor, options, {.members_administer = false});
    HttpClientOptions as_member;
    as_member.tls = TlsServer{"", "", secret};
    HttpClient client(executor, tls.port.endpoint(), "member", as_member);
    HttpCall call;
    call.method = "GET";
    for (const std::string_view target : {"/members", "/members", "/data", "/data"}) {
      call.target = target;
      const auto reply = co_await client.call(call);
      const bool is_of_members = target == "/members";
      CHECK(client.is_connected() == is_of_members);
      CHECK(reply.value().status == (is_of_members ? 200 : 404));
      CHECK(reply.value().body.starts_with("a member's credential is no administrator") != is_of_members);
    }
    CHECK(tls.server.counters().connections == 1);
    co_await tls.port.stop();
  });
}
