// The lengths in a request are checked before protobuf takes memory for them.
#include "api/request.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include "api/proto/auth.pb.h"
#include "api/proto/rpc.pb.h"
#include "catch.hpp"

namespace whitewater::api {
namespace {

// A field with its true length, which is below 128.
std::string field(int number, const std::string& content) {
  return std::string{static_cast<char>(number << 3 | 2), static_cast<char>(content.size())} + content;
}

// A field that claims 128 MiB and has nothing.
std::string overlong(int number) { return static_cast<char>(number << 3 | 2) + std::string("\x80\x80\x80\x40"); }

bool holds(const std::string& type, const std::string& bytes) {
  return check_message(message_type("etcdserverpb." + type), bytes) == Soundness::sound;
}

TEST_CASE("a length beyond the end is found at every depth of a request") {
  CHECK_FALSE(holds("PutRequest", overlong(1)));
  CHECK_FALSE(holds("TxnRequest", field(1, overlong(3))));                      // the key of a compare
  CHECK_FALSE(holds("TxnRequest", field(2, overlong(2))));                      // a put
  CHECK_FALSE(holds("TxnRequest", field(3, field(4, field(2, overlong(1))))));  // a range in an inner transaction
  CHECK_FALSE(holds("TxnRequest", field(2, overlong(2)) + field(2, "")));       // a good operation follows
  CHECK_FALSE(holds("WatchRequest", field(1, overlong(1))));
  CHECK_FALSE(holds("AuthRoleGrantPermissionRequest", field(2, overlong(2))));  // a type of another file
}

// Protobuf completes a tag that is cut short with whatever lies behind the message, and reads a length from there too.
TEST_CASE("every byte of a request belongs to a whole field") {
  CHECK_FALSE(holds("PutRequest", field(1, "key") + "\x8a\x8a"));
  CHECK_FALSE(holds("TxnRequest", field(2, "\x8a") + field(9, "\x01\x80\x80\x80\x40")));
  CHECK_FALSE(holds("PutRequest", field(1, "key") + '\0'));
  CHECK_FALSE(holds("PutRequest", std::string(1, 9 << 3 | 3)));  // a group without its end
}

TEST_CASE("values, unknown fields and groups may hold any bytes") {
  CHECK(holds("TxnRequest", field(2, field(2, field(2, overlong(1))))));
  CHECK(holds("TxnRequest", field(9, overlong(1))));
  const std::string group_begin(1, 9 << 3 | 3);
  const std::string group_end(1, 9 << 3 | 4);
  CHECK(holds("TxnRequest", group_begin + field(2, overlong(2)) + group_end));
  CHECK_FALSE(holds("TxnRequest", group_begin + group_end + field(2, overlong(2))));
}

TEST_CASE("the check of lengths goes as deep as protobuf does, and no deeper") {
  etcdserverpb::TxnRequest txn;
  etcdserverpb::TxnRequest* innermost = &txn;
  for (int depth = 0; depth < message_depth_max; depth += 2)
    innermost = innermost->add_success()->mutable_request_txn();
  etcdserverpb::TxnRequest parsed;
  CHECK(parse_message(txn.SerializeAsString(), parsed));
  innermost->add_success();
  CHECK_FALSE(holds("TxnRequest", txn.SerializeAsString()));
}

TEST_CASE("a string that is not UTF-8 is refused without a line on stderr") {
  const int file = ::memfd_create("stderr", 0);
  const int original = ::dup(STDERR_FILENO);
  REQUIRE(::dup2(file, STDERR_FILENO) == STDERR_FILENO);
  etcdserverpb::AuthUserGetRequest request;
  const bool is_parsed = parse_message(field(1, "\xff"), request);
  ::dup2(original, STDERR_FILENO);
  CHECK_FALSE(is_parsed);
  CHECK(::lseek(file, 0, SEEK_END) == 0);
  ::close(file);
  ::close(original);
}

TEST_CASE("the elements of all lists are counted before protobuf takes memory for them") {
  const Method& method = *find_method("/etcdserverpb.KV/Txn");
  etcdserverpb::TxnRequest txn;
  etcdserverpb::TxnRequest& inner = *txn.add_failure()->mutable_request_txn();
  for (int i = 1; i < 32'768; ++i) inner.add_success();
  CHECK(decode_request(method, txn.SerializeAsString()).has_value());
  txn.add_compare();
  CHECK(decode_request(method, txn.SerializeAsString()).error() == to_status(Error::too_many_operations));
}

}  // namespace
}  // namespace whitewater::api
