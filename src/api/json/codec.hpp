// The API's JSON codec, which converts any message of src/api/proto between JSON and protobuf's wire format. It behaves
// like etcd's gateway. It accepts both spellings of a field name, and writes the one from the .proto file. 64-bit
// numbers are strings, bytes are base64, and zero values are omitted. The codec does not validate what a message means.
// It does no I/O, and any thread may use it.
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

// The limit on the nesting depth of JSON objects and arrays. 128 nested transactions, which is more than any valid
// request has, need 386 levels.
inline constexpr std::size_t json_depth_max = 512;
// The limit on the total number of elements in all lists of a request. It is far above the usual limit on operations in
// a transaction. Its purpose is to bound the memory that a body full of empty operations can allocate.
inline constexpr std::size_t request_elements_max = 16'384;

// Converts the message at the start of `json` to protobuf's wire format. Any text after the message is ignored, and an
// empty text is an empty message. Unknown fields are skipped. A duplicate field or a second member of a oneof is
// rejected with InvalidArgument.
[[nodiscard]] boost::system::result<std::string, Status> from_json(const MessageType& type, std::string_view json,
                                                                   std::size_t elements_max = request_elements_max);

// Converts a protobuf message to JSON. `wire` must have been encoded by this program, so that the elements of each list
// are contiguous and no field is unknown.
[[nodiscard]] std::string to_json(const MessageType& type, std::string_view wire);

// The streaming form of to_json(), for a message that arrives in pieces and is never in memory all at once.
class JsonEncoder {
 public:
  // The encoder appends the message's JSON to the text in `before`.
  explicit JsonEncoder(const MessageType& type, std::string before = {});

  // Consumes and encodes bytes from `piece` until it is empty or text() has grown to about `text_bytes_max`. A piece
  // must end either between two fields, at any depth, or directly after the length of a field.
  void add(std::string_view& piece, std::size_t text_bytes_max = std::numeric_limits<std::size_t>::max());
  // Adds one value, which is already in JSON, to a field of the outermost message. The protobuf bytes passed to add()
  // so far must end after a complete top-level field.
  void add_text(const FieldType& field, std::string_view json);
  // Completes the JSON text. Call it after the last piece.
  void end();
  // Returns the JSON that has been produced so far. The caller may remove text from it at any time.
  [[nodiscard]] std::string& text() { return text_; }

 private:
  struct Level {
    const MessageType* type;
    // The offset at which this message ends, counted like `position_`.
    std::uint64_t end;
    const FieldType* last = nullptr;  // The field of this message that was written last.
  };

  void add_field(std::string_view& piece);
  void add_content(std::string_view& piece, std::size_t text_bytes_max);
  void begin_value(const FieldType& field);
  void close_level();

  std::string text_;
  boost::container::small_vector<Level, 6> levels_;
  std::uint64_t position_ = 0;  // The number of protobuf bytes consumed so far.
  // The field whose length has been read and whose content comes next, or null if there is no such field.
  const FieldType* content_ = nullptr;
  std::uint64_t content_end_ = 0;
};

}  // namespace whitewater::api
