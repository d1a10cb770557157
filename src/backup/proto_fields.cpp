#include "backup/proto_fields.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <array>
#include <climits>

namespace whitewater::backup {
namespace {

using Wire = google::protobuf::internal::WireFormatLite;

void append_varint(std::string& message, std::uint64_t value) {
  std::array<std::uint8_t, 10> bytes{};
  auto* end = google::protobuf::io::CodedOutputStream::WriteVarint64ToArray(value, bytes.data());
  message.append(bytes.data(), end);
}

}  // namespace

bool for_each_field(std::string_view message, const std::function<void(const ProtoField&)>& visit) {
  if (message.size() > INT_MAX) return false;
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const std::uint8_t*>(message.data()),
                                            static_cast<int>(message.size()));
  const auto rest = [&] { return message.substr(static_cast<std::size_t>(in.CurrentPosition())); };
  while (!rest().empty()) {
    const std::uint32_t tag = in.ReadTag();
    ProtoField field{Wire::GetTagFieldNumber(tag)};
    if (field.number == 0) return false;
    if (Wire::GetTagWireType(tag) == Wire::WIRETYPE_VARINT) {
      if (!in.ReadVarint64(&field.integer)) return false;
    } else if (Wire::GetTagWireType(tag) == Wire::WIRETYPE_LENGTH_DELIMITED) {
      std::uint64_t size = 0;
      if (!in.ReadVarint64(&size) || size > rest().size()) return false;
      field.bytes = rest().substr(0, size);
      in.Skip(static_cast<int>(size));
    } else if (!Wire::SkipField(&in, tag)) {
      return false;
    }
    visit(field);
  }
  return true;
}

void append_field(std::string& message, int number, std::int64_t integer) {
  if (integer == 0) return;
  append_varint(message, Wire::MakeTag(number, Wire::WIRETYPE_VARINT));
  append_varint(message, static_cast<std::uint64_t>(integer));
}

void append_field(std::string& message, int number, std::string_view bytes) {
  append_varint(message, Wire::MakeTag(number, Wire::WIRETYPE_LENGTH_DELIMITED));
  append_varint(message, bytes.size());
  message.append(bytes);
}

}  // namespace whitewater::backup
