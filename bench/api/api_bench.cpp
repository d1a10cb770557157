// What the API layer adds to a request: reading and printing of put and range, one call of a histogram, one exposition.
#include <benchmark/benchmark.h>

#include "api/json/base64.hpp"
#include "api/json/codec.hpp"
#include "api/request.hpp"
#include "api/response.hpp"
#include "status/metrics.hpp"
#include "status/server_metrics.hpp"

using namespace whitewater;

namespace {

constexpr std::size_t key_bytes = 32;
constexpr std::size_t value_bytes = 256;
const api::ResponseHeader header{
    .cluster_id = 0x9d3a7f2210b4c6e1, .member_id = 0x3fe1b2c3d4e5f607, .revision = 1, .raft_term = 7};

std::string base64(std::size_t size) {
  std::string out;
  api::append_base64(out, std::string(size, 'x'));
  return out;
}

// As the gateway does it.
std::string encode(const api::Method& method, const api::Response& response) {
  std::string wire;
  api::append_response(header, response, wire);
  return api::to_json(*method.response, wire);
}

const api::Method& kv_method(const std::string& name) { return *api::find_method("/etcdserverpb.KV/" + name); }

void parse_put(benchmark::State& state) {
  const std::string body = R"({"key":")" + base64(key_bytes) + R"(","value":")" + base64(value_bytes) + "\"}";
  const api::Method& method = kv_method("Put");
  for (auto _ : state) benchmark::DoNotOptimize(api::decode_json_request(method, body));
}
BENCHMARK(parse_put);

void encode_put(benchmark::State& state) {
  const api::Method& method = kv_method("Put");
  const api::Response response = kv::PutResponse{.header_revision = 123456789};
  for (auto _ : state) benchmark::DoNotOptimize(encode(method, response));
}
BENCHMARK(encode_put);

void parse_range(benchmark::State& state) {
  const std::string body = R"({"key":")" + base64(key_bytes) + R"(","range_end":"eHg=","limit":"100"})";
  const api::Method& method = kv_method("Range");
  for (auto _ : state) benchmark::DoNotOptimize(api::decode_json_request(method, body));
}
BENCHMARK(parse_range);

void encode_range(benchmark::State& state) {
  kv::RangeResponse range{.header_revision = 123456789, .count = state.range(0)};
  for (std::int64_t i = 0; i < state.range(0); ++i) {
    range.kvs.push_back({.key = std::string(key_bytes, 'k'),
                         .create_revision = 1000 + i,
                         .mod_revision = 123456 + i,
                         .version = 3,
                         .value = std::string(value_bytes, 'v')});
  }
  const api::Method& method = kv_method("Range");
  const api::Response response = range;
  for (auto _ : state) benchmark::DoNotOptimize(encode(method, response));
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(encode_range)->Arg(1)->Arg(100);

void parse_txn(benchmark::State& state) {
  const std::string body =
      R"({"compare":[{"key":"Zm9v","target":"MOD","mod_revision":"12"}],"success":[{"request_put":{"key":"Zm9v","value":")" +
      base64(value_bytes) + R"("}}],"failure":[{"request_range":{"key":"Zm9v"}}]})";
  const api::Method& method = kv_method("Txn");
  for (auto _ : state) benchmark::DoNotOptimize(api::decode_json_request(method, body));
}
BENCHMARK(parse_txn);

void histogram_record(benchmark::State& state) {
  status::Histogram histogram(status::latency_buckets_seconds());
  double value = 1e-6;
  for (auto _ : state) {
    value = value > 1 ? 1e-6 : value * 1.37;  // a different bucket each time: no help from branch prediction
    histogram.record(value);
  }
  benchmark::DoNotOptimize(histogram.sum());
}
BENCHMARK(histogram_record);

void counter_add(benchmark::State& state) {
  status::Counter counter;
  for (auto _ : state) {
    counter.add();
    benchmark::DoNotOptimize(counter);
  }
}
BENCHMARK(counter_add);

void exposition(benchmark::State& state) {
  status::Registry registry;
  status::ServerMetrics metrics(registry, {}, [] { return status::ServerSnapshot{}; });
  for (auto _ : state) benchmark::DoNotOptimize(registry.expose());
}
BENCHMARK(exposition);

}  // namespace
