#include "undo/selection.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/text.hpp"

namespace whitewater::undo {
namespace {

// Returns whether `text` matches the literal `pieces` with a wildcard between each two. If `may_go_on` is true, more
// text may follow. Each piece is matched at its earliest position, which leaves the most room for the later pieces, so
// no backtracking is needed.
bool matches_segment(const std::vector<std::string>& pieces, std::string_view text, bool may_go_on) {
  if (!text.starts_with(pieces.front())) return false;
  text.remove_prefix(pieces.front().size());
  for (std::size_t i = 1; i < pieces.size(); ++i) {
    if (i + 1 == pieces.size() && !may_go_on) return text.ends_with(pieces[i]);
    const std::size_t at = text.find(pieces[i]);
    if (at == std::string_view::npos) return false;
    text.remove_prefix(at + pieces[i].size());
  }
  return may_go_on || text.empty();
}

// Returns whether the Kubernetes key `path` belongs to the namespace `name`. kube-apiserver stores an object at
// RESOURCE/NAMESPACE/NAME, and omits the namespace for a cluster-scoped object. The path of a custom resource starts
// with its API group, which always contains a dot. The paths of services and endpoints start with `services`.
bool is_in_namespace(std::string_view path, std::string_view name) {
  const auto take_level = [&path] {
    const std::string_view level = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(level.size() + 1, path.size()));
    return level;
  };
  const std::string_view first = take_level();
  if (first == "namespaces") return path == name;
  if (first == "pods" || first == "events" || first == "leases") return false;
  if (first == "services" || first.find('.') != std::string_view::npos) take_level();
  return take_level() == name && !path.empty() && path.find('/') == std::string_view::npos;
}

}  // namespace

Pattern::Pattern(const std::vector<std::string>& pieces, bool is_prefix, std::string text)
    : segments_(1), is_prefix_(is_prefix), text_(std::move(text)) {
  WW_ASSERT(!pieces.empty());
  for (const std::string& piece : pieces) {
    segments_.back().emplace_back();
    for (const char byte : piece) {
      if (byte == '/') {
        segments_.emplace_back(1);
      } else {
        segments_.back().back() += byte;
      }
    }
  }
  const bool is_key = pieces.size() == 1 && !is_prefix;
  range_ = {pieces.front(), is_key ? pieces.front() + '\0' : base::end_of_prefix(pieces.front())};
}

Pattern Pattern::of_namespace(const std::string& root, const std::string& name) {
  Pattern pattern({root}, true, "--namespace " + name);
  pattern.namespace_ = name;
  return pattern;
}

bool Pattern::matches(std::string_view key) const {
  if (!namespace_.empty())
    return key.starts_with(range_.begin) && is_in_namespace(key.substr(range_.begin.size()), namespace_);
  for (std::size_t i = 0; i + 1 < segments_.size(); ++i) {
    const std::size_t slash = key.find('/');
    if (slash == std::string_view::npos || !matches_segment(segments_[i], key.substr(0, slash), false)) return false;
    key.remove_prefix(slash + 1);
  }
  const std::size_t slash = key.find('/');
  if (slash != std::string_view::npos && !is_prefix_) return false;
  return matches_segment(segments_.back(), key.substr(0, slash), is_prefix_);
}

bool Selection::matches(std::string_view key) const {
  const auto has_key = [key](const Pattern& pattern) { return pattern.matches(key); };
  return std::ranges::any_of(included, has_key) && std::ranges::none_of(excluded, has_key);
}

std::vector<KeyRange> Selection::ranges() const {
  std::vector<KeyRange> all(included.size());
  std::ranges::transform(included, all.begin(), &Pattern::range);
  std::ranges::sort(all, {}, &KeyRange::begin);
  std::vector<KeyRange> apart;
  for (KeyRange& range : all) {
    if (!apart.empty() && apart.back().end.empty()) break;
    if (apart.empty() || range.begin > apart.back().end) {
      apart.push_back(std::move(range));
    } else if (range.end.empty() || range.end > apart.back().end) {
      apart.back().end = std::move(range.end);
    }
  }
  return apart;
}

bool Coverage::see(std::string_view key) {
  const auto has_key = [key](const Pattern& pattern) { return pattern.matches(key); };
  if (std::ranges::none_of(selection_.included, has_key)) return false;
  std::erase_if(unmatched_.included, has_key);
  std::erase_if(unmatched_.excluded, has_key);
  return std::ranges::none_of(selection_.excluded, has_key);
}

std::vector<std::string> Coverage::unmatched() const {
  std::vector<std::string> texts;
  for (const auto* patterns : {&unmatched_.included, &unmatched_.excluded})
    std::ranges::transform(*patterns, std::back_inserter(texts), &Pattern::text);
  return texts;
}

}  // namespace whitewater::undo
