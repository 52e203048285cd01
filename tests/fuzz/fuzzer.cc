// The entry points for libFuzzer. CONCLAVE_FUZZ_TARGET names the target. Without a valid name, the
// program prints the names of all targets.

#include <glog/logging.h>

#include <cstdlib>
#include <iostream>

#include "tests/fuzz/targets.h"

namespace {
const conclave::fuzz::Target* chosen_target = nullptr;
}

extern "C" int LLVMFuzzerInitialize(int*, char***) {
  FLAGS_minloglevel = google::GLOG_FATAL;
  google::protobuf::SetLogHandler(nullptr);
  const char* name = std::getenv("CONCLAVE_FUZZ_TARGET");
  for (const auto& target : conclave::fuzz::kTargets) {
    if (name != nullptr && std::string_view(name) == target.name) chosen_target = &target;
  }
  if (chosen_target != nullptr) return 0;
  for (const auto& target : conclave::fuzz::kTargets) std::cout << target.name << "\n";
  std::exit(name == nullptr ? 0 : 2);
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  chosen_target->Run({reinterpret_cast<const char*>(data), size});
  return 0;
}
