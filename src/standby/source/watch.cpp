#include "standby/source/watch.hpp"

#include <boost/asio/post.hpp>

#include "api/proto/rpc.pb.h"
#include "api/request.hpp"
#include "base/protobuf.hpp"
#include "standby/source/requests.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

pb::WatchRequest watch_of_all_keys(kv::Revision from) {
  pb::WatchRequest request;
  pb::WatchCreateRequest& create = *request.mutable_create_request();
  create.set_key(std::string(1, '\0'));
  create.set_range_end(create.key());
  create.set_start_revision(from);
  return request;
}

// Returns the length of the prefix of `bytes` that consists of complete protobuf fields. Such a prefix can be parsed as
// a message by itself.
std::size_t size_of_whole_fields(std::string_view bytes) {
  std::size_t size = 0;
  for (std::string_view rest = bytes; base::take_field(rest);) size = bytes.size() - rest.size();
  return size;
}

}  // namespace

SourceWatch::SourceWatch(std::shared_ptr<Connection> connection, kv::Revision from)
    : connection_(std::move(connection)),
      call_(connection_->open("/etcdserverpb.Watch/Watch", watch_of_all_keys(from),
                              Connection::Call::Form::stream_in_parts)) {}

net::Awaitable<Answer<std::optional<WatchedChanges>>> SourceWatch::next(base::Duration time) {
  const auto part = co_await call_->next_part(net::now() + time);
  if (!part && call_->end()) co_return connection_->failure_of(call_->end());
  if (!part && !connection_->is_usable()) co_return Failure{Failure::Kind::out_of_step, {}};
  if (!part) co_return std::nullopt;
  if (!part->ends_message) co_await boost::asio::post(net::use_awaitable);
  unparsed_ += part->bytes;
  const std::size_t size = part->ends_message ? unparsed_.size() : size_of_whole_fields(unparsed_);
  pb::WatchResponse response;
  if (unparsed_.size() > net::grpc_answer_bytes_max ||
      !api::parse_message(std::string_view(unparsed_).substr(0, size), response))
    co_return connection_->malformed_answer();
  unparsed_.erase(0, size);
  if (response.canceled() && response.compact_revision() == 0)
    co_return connection_->failure_of_watch(response.cancel_reason());
  const bool is_fragment = is_continued_ || response.fragment();
  is_continued_ = is_fragment && !part->ends_message;
  co_return WatchedChanges{take_changes(response), is_fragment || !part->ends_message, response.compact_revision()};
}

}  // namespace whitewater::standby
