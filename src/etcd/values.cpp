#include "etcd/values.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <limits>

#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

using namespace std::chrono_literals;

// A numeric etcd flag, the Whitewater option that it maps to, and that option's valid range. A test checks that each
// option accepts both ends of its range.
struct NumberFlag {
  std::string_view flag;
  std::string_view option;
  std::uint64_t minimum;
  std::uint64_t maximum;
  bool is_zero_default = false;
};
constexpr NumberFlag number_flags[] = {{"heartbeat-interval", "heartbeat-interval-ms", 5, 10'000},
                                       {"election-timeout", "election-timeout-ms", 50, 60'000},
                                       {"max-request-bytes", "max-request-bytes", 1UL << 10, 10UL << 20},
                                       {"max-txn-ops", "max-txn-ops", 1, 32'768},
                                       {"max-concurrent-streams", "max-concurrent-streams", 1, 32'768, true},
                                       {"quota-backend-bytes", "quota-backend-bytes", 1, 1UL << 50, true},
                                       {"auth-token-ttl", "auth-token-ttl", 1, 31'536'000, true}};

// Parses an unsigned number, including the forms +5, 1_000 and 0x10 that Go and YAML allow.
std::optional<std::uint64_t> parse_go_number(std::string text) {
  std::erase(text, '_');
  if (text.starts_with('+')) text.erase(0, 1);
  if (!text.starts_with("0x")) return options::parse_count(text);
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data() + 2, text.data() + text.size(), number, 16);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

void warn_of_value(Translation& out, std::string_view flag, const std::string& given, const std::string& instead) {
  out.warnings.push_back("--" + std::string(flag) + ": " + given + " " + instead);
}

void add_number(const Settings& settings, const NumberFlag& row, Translation& out) {
  const std::string text = settings.value_of(std::string(row.flag), "");
  // In etcd, a negative quota means no quota. That is Whitewater's default, in which only the size of the volume is the
  // limit.
  if (text.empty() || (row.flag == "quota-backend-bytes" && text.starts_with('-'))) return;
  const auto number = parse_go_number(text);
  if (!number) return out.add(row.option, text);
  if (*number == 0 && row.is_zero_default) return;
  // Ignore this value without a warning. It is etcd's default, which tools often pass explicitly.
  if (row.flag == "max-concurrent-streams" && *number == std::numeric_limits<std::uint32_t>::max()) return;
  const std::uint64_t taken = std::clamp(*number, row.minimum, row.maximum);
  if (taken != *number) {
    warn_of_value(
        out, row.flag, text,
        (taken < *number ? "is lowered to the most here, " : "is raised to the least here, ") + std::to_string(taken));
  }
  out.add(row.option, std::to_string(taken));
}

void add_bcrypt_cost(const Settings& settings, Translation& out) {
  const std::string text = settings.value_of("bcrypt-cost", "");
  if (text.empty()) return;
  const auto cost = parse_go_number(text);
  if (!cost || (*cost >= 4 && *cost <= 31)) return out.add("bcrypt-cost", cost ? std::to_string(*cost) : text);
  warn_of_value(out, "bcrypt-cost", text, "is outside 4 to 31, so the default counts, as in etcd");
}

void add_progress_interval(const Settings& settings, Translation& out) {
  const std::string flag = "watch-progress-notify-interval";
  const std::string text = settings.value_of(flag, "0");
  const auto interval = parse_go_duration(text);
  if (!interval) return out.refuse("--" + flag + ": \"" + text + "\" is no duration, such as 5s");
  if (*interval > 24h) warn_of_value(out, flag, text, "is lowered to the most here, 24h");
  // As in etcd, the default is 10 minutes and the minimum is 100 ms.
  const std::chrono::nanoseconds wanted =
      *interval <= 0ns ? 10min : std::clamp<std::chrono::nanoseconds>(*interval, 100ms, 24h);
  out.add("watch-progress-interval-ms", std::to_string(wanted / 1ms));
}

// Sets Whitewater's single threshold for logging slow requests. etcd has two such flags, one for applying a request and
// one for the whole call. This function takes the shorter value, and ignores values of zero or less.
void add_slow_request_time(const Settings& settings, Translation& out) {
  std::optional<std::chrono::nanoseconds> shortest;
  for (const std::string flag : {"warning-apply-duration", "warning-unary-request-duration"}) {
    const std::string text = settings.value_of(flag, "0");
    const auto time = parse_go_duration(text);
    if (!time) warn_of_value(out, flag, text, "is no duration, such as 300ms, and is ignored");
    if (time > 0ns) shortest = std::min(*time, shortest.value_or(24h));
  }
  if (shortest)
    out.add("slow-request-ms", std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*shortest).count()));
}

// Translates etcd's two gRPC keepalive flags. If neither is set, clients are not pinged, because TCP detects a dead
// client long before etcd's default interval of two hours.
void add_keepalive(const Settings& settings, Translation& out) {
  if (settings.value_of("grpc-keepalive-interval", "").empty() &&
      settings.value_of("grpc-keepalive-timeout", "").empty())
    return;
  const auto read = [&](const std::string& flag, const char* unset) {
    const std::string text = settings.value_of(flag, unset);
    const auto time = parse_go_duration(text);
    if (!time) out.refuse("--" + flag + ": \"" + text + "\" is no duration, such as 20s");
    if (time > 24h) warn_of_value(out, flag, text, "is lowered to the most here, 24h");
    return std::chrono::ceil<std::chrono::milliseconds>(std::min<std::chrono::nanoseconds>(time.value_or(0ns), 24h));
  };
  const auto interval = read("grpc-keepalive-interval", "2h");
  const auto timeout = read("grpc-keepalive-timeout", "20s");
  if (interval <= 0ms || timeout <= 0ms) return;
  // As gRPC does, raise an interval of less than one second to one second.
  out.add("grpc-keepalive-interval-ms", std::to_string(std::max(interval, 1000ms).count()));
  out.add("grpc-keepalive-timeout-ms", std::to_string(timeout.count()));
}

// Translates --auto-compaction-retention. If Whitewater does not support the given value, it uses one that keeps at
// least as much history as etcd would.
void add_retention(const Settings& settings, Translation& out) {
  constexpr std::uint64_t hours_max = 100'000;
  const std::string flag = "auto-compaction-retention";
  const std::string text = settings.value_of(flag, "");
  if (text.empty()) return;
  const auto time = parse_go_duration(text);
  const auto number = options::parse_count(text);
  const bool is_by_revision = options::folded(settings.value_of("auto-compaction-mode", "")) == "revision";
  if (time && *time == 0ns) return out.add(flag, "0");
  if (time && is_by_revision) {
    // The retention is a duration, such as "1h", although the compaction mode is `revision`. etcd converts the duration
    // to nanoseconds and keeps that many revisions, so it practically never compacts.
    return warn_of_value(out, flag, text,
                         "is a time, and --auto-compaction-mode is revision, so nothing is compacted automatically. "
                         "Give a number of revisions, or the mode periodic");
  }
  const bool is_endless = time ? *time < 0ns || *time > std::chrono::hours(hours_max) : number > hours_max;
  if (is_endless && !is_by_revision) {
    return warn_of_value(out, flag, text, "is outside 1ms to 100000h, so nothing is compacted automatically");
  }
  if (time && *time < 1ms) {
    warn_of_value(out, flag, text, "is raised to the least here, 1ms");
    return out.add(flag, "1ms");
  }
  out.add(flag, text.substr(text.starts_with('+') ? 1 : 0));
}

// Translates --auth-token. Unknown parameters are dropped with a warning, because etcd ignores them.
void add_token(const Settings& settings, Translation& out) {
  const std::vector<std::string> parts = options::split_list(settings.value_of("auth-token", ""));
  if (parts.empty()) return;
  std::vector<std::string> taken{parts.front()};
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string name = parts[i].substr(0, parts[i].find('='));
    const bool is_pair = name != parts[i];
    const std::string value = is_pair ? parts[i].substr(name.size() + 1) : "";
    // An empty or zero ttl means the default, so leave it out.
    if (is_pair && name == "ttl" && (value.empty() || parse_go_duration(value) == 0ns)) continue;
    const bool is_known = name == "sign-method" || name == "priv-key" || name == "pub-key" || name == "ttl";
    if (is_pair && (parts.front() == "simple" || !is_known)) {
      warn_of_value(out, "auth-token", name, "has no effect on " + parts.front() + " tokens, as in etcd");
    } else {
      taken.push_back(parts[i]);
    }
  }
  out.add("auth-token", options::join_list(taken));
}

// Translates --cipher-suites and --tls-min-version. etcd accepts suites with RC4 or 3DES, but OpenSSL does not support
// them, so they are left out. A shorter list of suites can only make the server stricter.
void add_cipher_suites(const Settings& settings, Translation& out) {
  std::string version_min = settings.value_of("tls-min-version", "");
  std::vector<std::string> suites = options::split_list(settings.value_of("cipher-suites", ""));
  const bool is_listed = !suites.empty();
  std::erase_if(suites, [&](const std::string& suite) {
    const bool is_broken = suite.ends_with("_WITH_RC4_128_SHA") || suite.ends_with("_WITH_3DES_EDE_CBC_SHA");
    if (is_broken) warn_of_value(out, "cipher-suites", suite, "is left out, because its cipher is broken");
    return is_broken;
  });
  const auto is_of_tls13 = [](const std::string& suite) {
    return suite.starts_with("TLS_AES_") || suite.starts_with("TLS_CHACHA20_");
  };
  if (is_listed && std::ranges::all_of(suites, is_of_tls13)) {
    if (settings.value_of("tls-max-version", "") == "TLS1.2") {
      return out.refuse("--cipher-suites names no usable suite of TLS 1.2, and --tls-max-version leaves out TLS 1.3");
    }
    out.warnings.emplace_back("--cipher-suites names no usable suite of TLS 1.2, so clients need TLS 1.3");
    version_min = "TLS1.3";
  } else if (is_listed) {
    out.add("cipher-suites", options::join_list(suites));
  }
  if (!version_min.empty()) out.add("tls-min-version", version_min);
}

}  // namespace

std::optional<std::chrono::nanoseconds> parse_go_duration(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+')) text.remove_prefix(1);
  const auto duration = options::parse_duration(text);
  return duration && is_negative ? -*duration : duration;
}

void add_values(const Settings& settings, Translation& out) {
  for (const NumberFlag& row : number_flags) add_number(settings, row, out);
  add_bcrypt_cost(settings, out);
  add_progress_interval(settings, out);
  add_slow_request_time(settings, out);
  add_keepalive(settings, out);
  add_retention(settings, out);
  add_token(settings, out);
  add_cipher_suites(settings, out);
  if (settings.value_of("enable-grpc-gateway", "true") == "false") out.add("json-api", "false");
}

}  // namespace whitewater::etcd
