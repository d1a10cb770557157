#include "options/value.hpp"

#include "catch.hpp"

using namespace whitewater::options;

TEST_CASE("sizes are read with binary and decimal units") {
  CHECK(parse_bytes("0") == 0U);
  CHECK(parse_bytes("1572864") == 1572864U);
  CHECK(parse_bytes("64MiB") == 64U << 20);
  CHECK(parse_bytes(" 64 mi ") == 64U << 20);
  CHECK(parse_bytes("2G") == 2ULL << 30);
  CHECK(parse_bytes("3KB") == 3000U);
  CHECK(parse_bytes("1TiB") == 1ULL << 40);
  CHECK(parse_bytes("1TB") == 1'000'000'000'000ULL);
  for (const char* bad :
       {"", "MiB", "-1", "1.3MiB", "64XB", "64MiB64", "99999999999999999999", "18446744073709551615K"}) {
    INFO(bad);
    CHECK_FALSE(parse_bytes(bad));
  }
  for (const std::uint64_t bytes : {0ULL, 1ULL, 1024ULL, 1536ULL, 64ULL << 20, 1ULL << 50}) {
    CHECK(parse_bytes(format_bytes(bytes)) == bytes);
  }
  CHECK(format_bytes(64U << 20) == "64MiB");
}

TEST_CASE("times are read with units") {
  CHECK(parse_milliseconds("100") == 100U);
  CHECK(parse_milliseconds("100ms") == 100U);
  CHECK(parse_milliseconds("2s") == 2000U);
  CHECK(parse_milliseconds("3 m") == 180'000U);
  CHECK(parse_milliseconds("1h") == 3'600'000U);
  for (const char* bad : {"", "s", "1.5", "1.0005s", "1d", "-1s", "18446744073709551615s"}) {
    INFO(bad);
    CHECK_FALSE(parse_milliseconds(bad));
  }
}

TEST_CASE("a whole number is accepted in every notation") {
  for (const char* thousand :
       {"1000", "1000.0", "1000.000", "1e3", "1E+03", "1.0e3", "10000e-1", "0.1e4", " 1000\r\n"}) {
    INFO(thousand);
    CHECK(parse_count(thousand) == 1000U);
  }
  CHECK(parse_count("0.0") == 0U);
  CHECK(parse_count("1e+06") == 1'000'000U);
  CHECK(parse_count("18446744073709551615") == UINT64_MAX);
  CHECK(parse_bytes("6.7108864e+07") == 64U << 20);
  CHECK(parse_bytes("1.5MiB") == 1536U << 10);
  CHECK(parse_milliseconds("1.5s") == 1500U);
  CHECK(parse_milliseconds("0.25 s") == 250U);
  for (const char* fraction : {"1000.5", "0.1", "1e-3", "1.0005e3"}) {
    INFO(fraction);
    CHECK_FALSE(parse_count(fraction));
    CHECK(is_fraction(fraction));
  }
  for (const char* bad : {"", "-1", "+1", ".5", "1.", "1.0.0", "1e", "1e+", "1e9999", "1e20", "18446744073709551616",
                          "0x10", "1,000", "1 000", "ten", "nan", "inf"}) {
    INFO(bad);
    CHECK_FALSE(parse_count(bad));
    CHECK_FALSE(is_fraction(bad));
  }
}

TEST_CASE("booleans have several spellings") {
  for (const char* yes : {"true", "Yes", "on", "1"}) CHECK(parse_bool(yes) == true);
  for (const char* no : {"false", "NO", "off", "0"}) CHECK(parse_bool(no) == false);
  for (const char* bad : {"", "2", "maybe"}) CHECK_FALSE(parse_bool(bad));
}

TEST_CASE("lists drop blanks and empty parts") {
  CHECK(split_list("") == std::vector<std::string>{});
  CHECK(split_list(" a ,, b,") == std::vector<std::string>{"a", "b"});
}

TEST_CASE("the nearest name is offered only when it is near") {
  const std::vector<std::string> names{"--data-dir", "--listen", "--listen-client", "--name"};
  CHECK(nearest_name("--data_dir", names) == "--data-dir");
  CHECK(nearest_name("--datadir", names) == "--data-dir");
  CHECK(nearest_name("--lisen", names) == "--listen");
  CHECK(nearest_name("--nmae", names) == "--name");
  CHECK_FALSE(nearest_name("--zzzzzzzz", names));
  CHECK_FALSE(nearest_name("--completely-different", names));
  CHECK_FALSE(nearest_name(std::string(1000, 'x'), names));
  CHECK_FALSE(nearest_name("x", {}));
}

TEST_CASE("counts are read as people type them, and nothing that is ambiguous") {
  for (const char* text : {"10000", "10k", "10K", "10,000", "10_000", "0.01M", "1e4", " 10 k "})
    CHECK(parse_amount(text) == 10'000U);
  CHECK(parse_amount("1,234,567") == 1'234'567U);
  for (const char* text :
       {"", "k", "1,5", "1,5k", "0,500", "1000,000", "1,0000", "10m", "10Ki", "1.0001k", "-1k", "99999999999G"}) {
    INFO(text);
    CHECK(!parse_amount(text));
  }
}
