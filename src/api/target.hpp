// Parses the target of an HTTP request line as Go's server and router do for etcd's v3 API. It yields the decoded path,
// the query, and the canonical path to which a request is redirected. This code knows no specific paths and does no
// I/O. Any thread may call it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace whitewater::api {

struct Target {
  std::string path;        // The percent-decoded path. It begins with "/".
  std::string raw_path;    // The path as it was sent, without the scheme, authority and query.
  std::string_view query;  // The query without the "?". It points into the text that was parsed.
  bool has_query = false;
};
// Returns nullopt if the target has an invalid percent escape, or is in neither origin form nor absolute form.
[[nodiscard]] std::optional<Target> parse_target(std::string_view target);

// Returns the canonical form of a path. For example, "//a/./b/../c/" becomes "/a/c/".
[[nodiscard]] std::string clean_path(std::string_view path);

// The decoded names and values of a query. As in Go, a pair with an invalid percent escape is left out.
using QueryItems = std::vector<std::pair<std::string, std::string>>;
[[nodiscard]] QueryItems parse_query(std::string_view query);

}  // namespace whitewater::api
