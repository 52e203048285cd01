#ifndef CONCLAVE_TOOLS_CLI_APPLY_FILE_TABLE_H_
#define CONCLAVE_TOOLS_CLI_APPLY_FILE_TABLE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace conclave::tools {

// A table of a TOML file, or the whole file. It wraps toml++, so that no other source file includes
// that library. All errors are INVALID_CONFIG, and begin with the name of the file and the line.
// Copies share the parsed file.
class FileTable {
 public:
  static absl::StatusOr<FileTable> Parse(std::string_view text, const std::string& file_name);

  bool Has(const std::string& key) const;
  // Returns an error if the table has a key that is not in `known`.
  absl::Status CheckKeys(const std::vector<std::string>& known) const;

  // Returns the string value of `key`, which must not be empty; nullopt if the key is absent.
  absl::StatusOr<std::optional<std::string>> Text(const std::string& key) const;
  // Returns the value of `key`, which may be one string or a list of strings. Returns an empty list
  // only if the key is absent.
  absl::StatusOr<std::vector<std::string>> Texts(const std::string& key) const;
  // Returns a text, a number or a boolean as text; nullopt if the key is absent.
  absl::StatusOr<std::optional<std::string>> Scalar(const std::string& key) const;
  // Returns the integer value of `key`, which must be at least 1; nullopt if the key is absent.
  absl::StatusOr<std::optional<int32_t>> Count(const std::string& key) const;
  // Returns the boolean value of `key`; false if the key is absent.
  absl::StatusOr<bool> Flag(const std::string& key) const;
  // Returns the tables `[[key]]`; none if the key is absent.
  absl::StatusOr<std::vector<FileTable>> Tables(const std::string& key) const;
  // Returns the values in the table `key` as text. `a.b = 1` and `"a.b" = 1` mean the same.
  absl::StatusOr<std::map<std::string, std::string>> FlatTable(const std::string& key) const;

  // Builds an error with the message `what` and the line number of `key`. If `key` is absent, it
  // uses the table's first line.
  absl::Status Error(std::string_view what, const std::string& key = "") const;

  std::string ToJson() const;

 private:
  struct Node;
  explicit FileTable(std::shared_ptr<const Node> node) : node_(std::move(node)) {}

  std::shared_ptr<const Node> node_;
};

// Returns the text as a TOML string on one line, with quotes.
std::string TomlString(const std::string& text);

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_APPLY_FILE_TABLE_H_
