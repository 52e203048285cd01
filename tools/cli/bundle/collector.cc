#include "tools/cli/bundle/collector.h"

#include <thread>
#include <utility>

namespace conclave::tools {

void Collector::Add(std::string name, Part part) {
  parts_.push_back({std::move(name), std::move(part)});
}

BundleContents Collector::Run() {
  std::vector<std::thread> threads;
  for (NamedPart& part : parts_) {
    threads.emplace_back([this, &part] {
      part.result = part.collect(part.files);
      ++finished_;
    });
  }
  for (std::thread& thread : threads) thread.join();
  BundleContents contents;
  for (NamedPart& part : parts_) {
    contents.files.merge(part.files);
    if (!part.result.ok()) contents.missing[part.name] = part.result;
  }
  return contents;
}

}  // namespace conclave::tools
