// etcd's configuration file, in YAML, as settings under the names of its flags. Pure.
#pragma once

#include <string>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// `path` is for the messages. Like etcd it passes over an unknown key, but with a warning. An unknown section, or an
// unknown key of a TLS section, is refused: it may be a misspelt guard.
[[nodiscard]] Settings read_config_file(const std::string& path, const std::string& text, Translation& out);

}  // namespace whitewater::etcd
