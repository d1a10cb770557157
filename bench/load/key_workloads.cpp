#include "load/key_workloads.hpp"

#include <algorithm>
#include <numeric>
#include <optional>
#include <vector>

#include "load/key_space.hpp"
#include "load/requests.hpp"

namespace whitewater::bench {
namespace {

constexpr std::size_t batch_puts_max = 100;  // etcd takes 128 operations in a transaction
constexpr std::size_t batch_bytes_max = 256UL << 10;

class Puts final : public Workload {
 public:
  Puts(const LoadOptions& options, const Writes& writes)
      : protocol_(options.protocol),
        is_recorded_(!options.record_path.empty()),
        writes_(writes),
        keys_(options),
        rng_(options.seed),
        value_(writes.head_of(0) + writes.tail()) {
    if (options.has_hex_values) hex_values_ = RandomValues::hexadecimal(options.value_bytes, rng_.next());
  }

  [[nodiscard]] Method method() const override {
    return {protocol_ == Protocol::json ? "/v3/kv/put" : "/etcdserverpb.KV/Put"};
  }
  std::uint64_t ask(std::string& body) override {
    const std::uint64_t number = next_++;
    const std::string_view value = hex_values_ ? hex_values_->draw() : numbered_value(number);
    if (is_recorded_) {
      append_put(body, protocol_, writes_.key_of(number), value);
    } else {
      append_put(body, protocol_, keys_.name_of(keys_.draw(rng_)), value);
    }
    return number;
  }
  Verdict on_acknowledged(std::uint64_t /*ticket*/, std::string_view body) override {
    return {.written_revision = revision_in(protocol_, body)};
  }

 private:
  std::string_view numbered_value(std::uint64_t number) {
    const std::string head = writes_.head_of(number);
    return value_.replace(0, head.size(), head);
  }

  Protocol protocol_;
  bool is_recorded_;
  Writes writes_;
  KeySpace keys_;
  base::Rng rng_;
  std::string value_;
  std::optional<RandomValues> hex_values_;
  std::uint64_t next_ = 0;
};

class Gets final : public Workload {
 public:
  explicit Gets(const LoadOptions& options)
      : protocol_(options.protocol),
        is_serializable_(options.operation == Operation::serializable_range),
        keys_(options),
        rng_(options.seed) {}

  [[nodiscard]] Method method() const override {
    return {protocol_ == Protocol::json ? "/v3/kv/range" : "/etcdserverpb.KV/Range"};
  }
  std::uint64_t ask(std::string& body) override {
    append_get(body, protocol_, keys_.name_of(keys_.draw(rng_)), is_serializable_);
    return 0;
  }
  Verdict on_acknowledged(std::uint64_t /*ticket*/, std::string_view body) override {
    return {.is_missed = !has_pair(protocol_, body)};
  }

 private:
  Protocol protocol_;
  bool is_serializable_;
  KeySpace keys_;
  base::Rng rng_;
};

class Lists final : public Workload {
 public:
  explicit Lists(const LoadOptions& options)
      : begin_(begin_of_prefix(options.key_prefix)),
        end_(end_of_prefix(options.key_prefix)),
        page_keys_(options.page_keys),
        is_keys_only_(options.is_keys_only),
        keys_(options),
        rng_(options.seed) {}

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Range", Method::Kind::unary_counted}; }
  std::uint64_t ask(std::string& body) override {
    const std::uint64_t last_begin = keys_.count() - std::min(keys_.count(), page_keys_);
    const std::string_view key = page_keys_ == 0 ? begin_ : keys_.name_of(rng_.in_range(0, last_begin));
    append_range(body, {.key = key, .end = end_, .limit = page_keys_, .is_keys_only = is_keys_only_});
    return 0;
  }
  Verdict on_acknowledged(std::uint64_t /*ticket*/, std::string_view /*body*/) override { return {}; }

 private:
  std::string begin_;
  std::string end_;
  std::uint64_t page_keys_;
  bool is_keys_only_;
  KeySpace keys_;
  base::Rng rng_;
};

class Scan final : public Workload {
 public:
  explicit Scan(const LoadOptions& options)
      : end_(end_of_prefix(options.key_prefix)), page_keys_(options.page_keys), keys_(options) {}

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Range", Method::Kind::unary_counted}; }
  std::uint64_t ask(std::string& body) override {
    is_asked_ = true;
    append_range(body, {.key = keys_.name_of(next_), .end = end_, .limit = page_keys_, .revision = revision_});
    return 0;
  }
  Verdict on_acknowledged(std::uint64_t /*ticket*/, std::string_view body) override {
    is_asked_ = false;
    next_ += page_keys_;
    if (revision_ == 0) revision_ = revision_in(Protocol::grpc, body);
    return {};
  }
  void on_error(std::uint64_t /*ticket*/, std::string_view /*error*/) override { is_asked_ = false; }
  [[nodiscard]] bool can_ask() const override { return !is_asked_ && !is_done(); }
  [[nodiscard]] bool is_finite() const override { return true; }
  [[nodiscard]] bool is_done() const override { return next_ >= keys_.count(); }

 private:
  std::string end_;
  std::uint64_t page_keys_;
  KeySpace keys_;
  std::uint64_t next_ = 0;
  std::int64_t revision_ = 0;
  bool is_asked_ = false;
};

class Fill final : public FiniteWorkload {
 public:
  Fill(const LoadOptions& options, std::size_t batch_puts)
      : FiniteWorkload((options.keys + batch_puts - 1) / batch_puts),
        batch_puts_(batch_puts),
        keys_(options),
        values_(RandomValues::hexadecimal(options.value_bytes, options.seed)),
        order_(options.keys) {
    // Not std::shuffle, whose order for a seed depends on the library.
    std::iota(order_.begin(), order_.end(), 0U);
    base::Rng rng(options.seed);
    for (std::size_t i = 1; i < order_.size(); ++i) std::swap(order_[i], order_[rng.in_range(0, i)]);
  }

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Txn"}; }

 private:
  void append_task(std::string& body, std::uint64_t task) override {
    const std::size_t end = std::min<std::size_t>(order_.size(), (task + 1) * batch_puts_);
    for (std::size_t i = task * batch_puts_; i < end; ++i) {
      append_txn_put(body, keys_.name_of(order_[i]), values_.draw());
    }
  }

  std::size_t batch_puts_;
  KeySpace keys_;
  RandomValues values_;
  std::vector<std::uint32_t> order_;
};

}  // namespace

std::unique_ptr<Workload> make_puts(const LoadOptions& options, const Writes& writes) {
  return std::make_unique<Puts>(options, writes);
}

std::unique_ptr<Workload> make_gets(const LoadOptions& options) { return std::make_unique<Gets>(options); }

std::unique_ptr<Workload> make_lists(const LoadOptions& options) { return std::make_unique<Lists>(options); }

std::unique_ptr<Workload> make_scan(const LoadOptions& options) { return std::make_unique<Scan>(options); }

std::unique_ptr<Workload> make_fill(const LoadOptions& options) {
  const std::size_t fitting = batch_bytes_max / (options.key_prefix.size() + options.value_bytes + 1);
  return std::make_unique<Fill>(options, std::clamp<std::size_t>(fitting, 1, batch_puts_max));
}

}  // namespace whitewater::bench
