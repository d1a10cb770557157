// Base64 as the gateway of etcd's v3 API reads and writes it. Output uses the standard alphabet with padding. Input may
// use the standard or the URL-safe alphabet, with or without padding. No packaged library accepts exactly this mixture.
// The functions do no I/O, and any thread may call them.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace whitewater::api {

[[nodiscard]] constexpr std::size_t base64_size_bytes(std::size_t decoded_bytes) { return (decoded_bytes + 2) / 3 * 4; }
void append_base64(std::string& out, std::string_view bytes);

// Decodes `text` into `out`, replacing its content. Returns false if the text is invalid, which leaves `out`
// unspecified. The rules are those of Go's decoder, as protobuf's JSON mapping uses it:
// - A single "-" or "_" selects the URL-safe alphabet for the whole text.
// - Padding is required exactly when the length is a multiple of four.
// - Line breaks are skipped, but they count towards that length.
// - Unused bits of the last character are ignored.
[[nodiscard]] bool decode_base64(std::string_view text, std::string& out);

}  // namespace whitewater::api
