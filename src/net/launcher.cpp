#include "net/launcher.hpp"

#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdlib>
#include <cstring>

#include "base/error.hpp"
#include "net/reactor_probe.hpp"
#include "net/timer.hpp"

namespace whitewater::net {
namespace {

// Set only between the two executables. Their names have no option's prefix, so that nobody takes them for options.
constexpr const char* reason_variable = "_WHITEWATER_REACTOR_REASON";
constexpr const char* step_variable = "_WHITEWATER_REACTOR_NEXT_STEP";
constexpr const char* epoll_executable = "whitewater-epoll";

std::string own_directory() {
  char path[PATH_MAX];
  const ssize_t size = ::readlink("/proc/self/exe", path, sizeof path - 1);
  if (size <= 0) return ".";
  const std::string text(path, static_cast<std::size_t>(size));
  return text.substr(0, text.find_last_of('/'));
}

[[noreturn]] void become_epoll(char** argv, const std::string& reason, UringCause cause) {
  const std::string executable = own_directory() + "/" + epoll_executable;
  ::setenv(reason_variable, reason.c_str(), 1);
  ::setenv(step_variable, std::string(next_step(cause)).c_str(), 1);
  ::execv(executable.c_str(), argv);
  throw base::FatalError(base::ExitCode::failure, "io_uring cannot be used (" + reason + ") and " + executable +
                                                      " cannot be run: " + std::strerror(errno) +
                                                      "; install it beside this executable");
}

std::string text_of(const char* variable) {
  const char* text = std::getenv(variable);
  return text != nullptr ? text : "";
}

// Asio sets up its ring with the first object that needs it, so that is where a refusal shows.
UringProbe probe_ring(IoContext& context) {
  try {
    const Timer first(context.get_executor());
    return {};
  } catch (const boost::system::system_error& error) {
    const bool is_memory = error.code() == boost::system::errc::not_enough_memory;
    return {
        is_memory ? UringCause::memlock : UringCause::other,
        std::string("the ring of the event loop cannot be made: ") + error.code().message() +
            (is_memory ? " (the locked memory, ulimit -l, that all processes of this user on the machine share)" : "")};
  }
}

}  // namespace

Reactor choose_reactor(ReactorChoice wanted, char** argv) {
  if (reactor_name() == "epoll") {
    const std::string reason = text_of(reason_variable);
    if (reason.empty() && wanted == ReactorChoice::uring) {
      throw base::FatalError(base::ExitCode::failure,
                             "this executable is built for epoll; run `whitewater` for --reactor uring");
    }
    return {std::make_unique<IoContext>(1), reason.empty() ? "this executable is built for epoll" : reason,
            text_of(step_variable)};
  }
  if (wanted == ReactorChoice::epoll) become_epoll(argv, "--reactor epoll", UringCause::ok);
  UringProbe probe = probe_uring();
  Reactor reactor{std::make_unique<IoContext>(1),
                  wanted == ReactorChoice::uring ? "--reactor uring" : "the start-up probe succeeded",
                  {}};
  if (wanted == ReactorChoice::uring && probe.cause == UringCause::burst) {
    reactor.reason += ", although before Linux 5.13 a burst can cut connections";
    probe = {};
  }
  if (probe.ok()) probe = probe_ring(*reactor.context);
  if (probe.ok()) return reactor;
  if (wanted == ReactorChoice::uring) {
    throw base::FatalError(base::ExitCode::failure, "--reactor uring, but " + probe.text + ". To use it, " +
                                                        std::string(next_step(probe.cause)));
  }
  become_epoll(argv, probe.text, probe.cause);
}

}  // namespace whitewater::net
