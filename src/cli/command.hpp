// Command describes one CLI command, and Line holds the parsed command line that it runs with. Both are plain values.
// parser.hpp builds a Line from the arguments, and commands.hpp has the table of all commands. A Command contains
// everything that the help, the man page and shell completion need.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "client/endpoint.hpp"

namespace whitewater::options {
struct Options;
}  // namespace whitewater::options

namespace whitewater::cli {

using client::Clock;
using Words = std::vector<std::string>;
using Environment = std::map<std::string, std::string>;

// The exit codes of the client commands. They are part of the CLI's documented contract (docs/cli.md).
struct CliExit {
  enum : int {
    ok = 0,
    // `get` or `del` found no such key, `get --expect` found a different value, or `doctor` or `check` found a problem.
    not_found = 1,
    usage = 2,            // The flags or arguments are invalid. No request was sent.
    unreachable = 3,      // No endpoint accepted a connection, or no endpoint answered a read.
    refused = 4,          // The server returned an error, and nothing was changed.
    outcome_unknown = 5,  // A write got no clear response, so it may or may not have been applied.
    failure = 6,          // Any other error, such as a malformed response or a failure of standard input or output.
  };
};
struct EtcdctlExit {
  enum : int {
    error = 1,       // The request was refused or got no response, or a flag does not exist.
    connection = 2,  // `lease timetolive`, `lease list` or `lease keep-alive` was refused or got no response.
    input = 3,       // The text on standard input is invalid.
    // A command-line flag, such as --write-out, has a value that the command does not support.
    feature = 4,
    interrupted = 5,  // The server cancelled the watch.
    usage = 128,      // The arguments are invalid.
  };
};

// WrongLine reports an invalid command line, and Failure reports any other error. Both end the process with a message,
// so they are thrown as exceptions, even by code that does no I/O.
struct WrongLine {
  std::string problem;
  // The exit code for this invalid command line, if the command imitates etcdctl (Style::etcdctl). A command of any
  // other style exits with CliExit::usage.
  int etcdctl_exit = EtcdctlExit::usage;
};
struct Failure {
  int exit = CliExit::failure;
  std::string problem;
};

// A placeholder in a flag's help text or default value. It is replaced by the data directory that `serve` would use.
inline constexpr std::string_view member_data_dir = "{data_dir}";

struct Flag {
  std::string name;
  std::string value{};  // The name of the flag's value in the help, such as "N". Empty for a boolean flag.
  std::string help{};
  std::string alias{};
  // The environment variable that is used if the flag is not given. A boolean flag that has a variable is parsed into
  // FlagValue::text.
  std::string variable{};
  std::string fallback{};  // The default value, for flags whose help shows one.
  std::string excludes{};  // A flag that must not be combined with this one. It must be declared before this one.
  std::string needs{};     // A flag that this one requires. It must be declared before this one.
  bool is_required = false;
  bool is_repeated = false;
};
using Flags = std::vector<Flag>;
[[nodiscard]] Flags operator+(Flags first, const Flags& second);

struct Argument {
  // The name in the usage text, which also defines the syntax. "KEY" is required, "[RANGE_END]" is optional,
  // "[COMMAND...]" takes any number of words, and "[-- COMMAND...]" takes the words after "--".
  std::string name;
  std::string help{};
  bool is_key = false;  // Whether the argument is a key or a key prefix. If so, the command gets the flag --escaped.
};
using Arguments = std::vector<Argument>;

enum class Style : std::uint8_t {
  own,
  etcdctl,         // The command uses etcdctl's exit codes, and a negative number as an argument needs "--" before it.
  member_options,  // The command takes the options of `serve`, so it gets its arguments unparsed in Line::words.
};

struct Line;
struct Command {
  std::string name;  // The full name of the command, such as "lease grant".
  std::string summary{};
  std::string examples{};
  // Runs the command and returns its exit code. Null if this entry only describes a group of commands, such as
  // "member".
  int (*run)(const Line&) = nullptr;
  Arguments arguments{};
  Flags flags{};
  Style style = Style::own;
  bool shows_table = false;  // Whether the command prints a table when --output is not given.
  // Whether the parser checks the number of arguments. If false, `run` may call check_word_count() itself.
  bool counts_words = true;
};
using Commands = std::vector<Command>;

struct DiscoverCommand;
struct SecretOrder;
// Callbacks that main() supplies to the CLI commands. The last four need the server's event loop. Passing them in keeps
// the CLI library from depending on that code.
struct Process {
  std::function<Environment()> environment = [] { return Environment(); };
  std::function<std::string()> data_dir{};
  std::function<int()> serve{};
  std::function<int(const DiscoverCommand&)> discover{};
  std::function<int(const SecretOrder&)> create_secret{};
  std::function<std::string(const options::Options&)> describe_place{};
};

// The output format. `json` prints the API's response unchanged. `etcd_json` and `fields` match etcdctl's formats.
enum class Output : std::uint8_t { simple, table, json, etcd_json, fields };

struct FlagValue {
  bool is_given = false;
  bool is_on = false;
  std::string text;
  Words list;
};

// A parsed command line. It is a bug to ask for the value of a flag that the command does not declare.
struct Line {
  const Command* command = nullptr;
  Process process{};
  bool wants_help = false;
  Words words{};       // The positional arguments.
  std::string note{};  // A message to print on standard error before the command runs.
  Words child{};       // The words after "--", for a command that takes "[-- COMMAND...]".
  std::map<std::string, FlagValue, std::less<>> values{};
  client::Target target{};  // The endpoints and credentials from the client flags. connect() adds a missing password.
  Output output = Output::simple;

  [[nodiscard]] const FlagValue& value(std::string_view flag) const;
  [[nodiscard]] bool has(std::string_view flag) const { return value(flag).is_given; }
  [[nodiscard]] bool is_on(std::string_view flag) const { return value(flag).is_on; }
  // Returns the flag's value as the user typed it, or its default if the flag was not given.
  [[nodiscard]] const std::string& text(std::string_view flag) const { return value(flag).text; }
  [[nodiscard]] bool is_etcdctl() const { return command->style == Style::etcdctl; }
};

void check_word_count(const Line& line);
// Returns a usage error with the message `NAME: "TEXT" is not KIND`.
[[nodiscard]] WrongLine is_not(std::string_view name, const std::string& text, std::string_view kind,
                               int etcdctl_exit = EtcdctlExit::usage);
// Parses a non-negative number that fits the API's int64. Also accepts forms such as "10k" and "10,000".
[[nodiscard]] std::optional<std::int64_t> read_int64(std::string_view text);
// The following functions throw WrongLine if the text is invalid. A lease id is written as etcdctl prints it, with up
// to 16 hexadecimal digits.
[[nodiscard]] std::int64_t read_signed(std::string_view name, const std::string& text, std::string_view kind,
                                       int etcdctl_exit = EtcdctlExit::error);
[[nodiscard]] std::int64_t read_lease_id(std::string_view name, const std::string& text);
[[nodiscard]] base::ClusterId read_cluster_id(const Line& line);  // Parses the value of --cluster.
[[nodiscard]] std::uint32_t read_member_count(const Line& line, std::string_view flag);

}  // namespace whitewater::cli
