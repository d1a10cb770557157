// FakeHttp2: the server's side of gRPC on one connection, for FakeServer. No socket here.
#pragma once

#include <nghttp2/nghttp2.h>

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::bench {

class FakeHttp2 {
 public:
  // One message of a client.
  struct Call {
    std::int32_t stream = 0;
    std::string path;
    std::string message;
  };

  FakeHttp2();
  FakeHttp2(const FakeHttp2&) = delete;
  FakeHttp2& operator=(const FakeHttp2&) = delete;

  // Those that these bytes complete.
  std::vector<Call> take(std::string_view bytes);
  void answer(std::int32_t stream, std::string_view message, bool is_last = true);
  void refuse(std::int32_t stream, int code, const std::string& text);  // before any answer
  void say_good_bye();
  [[nodiscard]] std::string take_output();

 private:
  struct Callbacks;
  struct DeleteSession {
    void operator()(nghttp2_session* session) const { nghttp2_session_del(session); }
  };

  struct Stream {
    std::string path;
    std::string received;  // of a message that is not complete
    std::string unsent;
    bool has_head = false;
    bool is_ending = false;
  };

  std::map<std::int32_t, Stream> streams_;
  std::vector<Call> calls_;
  std::unique_ptr<nghttp2_session, DeleteSession> session_;
};

}  // namespace whitewater::bench
