#include "gateway/message_parts.hpp"

#include "gateway/grpc_messages.hpp"

namespace whitewater::gateway {
namespace {

// Gives `visit` the number and the content of each field that has a length. False when a field is cut short.
template <class Visit>
bool visit_fields(std::string_view bytes, const Visit& visit) {
  google::protobuf::io::CodedInputStream input(reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                               static_cast<int>(bytes.size()));
  while (const std::uint32_t tag = input.ReadTag()) {
    std::uint64_t number = 0;
    std::uint32_t size_bytes = 0;
    switch (tag & 7) {
      case 0:
        if (!input.ReadVarint64(&number)) return false;
        break;
      case 1:
        if (!input.Skip(8)) return false;
        break;
      case 2:
        if (!input.ReadVarint32(&size_bytes)) return false;
        visit(tag >> 3, bytes.substr(static_cast<std::size_t>(input.CurrentPosition()), size_bytes));
        if (!input.Skip(static_cast<int>(size_bytes))) return false;
        break;
      case 5:
        if (!input.Skip(4)) return false;
        break;
      default:  // a group's begin or end
        break;
    }
  }
  return true;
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

bool holds_its_fields(std::string_view bytes) {
  return visit_fields(bytes, [](std::uint32_t, std::string_view) {});
}

bool has_too_many_operations(std::string_view txn) {
  constexpr std::size_t elements_max = 32'768;  // the largest --max-txn-ops
  return txn.size() > 2 * elements_max && count_txn_elements(txn, 0) > elements_max;
}

}  // namespace whitewater::gateway
