#ifndef CONCLAVE_TESTS_FUZZ_HOSTILE_SOURCE_H_
#define CONCLAVE_TESTS_FUZZ_HOSTILE_SOURCE_H_

#include <memory>
#include <string>

#include "broker/link/connection/source_network.h"
#include "tests/fuzz/mutator.h"

namespace conclave::fuzz {

// Plays the source of a link, whose topic "name" has SampleBatches(). The mutator may change each
// field of each response, and its encoded bytes.
class HostileSource : public link::SourceNetwork {
 public:
  // `mutator` must outlive all streams.
  explicit HostileSource(Mutator& mutator) : mutator_(mutator) {}

  std::unique_ptr<Stream> Connect(const std::string& endpoint, const v1::LinkLogin& login,
                                  Executor& executor, StreamHandler* handler) override;

 private:
  Mutator& mutator_;
};

}  // namespace conclave::fuzz

#endif  // CONCLAVE_TESTS_FUZZ_HOSTILE_SOURCE_H_
