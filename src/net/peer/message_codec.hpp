// These functions encode and decode a core::Message in the format of docs/internals/wire-protocol.md. They do no I/O.
// The decoder is safe on arbitrary input: it checks every count and length against the limits in core/messages.hpp
// before it allocates memory. A decoded message satisfies the invariants of its type, such as contiguous entries and
// valid enumerators. The payloads of decoded entries are slices of one shared buffer per frame.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/error.hpp"
#include "core/messages.hpp"

namespace whitewater::net {

// The output of the message encoder. The encoder appends small fields to inline_bytes(), and passes entry payloads to
// payload() so that large ones need not be copied.
class MessageSink {
 public:
  virtual ~MessageSink() = default;
  virtual std::string& inline_bytes() = 0;
  virtual void payload(const base::SharedBytes& bytes) = 0;
};

void encode_message(const core::Message& message, MessageSink& sink);
// Returns the size that `message` has when encoded, without encoding it.
[[nodiscard]] std::size_t encoded_size_bytes(const core::Message& message);

// SliceSource creates reference-counted slices of a frame's payload. If the payload has no owner, it is copied once,
// when the first slice is requested. A frame without entries therefore needs no copy, and a frame with a thousand
// entries needs only one.
class SliceSource {
 public:
  SliceSource(std::string_view bytes, std::shared_ptr<const void> owner) : bytes_(bytes), owner_(std::move(owner)) {}
  // Returns a reference-counted slice for `part`, which must lie within the bytes that were passed to the constructor.
  [[nodiscard]] base::SharedBytes slice(std::string_view part);

 private:
  std::string_view bytes_;
  std::shared_ptr<const void> owner_;
  const char* shared_begin_ = nullptr;
};

// Decodes one message. Fails with malformed, with limit_exceeded, or with unsupported_version if this binary does not
// know the kind of message.
[[nodiscard]] base::Result<core::Message> decode_message(std::string_view bytes, SliceSource& slices);
// Decodes the payload of a `messages` frame, which is a sequence of { u32 length, message }, and appends the messages
// to `out`.
[[nodiscard]] base::Result<void> decode_messages(std::string_view payload, const std::shared_ptr<const void>& owner,
                                                 std::vector<core::Message>& out);

}  // namespace whitewater::net
