// The table that maps each error to its gRPC code, its HTTP status and etcd's exact message. Clients compare the
// messages, so the strings are part of etcd's v3 API. Both the JSON and the gRPC gateway use the table. It has no
// state, and any thread may use it. The store, the replica and the request decoder decide which error applies.
#pragma once

#include <boost/system/error_code.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "api/http_answer.hpp"
#include "kv/types.hpp"

namespace whitewater::api {

enum class GrpcCode : std::uint8_t {
  ok = 0,
  canceled = 1,
  unknown = 2,
  invalid_argument = 3,
  deadline_exceeded = 4,
  not_found = 5,
  already_exists = 6,
  permission_denied = 7,
  resource_exhausted = 8,
  failed_precondition = 9,
  aborted = 10,
  out_of_range = 11,
  unimplemented = 12,
  internal = 13,
  unavailable = 14,
  data_loss = 15,
  unauthenticated = 16,
};
inline constexpr std::size_t grpc_code_count = 17;

[[nodiscard]] int http_status(GrpcCode code);
// Returns the name of the code, such as "InvalidArgument". The metrics use it as the value of the label grpc_code.
[[nodiscard]] std::string_view describe(GrpcCode code);

// Every error that etcd's clients know, grouped by gRPC code.
enum class Error : std::uint8_t {
  // These errors have the gRPC code InvalidArgument.
  key_not_provided,
  key_not_found,
  value_provided,
  lease_provided,
  too_many_operations,
  duplicate_key,
  invalid_client_api_version,
  invalid_sort_option,
  invalid_member_urls,
  request_too_large,
  user_name_empty,
  role_name_empty,
  authentication_failed,
  permission_not_given,
  invalid_auth_management,
  old_auth_revision,
  wrong_downgrade_target_format,
  invalid_downgrade_target,
  // These errors have the gRPC code OutOfRange.
  compacted,
  future_revision,
  lease_ttl_too_large,
  // These errors have the gRPC code ResourceExhausted.
  no_space,
  too_many_requests,
  // These errors have the gRPC code NotFound.
  lease_not_found,
  member_not_found,
  // These errors have the gRPC code FailedPrecondition.
  lease_exists,
  member_id_exists,
  peer_urls_exist,
  not_enough_started_members,
  member_not_learner,
  learner_not_ready,
  too_many_learners,
  cluster_id_mismatch,
  root_user_missing,
  root_role_missing,
  user_exists,
  user_not_found,
  role_exists,
  role_not_found,
  role_not_granted,
  permission_not_granted,
  auth_not_enabled,
  not_leader,
  not_capable,
  not_supported_for_learner,
  bad_leader_transferee,
  cluster_version_unavailable,
  downgrade_in_progress,
  no_inflight_downgrade,
  // These two errors have the gRPC codes PermissionDenied and Unauthenticated, respectively.
  permission_denied,
  invalid_auth_token,
  // These errors have the gRPC code Unavailable.
  no_leader,
  leader_changed,
  stopped,
  timed_out,
  timed_out_leader_failure,
  timed_out_connection_lost,
  timed_out_apply,
  unhealthy_cluster,
  // This error has the gRPC code DataLoss.
  corrupt_cluster,
  // In etcd, these errors come from grpc-go itself, so their messages lack the prefix "etcdserver: ".
  deadline_exceeded,
  canceled,
};

struct ErrorRow {
  Error error;
  GrpcCode code;
  std::string_view message;  // The message as it is sent, including the prefix "etcdserver: " if it has one.
};
// Returns one row for each Error, in the order of the enum.
[[nodiscard]] std::span<const ErrorRow> error_table();
[[nodiscard]] const ErrorRow& error_row(Error error);
// Returns the Error whose standard message is a suffix of `message`, or nullopt if none matches. etcd's API identifies
// its errors only by their messages.
[[nodiscard]] std::optional<Error> decode_error(std::string_view message);

// An error that is sent to a client. `message` owns its text, because it may include data such as sizes or positions.
// Clients compare etcd's standard messages exactly, so any further explanation of such a message goes into `reason`,
// which etcd's clients ignore.
struct Status {
  GrpcCode code = GrpcCode::ok;
  std::string message;
  std::string reason = {};
  bool operator==(const Status&) const = default;
};
[[nodiscard]] Status to_status(Error error);
[[nodiscard]] Status to_status(kv::ErrorCode error);
[[nodiscard]] Status to_status(const kv::OverQuota& refusal);
// Converts a base::Errc or a system error to a Status. If the outcome of the request is unknown, the result is one of
// the "request timed out" errors, and never a message that suggests that a retry is safe.
[[nodiscard]] Status to_status(boost::system::error_code error);

// Returns the JSON body {"error":"…","code":N,"message":"…"}, which has the fields of both etcd 3.5 and 3.6. The field
// "reason" is added if the status has a reason.
[[nodiscard]] std::string encode_error(const Status& status);

[[nodiscard]] HttpAnswer to_answer(const Status& status);

}  // namespace whitewater::api
