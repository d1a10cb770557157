// Runs a command in the test's process, and keeps what it prints.
#pragma once

#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>
#include <utility>

#include "catch.hpp"
#include "cli/commands.hpp"
#include "client/scripted_server.hpp"

namespace whitewater::cli {

using client::answer;
using client::LoopbackPort;
using client::ScriptedServer;

// What is written to a stream of this process while the object lives.
class Captured {
 public:
  explicit Captured(std::FILE* stream) : stream_(stream) {
    const int file = ::mkstemp(path_);
    REQUIRE(file >= 0);
    std::fflush(stream_);
    saved_ = ::dup(::fileno(stream_));
    ::dup2(file, ::fileno(stream_));
    ::close(file);
  }
  ~Captured() { take(); }
  Captured(const Captured&) = delete;
  Captured& operator=(const Captured&) = delete;

  std::string take() {
    if (saved_ < 0) return {};
    std::fflush(stream_);
    ::dup2(saved_, ::fileno(stream_));
    ::close(std::exchange(saved_, -1));
    std::ostringstream text;
    text << std::ifstream(path_).rdbuf();
    ::unlink(path_);
    return text.str();
  }

 private:
  std::FILE* stream_;
  char path_[32] = "/tmp/whitewater_cli_test_XXXXXX";
  int saved_ = -1;
};

struct Run {
  int exit = -1;
  std::string out;
  std::string err;
};

// `serve` starts no member: its exit code is -1.
inline Process test_process(const Environment& environment = {}) {
  return {.environment = [environment] { return environment; },
          .data_dir = [] { return "/default"; },
          .serve = [] { return -1; },
          .describe_place = [](const options::Options&) { return "nowhere"; }};
}

inline Run run(const Words& arguments, const Environment& environment = {}) {
  Captured out(stdout);
  Captured err(stderr);
  const int exit = run_command_line(arguments, test_process(environment));
  return {exit, out.take(), err.take()};
}

struct Exchange : Run {
  std::string request;  // the first one: its method, its path and its body
};

// Runs it against a server that answers once, with this body.
inline Exchange run_against(const std::string& body, Words arguments) {
  ScriptedServer server({answer(200, body)});
  arguments.insert(arguments.begin(), {"--endpoints", server.endpoint()});
  Exchange exchange{run(arguments), ""};
  if (server.requests().empty()) return exchange;
  const std::string request = server.requests().front();
  exchange.request = request.substr(0, request.find(" HTTP/1.1")) + " " + request.substr(request.find("\r\n\r\n") + 4);
  return exchange;
}

inline std::string sent_by(const Words& arguments) { return run_against("{}", arguments).request; }

}  // namespace whitewater::cli
