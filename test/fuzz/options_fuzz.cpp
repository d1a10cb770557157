// A member's options as flags, variables and file. Each input builds the whole parser, so this target is slow.
#include "options/options.hpp"

#include "fuzz/invocation.hpp"

namespace whitewater::fuzz {

void fuzz_one(std::string_view input) {
  const Invocation start(input);
  const auto read_file = [&](const std::string&) { return base::FileText{start.file, {}}; };
  (void)options::load_options({start.arguments, start.environment, read_file, "m-0"});
}

std::vector<std::string> fuzz_seeds() {
  return {"--listen=[::1]:8090\n--peers\na=127.0.0.1:1,b:2\nWHITEWATER_MEMORY_BYTES=1GiB",
          "--auth-token=jwt,pub-key=p,priv-key=k,sign-method=RS256,ttl=5m\n--source-endpoints=https://a:2379",
          "--config=f\n\n{\"name\":\"a\",\"auto_compaction_retention\":\"1h\",\"listen_client\":[\"unix:///s\"]}"};
}

}  // namespace whitewater::fuzz
