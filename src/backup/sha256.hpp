// The checksum at the end of a snapshot file.
#pragma once

#include "base/sha256.hpp"

namespace whitewater::backup {

using base::Sha256;

}  // namespace whitewater::backup
