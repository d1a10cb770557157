// TableReader reads a single SST file of a store, without the database and without a cache. It opens the file only if
// its size and unique id are the expected ones. One check or one read owns it, on any thread. It modifies nothing.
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

  // If `table.id` is empty, any SST file of the expected size is accepted. `env` must outlive the reader.
  explicit TableReader(const TableFile& table, Access access = Access::cached,
                       rocksdb::Env* env = rocksdb::Env::Default());

  // Returns the result of opening the file. If it is not OK, no other method may be called.
  [[nodiscard]] const rocksdb::Status& status() const { return status_; }
  // Reads every block of the file and verifies its checksum.
  [[nodiscard]] rocksdb::Status verify();
  // Returns an iterator over the puts in this file that the same file does not delete. The reader must outlive the
  // iterator.
  [[nodiscard]] std::unique_ptr<rocksdb::Iterator> iterate(const rocksdb::ReadOptions& options);

 private:
  [[nodiscard]] rocksdb::Status open(const TableFile& table);

  rocksdb::SstFileReader reader_;
  rocksdb::Status status_;
};

}  // namespace whitewater::kv
