#ifndef CONCLAVE_TOOLS_CLI_BUNDLE_COLLECTOR_H_
#define CONCLAVE_TOOLS_CLI_BUNDLE_COLLECTOR_H_

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace conclave::tools {

// The contents of files by their paths in the bundle.
using BundleFiles = std::map<std::string, std::string>;

// What a bundle contains, and what it lacks.
struct BundleContents {
  BundleFiles files;
  // The errors of the parts that have failed, by the names of the parts.
  std::map<std::string, absl::Status> missing;
};

// Collects the parts of a diagnostic bundle in parallel, so that a node that hangs delays no other
// part.
class Collector {
 public:
  // A function that adds files to `files`. The files stay in the bundle even if the function
  // returns an error. Runs on its own thread, and must end within a time limit.
  using Part = std::function<absl::Status(BundleFiles& files)>;

  // Adds a part to collect. If the part fails, the bundle lists `name` as missing. `name` is
  // usually the path of the part's file.
  void Add(std::string name, Part part);

  // Runs all parts, and waits for them. Call it once.
  BundleContents Run();

  // The number of all parts and of finished parts. Both functions may be called from another thread
  // during Run().
  size_t total() const { return parts_.size(); }
  size_t finished() const { return finished_; }

 private:
  struct NamedPart {
    std::string name;
    Part collect;
    BundleFiles files = {};
    absl::Status result = absl::OkStatus();
  };

  std::vector<NamedPart> parts_;
  std::atomic<size_t> finished_ = 0;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_BUNDLE_COLLECTOR_H_
