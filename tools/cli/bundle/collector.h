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

// Runs the parts of a bundle at the same time, so that a node that hangs delays no other part.
class Collector {
 public:
  // Adds files to `files`, which stay in the bundle even if it then returns an error. Runs on its
  // own thread, and must end within a time limit.
  using Part = std::function<absl::Status(BundleFiles& files)>;

  // `name` appears in the list of missing parts. It is usually the path of the part's file.
  void Add(std::string name, Part part);

  // Runs all parts, and waits for them. Call it once.
  BundleContents Run();

  // These two methods may be called from another thread during Run().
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
