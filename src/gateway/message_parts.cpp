#include "gateway/message_parts.hpp"

#include "gateway/grpc_messages.hpp"

namespace whitewater::gateway {
namespace {

// Gives `visit` the number and the content of each field that has a length. False unless all bytes are whole fields.
// Fields in a group are left out: no message here has groups, so protobuf skips them too.
template <class Visit>
bool visit_fields(std::string_view bytes, const Visit& visit) {
  google::protobuf::io::CodedInputStream input(reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                               static_cast<int>(bytes.size()));
  int open_groups = 0;
  while (static_cast<std::size_t>(input.CurrentPosition()) < bytes.size()) {
    const std::uint32_t tag = input.ReadTag();
    if (tag == 0) return false;
    std::uint64_t number = 0;
    std::uint32_t size_bytes = 0;
    switch (tag & 7) {
      case 0:
        if (!input.ReadVarint64(&number)) return false;
        break;
      case 1:
        if (!input.Skip(8)) return false;
        break;
      case 2: {
        if (!input.ReadVarint32(&size_bytes)) return false;
        const auto begin = static_cast<std::size_t>(input.CurrentPosition());
        if (!input.Skip(static_cast<int>(size_bytes))) return false;
        if (open_groups == 0) visit(tag >> 3, bytes.substr(begin, size_bytes));
        break;
      }
      case 3:
        ++open_groups;
        break;
      case 4:
        if (--open_groups < 0) return false;
        break;
      case 5:
        if (!input.Skip(4)) return false;
        break;
      default:
        return false;
    }
  }
  return open_groups == 0;
}

// Compares and operations of all levels that protobuf would parse.
std::size_t count_txn_elements(std::string_view txn, int depth) {
  std::size_t count = 0;
  visit_fields(txn, [&](std::uint32_t list, std::string_view element) {
    ++count;
    if (list == etcdserverpb::TxnRequest::kCompareFieldNumber || depth > message_depth_max) return;
    visit_fields(element, [&](std::uint32_t kind, std::string_view request) {
      if (kind == etcdserverpb::RequestOp::kRequestTxnFieldNumber) count += count_txn_elements(request, depth + 2);
    });
  });
  return count;
}

}  // namespace

bool holds_its_fields(std::string_view bytes, const api::MessageType& type, int depth) {
  if (depth > message_depth_max) return false;
  bool do_inner_hold = true;
  const bool holds = visit_fields(bytes, [&](std::uint32_t number, std::string_view content) {
    const api::FieldType* field = type.field(number);
    const api::MessageType* inner = field != nullptr ? field->message : nullptr;
    if (inner != nullptr && do_inner_hold) do_inner_hold = holds_its_fields(content, *inner, depth + 1);
  });
  return holds && do_inner_hold;
}

bool has_too_many_operations(std::string_view txn) {
  constexpr std::size_t elements_max = 32'768;  // the largest --max-txn-ops
  return txn.size() > 2 * elements_max && count_txn_elements(txn, 0) > elements_max;
}

}  // namespace whitewater::gateway
