#include "client/request.hpp"

#include <boost/json/parse.hpp>
#include <utility>

#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace whitewater::client {
namespace {

struct Refusal {
  std::string message;
  std::string reason;  // The explanation that a Whitewater member adds to etcd's error message.
};

Refusal refusal_of(unsigned status, std::string_view body) {
  const boost::json::object object = object_in(body);
  auto message = base::text_of(object, "message");
  if (message.empty()) message = base::text_of(object, "error");
  if (!message.empty()) return {std::move(message), base::text_of(object, "reason")};
  if (base::trimmed(body).starts_with('<')) {
    return {"HTTP " + std::to_string(status) + " with a web page: no member of a cluster answers there, but another " +
                "program. --endpoints or WHITEWATER_ENDPOINTS says where the members are",
            ""};
  }
  constexpr std::size_t shown_bytes_max = 200;
  std::string text = "HTTP " + std::to_string(status);
  if (!body.empty()) text.append(": ").append(body.substr(0, shown_bytes_max));
  while (text.ends_with('\n')) text.pop_back();
  return {std::move(text), ""};
}

}  // namespace

std::string prefix_range_end(std::string_view prefix) {
  const std::string whole_store(1, '\0');
  const std::string end = base::end_of_prefix(std::string(prefix));
  return prefix == whole_store || end.empty() ? whole_store : end;
}

ServerAnswer judge_answer(bool is_write, unsigned status, std::string_view body) {
  if (status == 200) return {AnswerMeaning::success, ""};
  const auto [message, reason] = refusal_of(status, body);
  ServerAnswer answer{AnswerMeaning::refused, reason.empty() ? message : message + ": " + reason,
                      api::decode_error(message), status == 404 && message.ends_with("404 page not found")};
  // decode_error() also accepts a message that only ends with the error, such as a proxy's. That is no proof that
  // nothing was changed, so the decisions below need the exact message.
  const auto is = [text = std::string_view(message)](api::Error error) {
    return text == api::error_row(error).message;
  };
  // These refusals come before anything is proposed, and another member can still serve the request. The last two
  // messages are compared as text, because only Whitewater sends them and api::Error lists only etcd's errors.
  if (is(api::Error::no_leader) || is(api::Error::not_leader) || is(api::Error::too_many_requests) ||
      message == "etcdserver: authentication is being enabled; try again" ||
      message == "HTTP 503: too many connections") {
    answer.meaning = AnswerMeaning::try_another;
  } else if (is(api::Error::unhealthy_cluster)) {
    // This error means that a membership change was refused before anything was appended to the log.
    answer.meaning = AnswerMeaning::refused;
  } else if (status >= 500 && status != 501) {
    answer.meaning = is_write ? AnswerMeaning::outcome_unknown : AnswerMeaning::try_another;
  }
  return answer;
}

boost::json::object object_in(std::string_view body) {
  boost::system::error_code error;
  boost::json::value document = boost::json::parse(body, error);
  return document.is_object() ? std::move(document.get_object()) : boost::json::object();
}

}  // namespace whitewater::client
