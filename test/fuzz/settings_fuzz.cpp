// What an operator writes: options as flags, variables and file, the same for the program `etcd`, resolv.conf, and the
// text of a transaction. The first byte chooses.
#include <sstream>

#include "cli/quoted_text.hpp"
#include "cli/txn_text.hpp"
#include "discovery/dns/resolv_conf.hpp"
#include "etcd/translate.hpp"
#include "fuzz/fuzz.hpp"
#include "options/options.hpp"

namespace whitewater::fuzz {
namespace {

enum class Reader : std::uint8_t { options, etcd, resolver, transaction, count };

std::vector<std::string> lines_of(std::string_view text) {
  std::istringstream stream{std::string(text)};
  std::vector<std::string> lines;
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

// One argument or variable on each line. The file follows the first empty line.
options::OptionInputs inputs_of(std::string_view text) {
  const std::size_t end = std::min(text.find("\n\n"), text.size());
  options::OptionInputs inputs;
  inputs.host_name = "m-0";
  for (const std::string& line : lines_of(text.substr(0, end))) {
    const std::size_t equals = line.find('=');
    if (line.starts_with('-') || equals == std::string::npos) {
      inputs.arguments.emplace_back(line);
    } else {
      inputs.environment.emplace(line.substr(0, equals), line.substr(equals + 1));
    }
  }
  inputs.read_file = [file = std::string(text.substr(end))](const std::string&) { return base::FileText{file, {}}; };
  return inputs;
}

void start_as_etcd(options::OptionInputs inputs) {
  const auto read_file = [&](const std::string& path) { return etcd::ConfigFile{inputs.read_file(path).text, {}}; };
  const etcd::Translation translation = etcd::translate(inputs.arguments, inputs.environment, read_file);
  if (!translation.refusal.empty() || translation.arguments.empty()) return;
  inputs.arguments.assign(translation.arguments.begin() + 1, translation.arguments.end());
  (void)options::load_options(inputs);
}

void read_transaction(std::string_view text) {
  const auto again = cli::unquote(cli::quote(text), 0);
  WW_ASSERT_MSG(again.has_value() && again->text == text, "a text changes on its way through quotes");
  (void)cli::unescape(text);
  cli::TxnText transaction;
  for (const std::string& line : lines_of(text)) {
    if (transaction.on_line(line)) return;
    if (transaction.part() == cli::TxnText::Part::complete) return (void)transaction.request();
  }
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const auto reader = static_cast<Reader>(choices.u8() % static_cast<unsigned>(Reader::count));
  if (reader == Reader::options) (void)options::load_options(inputs_of(choices.rest()));
  if (reader == Reader::etcd) start_as_etcd(inputs_of(choices.rest()));
  if (reader == Reader::resolver) (void)discovery::parse_resolv_conf(choices.rest(), "m-0.test");
  if (reader == Reader::transaction) read_transaction(choices.rest());
}

std::vector<std::string> fuzz_seeds() {
  const auto seed = [](Reader reader, std::string_view text) { return static_cast<char>(reader) + std::string(text); };
  return {
      seed(Reader::options,
           "--listen=[::1]:8090\n--peers\na=127.0.0.1:1,b:2\nWHITEWATER_MEMORY_BYTES=1GiB\n"
           "--auth-token=jwt,pub-key=p,priv-key=k,sign-method=RS256,ttl=5m\n--source-endpoints=https://a:2379"),
      seed(Reader::options,
           "--config=f\n\n"
           R"({"name":"a","bootstrap_expect":3,"auto_compaction_retention":"1h","peers":["a:1"]})"),
      seed(Reader::etcd,
           "--name=a\n--initial-cluster=a=http://127.0.0.1:2380\n-listen-client-urls\nunix:///s,https://[::]:2379\n"
           "--initial-advertise-peer-urls=http://127.0.0.1:2380\nETCD_AUTO_COMPACTION_RETENTION=1.5h"),
      seed(Reader::etcd,
           "--config-file=f\n\nname: &n a\ndata-dir: *n\ncipher-suites: [x, y]\nclient-transport-security:\n"
           "  auto-tls: true\nelection-timeout: 1000\n"),
      seed(Reader::resolver, "nameserver 127.0.0.1\nsearch a.test b.test\noptions ndots:5 timeout:1\n"),
      seed(Reader::transaction,
           "mod(\"k\\x00\") > \"3\"\nvalue(\"k\") = \"v\"\n\nput k 'v w' --lease=7\n\nget --prefix k\ndel k l\n\n")};
}

}  // namespace whitewater::fuzz
