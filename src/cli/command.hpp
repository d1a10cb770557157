// A row of the table of commands, and the line that a command is run with. Pure values: parser.hpp makes a Line from the
// arguments, commands.hpp holds the table. A row says all that help, a man page or shell completion needs.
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

// Exit codes of the client commands, part of the command line's contract (docs/cli.md).
struct CliExit {
  enum : int {
    ok = 0,
    not_found = 1,  // get or del of a key that does not exist, get --expect of another value; doctor, check: a problem
    usage = 2,      // bad flags or arguments; nothing was sent
    unreachable = 3,      // no endpoint could be connected to, or a read found none that answers
    refused = 4,          // the server answered with an error; nothing was changed
    outcome_unknown = 5,  // a write was sent and no clear answer came: it may or may not have been applied
    failure = 6,          // anything else: an answer that makes no sense, standard input or output failed
  };
};
struct EtcdctlExit {
  enum : int {
    error = 1,        // refused, a flag that does not exist, or no answer
    connection = 2,   // lease timetolive, list and keep-alive: no answer, or refused
    input = 3,        // the text on standard input is wrong
    feature = 4,      // a flag has a value that is not known
    interrupted = 5,  // the server ended the watch
    usage = 128,      // wrong arguments
  };
};

// Each of these two ends the process with a message, so they are thrown, also by pure code.
struct WrongLine {
  std::string problem;
  int etcdctl_exit = EtcdctlExit::usage;  // the other commands have one code for it
};
struct Failure {
  int exit = CliExit::failure;
  std::string problem;
};

// In a flag's help or fallback: the directory that `serve` would use.
inline constexpr std::string_view member_data_dir = "{data_dir}";

struct Flag {
  std::string name;
  std::string value{};  // as the help shows it: "N"; empty: a switch
  std::string help{};
  std::string alias{};
  std::string variable{};  // of the environment; it counts where the flag is missing. A switch with one is read as text
  std::string fallback{};  // the default, if the help shows it
  std::string excludes{};  // an earlier flag
  std::string needs{};     // an earlier flag
  bool is_required = false;
  bool is_repeated = false;
};
using Flags = std::vector<Flag>;
[[nodiscard]] Flags operator+(Flags first, const Flags& second);

struct Argument {
  std::string name;  // "KEY", "[RANGE_END]", any number: "[COMMAND...]", only behind "--": "[-- COMMAND...]"
  std::string help{};
  bool is_key = false;  // or a prefix. Its command has the flag --escaped
};
using Arguments = std::vector<Argument>;

enum class Style : std::uint8_t {
  own,
  etcdctl,         // it has etcdctl's exit codes, and a negative number needs "--" before it
  member_options,  // it takes the options of `serve`, so it gets its line as it is, in Line::words
};

struct Line;
struct Command {
  std::string name;  // "lease grant"
  std::string summary{};
  std::string examples{};
  int (*run)(const Line&) = nullptr;  // returns the exit code. Null: the row only describes a group, such as "member"
  Arguments arguments{};
  Flags flags{};
  Style style = Style::own;
  bool shows_table = false;  // unless --output says otherwise
  bool counts_words = true;  // false: `run` calls check_word_count(), if at all
};
using Commands = std::vector<Command>;

struct DiscoverCommand;
struct SecretOrder;
// What a command gets from its process. The last four need a reactor: main() hands them in, so that no command links one.
struct Process {
  std::function<Environment()> environment = [] { return Environment(); };
  std::function<std::string()> data_dir{};
  std::function<int()> serve{};
  std::function<int(const DiscoverCommand&)> discover{};
  std::function<int(const SecretOrder&)> create_secret{};
  std::function<std::string(const options::Options&)> describe_place{};
};

// json is the API's own answer; etcd_json and fields are what etcdctl makes of it.
enum class Output : std::uint8_t { simple, table, json, etcd_json, fields };

struct FlagValue {
  bool is_given = false;
  bool is_on = false;
  std::string text;
  Words list;
};

// It is a bug to ask for a flag that the command does not have.
struct Line {
  const Command* command = nullptr;
  Process process{};
  bool wants_help = false;
  Words words{};       // the arguments that are no flags
  std::string note{};  // for standard error, before the command runs
  Words child{};       // "[-- COMMAND...]"
  std::map<std::string, FlagValue, std::less<>> values{};
  client::Target target{};  // from the flags of the client; connect() completes it
  Output output = Output::simple;

  [[nodiscard]] const FlagValue& value(std::string_view flag) const;
  [[nodiscard]] bool has(std::string_view flag) const { return value(flag).is_given; }
  [[nodiscard]] bool is_on(std::string_view flag) const { return value(flag).is_on; }
  // As it was typed, else the flag's fallback.
  [[nodiscard]] const std::string& text(std::string_view flag) const { return value(flag).text; }
  [[nodiscard]] bool is_etcdctl() const { return command->style == Style::etcdctl; }
};

void check_word_count(const Line& line);
// `NAME: "TEXT" is not KIND`
[[nodiscard]] WrongLine is_not(std::string_view name, const std::string& text, std::string_view kind,
                               int etcdctl_exit = EtcdctlExit::usage);
// A number of the API, 0 or more, in any way to write it.
[[nodiscard]] std::optional<std::int64_t> read_int64(std::string_view text);
// These throw WrongLine. A lease id is what etcdctl prints: up to 16 hexadecimal digits.
[[nodiscard]] std::int64_t read_signed(std::string_view name, const std::string& text, std::string_view kind,
                                       int etcdctl_exit = EtcdctlExit::error);
[[nodiscard]] std::int64_t read_lease_id(std::string_view name, const std::string& text);
[[nodiscard]] base::ClusterId read_cluster_id(const Line& line);  // of --cluster
[[nodiscard]] std::uint32_t read_member_count(const Line& line, std::string_view flag);

}  // namespace whitewater::cli
