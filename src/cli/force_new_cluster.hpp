// `whitewater force-new-cluster`: asks the member that runs on this data directory, and prints its answer.
#pragma once

#include <string>

namespace whitewater::cli {

// Throws base::FatalError.
void force_new_cluster(const std::string& data_dir);

}  // namespace whitewater::cli
