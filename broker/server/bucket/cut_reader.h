#ifndef CONCLAVE_BROKER_SERVER_BUCKET_CUT_READER_H_
#define CONCLAVE_BROKER_SERVER_BUCKET_CUT_READER_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/types/ids.h"
#include "common/data/metadata/bucket_state.h"
#include "common/data/metadata/image.h"
#include "common/network/rpc/method.h"
#include "common/network/transport/transport.h"
#include "conclave/internal/bucket_peer.pb.h"

namespace conclave::broker {

// Reads a cut from the brokers: first the offsets of all groups, and then the ends of all
// partitions (docs/decisions/0101-consistent-cuts.md).
//
// Not thread-safe; use it on `executor`. The references must outlive it, and it must outlive its
// futures.
class CutReader {
 public:
  // `image` is the current metadata.
  CutReader(const MetadataImage& image, Transport& transport, Executor& executor)
      : image_(image), transport_(transport), executor_(executor) {}

  // Returns the cut without its time. With `flushes`, the leaders upload up to its ends at once.
  // The message of an error is the name of the partition whose groups could not be read.
  Future<absl::StatusOr<v1::BackupCut>> Read(bool flushes);

 private:
  // Merges the responses of the active brokers that answer.
  template <class Request, class Response>
  Future<Response> AskAll(const Method<Request, Response>& method, Request request);

  const MetadataImage& image_;
  Transport& transport_;
  Executor& executor_;
};

// Builds the result of CutReader::Read(). `before` is from before `positions` was read, and `image`
// is at least as new as the metadata of the brokers that have reported `ends`.
absl::StatusOr<v1::BackupCut> AssembleCut(const BucketState& before, const MetadataImage& image,
                                          const v1::ListGroupPositionsResponse& positions,
                                          const v1::ListUploadEndsResponse& ends);

// Returns the addresses of the brokers that are not fenced.
std::map<BrokerId, std::string> EndpointsOfActiveBrokers(const MetadataImage& image);

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_BUCKET_CUT_READER_H_
