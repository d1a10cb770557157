// What an operator writes beside the options: the flags, variables and YAML of the program `etcd`, resolv.conf, and the text of
// a transaction. The first byte chooses.
#include "cli/quoted_text.hpp"
#include "cli/txn_text.hpp"
#include "discovery/dns/resolv_conf.hpp"
#include "etcd/translate.hpp"
#include "fuzz/invocation.hpp"

namespace whitewater::fuzz {
namespace {

enum class Reader : std::uint8_t { etcd, resolver, transaction, count };

void start_as_etcd(const Invocation& start) {
  const auto read_file = [&](const std::string&) { return etcd::ConfigFile{start.file, {}}; };
  (void)etcd::translate(start.arguments, start.environment, read_file);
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
  if (reader == Reader::etcd) start_as_etcd(Invocation(choices.rest()));
  if (reader == Reader::resolver) (void)discovery::parse_resolv_conf(choices.rest(), "m-0.test");
  if (reader == Reader::transaction) read_transaction(choices.rest());
}

std::vector<std::string> fuzz_seeds() {
  const auto seed = [](Reader reader, std::string_view text) { return static_cast<char>(reader) + std::string(text); };
  return {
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
