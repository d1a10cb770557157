// Why io_uring is refused, told apart.
#include "net/reactor_probe.hpp"

#include <cerrno>

#include "catch.hpp"

using namespace whitewater::net;

TEST_CASE("each refusal of io_uring is named by its cause") {
  CHECK(classify_uring_setup_error(EPERM, "0", 2).cause == UringCause::seccomp);
  CHECK(classify_uring_setup_error(EPERM, "", 2).cause == UringCause::seccomp);
  CHECK(classify_uring_setup_error(EPERM, "1", 0).cause == UringCause::sysctl);
  CHECK(classify_uring_setup_error(EPERM, "2\n", 2).cause == UringCause::sysctl);
  CHECK(classify_uring_setup_error(ENOSYS, "", 0).cause == UringCause::kernel);
  CHECK(classify_uring_setup_error(ENOSYS, "", 2).cause == UringCause::kernel);
  CHECK(classify_uring_setup_error(ENOSYS, "0", 2).cause == UringCause::seccomp);
  CHECK(classify_uring_setup_error(ENOMEM, "0", 0).cause == UringCause::memlock);
  CHECK(classify_uring_setup_error(EMFILE, "0", 0).cause == UringCause::other);
}

TEST_CASE("every refusal of io_uring says that epoll is used, and each cause has its own next step") {
  for (const int error : {EPERM, ENOSYS, ENOMEM, EMFILE}) {
    for (const char* sysctl_value : {"", "0", "1", "2"}) {
      const auto probe = classify_uring_setup_error(error, sysctl_value, 2);
      CHECK(!probe.ok());
      CHECK(probe.text.find("using epoll") != std::string::npos);
      CHECK(!next_step(probe.cause).empty());
    }
  }
  const auto mentions = [](UringCause cause, std::string_view word) {
    return next_step(cause).find(word) != std::string_view::npos;
  };
  CHECK(mentions(UringCause::seccomp, "seccomp profile"));
  CHECK(mentions(UringCause::sysctl, "kernel.io_uring_disabled"));
  CHECK(mentions(UringCause::kernel, "newer kernel"));
  CHECK(mentions(UringCause::opcode, "newer kernel"));
  CHECK(mentions(UringCause::memlock, "LimitMEMLOCK"));
  CHECK_FALSE(mentions(UringCause::memlock, "seccomp"));
}

TEST_CASE("the io_uring of Linux before 5.13 is not taken") {
  // The features that 5.10, 5.12 and 5.13 report.
  CHECK(judge_uring_features(0x7f).cause == UringCause::burst);
  CHECK(judge_uring_features(0x3ff).text.find("before Linux 5.13") != std::string::npos);
  CHECK(judge_uring_features(0x7ff).ok());
  CHECK(!next_step(UringCause::burst).empty());
}

TEST_CASE("the probe answers on this machine, with a text either way") {
  const auto probe = probe_uring();
  CHECK(!probe.text.empty());
  CHECK(probe.ok() == next_step(probe.cause).empty());
}
