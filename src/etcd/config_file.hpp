// Parses etcd's YAML configuration file into settings that are keyed by etcd's flag names. It does no I/O.
#pragma once

#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// Parses the configuration in `text`. `path` is used only in messages. An unknown key is ignored as in etcd, but causes
// a warning. An unknown section, or an unknown key in a TLS section, is refused, because it may be a misspelt security
// setting.
[[nodiscard]] Settings read_config_file(const std::string& path, const std::string& text, Translation& out);

}  // namespace whitewater::etcd
