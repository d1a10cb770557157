// TableReader: one table of a store by itself, without the database and without a cache. It opens only the table that it
// was asked for: size and id have to fit. Owned by one check or one read, on any thread. Changes nothing.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/sst_file_reader.h>

#include <cstdint>
#include <memory>

#include "kv/backend.hpp"

namespace whitewater::kv {

class TableReader {
 public:
  enum class Access : std::uint8_t { cached, direct };

  // A table without an id is taken for any table of its size. `env` outlives the reader.
  explicit TableReader(const TableFile& table, Access access = Access::cached,
                       rocksdb::Env* env = rocksdb::Env::Default());

  // Unless it is ok, nothing else may be called.
  [[nodiscard]] const rocksdb::Status& status() const { return status_; }
  // Reads every block.
  [[nodiscard]] rocksdb::Status verify();
  // It shows the puts that the same table does not erase. The reader outlives it.
  [[nodiscard]] std::unique_ptr<rocksdb::Iterator> iterate(const rocksdb::ReadOptions& options);

 private:
  [[nodiscard]] rocksdb::Status open(const TableFile& table);

  rocksdb::SstFileReader reader_;
  rocksdb::Status status_;
};

}  // namespace whitewater::kv
