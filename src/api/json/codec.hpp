// The one JSON codec of the API: from JSON to protobuf's wire format and back, for any message of src/api/proto. It
// follows etcd's gateway: both spellings of a name are read and the .proto's is written, 64-bit numbers are strings,
// bytes are base64, and zero values are left out. Pure, any thread. It does not judge the meaning of a message.
#pragma once

#include <boost/container/small_vector.hpp>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

#include "api/descriptors.hpp"
#include "api/errors.hpp"
#include "base/result.hpp"

namespace whitewater::api {

// Levels of objects and arrays in a text. 128 nested transactions, more than any valid request, need 386.
inline constexpr std::size_t json_depth_max = 512;
// Elements of all lists of a request together. Far over the usual limit on transactions: it bounds what a body full of
// empty operations can allocate.
inline constexpr std::size_t request_elements_max = 16'384;

// The message that `json` begins with; what follows it is ignored, and an empty text is an empty message. Unknown fields
// are skipped. Duplicates and second members of a oneof are refused, as invalid arguments.
[[nodiscard]] boost::system::result<std::string, Status> from_json(const MessageType& type, std::string_view json,
                                                                   std::size_t elements_max = request_elements_max);

// `wire` is a message that this program has written: the elements of a list stand together, and no field is unknown.
[[nodiscard]] std::string to_json(const MessageType& type, std::string_view wire);

// to_json() for a message that comes in pieces, and is never in memory as a whole.
class JsonEncoder {
 public:
  // The message's text is appended to `before`.
  explicit JsonEncoder(const MessageType& type, std::string before = {});

  // Takes bytes from `piece` until it is empty or text() has about `text_bytes_max`. A piece ends between two fields, at
  // any depth, or behind the length of a field.
  void add(std::string_view& piece, std::size_t text_bytes_max = std::numeric_limits<std::size_t>::max());
  // Between two pieces: one value of a field of the outermost message, which is JSON already.
  void add_text(const FieldType& field, std::string_view json);
  // Behind the last piece.
  void end();
  // What has been encoded. The caller may take from it at any time.
  [[nodiscard]] std::string& text() { return text_; }

 private:
  struct Level {
    const MessageType* type;
    std::uint64_t end;                // as position_
    const FieldType* last = nullptr;  // field of this message
  };

  void add_field(std::string_view& piece);
  void add_content(std::string_view& piece, std::size_t text_bytes_max);
  void begin_value(const FieldType& field);
  void close_level();

  std::string text_;
  boost::container::small_vector<Level, 6> levels_;
  std::uint64_t position_ = 0;          // in the message
  const FieldType* content_ = nullptr;  // the field whose content comes next
  std::uint64_t content_end_ = 0;
};

}  // namespace whitewater::api
