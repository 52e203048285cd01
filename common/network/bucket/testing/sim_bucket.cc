#include "common/network/bucket/testing/sim_bucket.h"

#include <algorithm>
#include <cstddef>

#include "common/base/buffer/buffer.h"
#include "common/base/error/status_macros.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {

void SimBucket::Send(BucketRequest request, Done done) {
  scheduler_.After(UpTo(faults_.longest_delay), lifetime_.Guard([this, request = std::move(request),
                                                                 done = std::move(done)]() mutable {
    Receive(std::move(request), std::move(done));
  }));
}

void SimBucket::Receive(BucketRequest request, Done done) {
  absl::StatusOr<BucketResponse> result =
      BucketError(Failure::kUnavailable, "the simulated store has not answered");
  if (random_.Chance(faults_.throttled)) {
    result = BucketError(Failure::kThrottled, "the simulated store asks for fewer requests");
  } else if (random_.Chance(faults_.lost_answer)) {
    Apply(request).IgnoreError();
  } else if (random_.Chance(faults_.late)) {
    scheduler_.After(UpTo(faults_.longest_lateness),
                     lifetime_.Guard([this, request] { Apply(request).IgnoreError(); }));
  } else {
    result = Apply(request);
  }
  scheduler_.After(UpTo(faults_.longest_delay),
                   lifetime_.Guard([result = std::move(result), done = std::move(done)]() mutable {
                     done(std::move(result));
                   }));
}

absl::StatusOr<BucketResponse> SimBucket::Apply(const BucketRequest& request) {
  using Kind = BucketRequest::Kind;
  if (filter_) RETURN_IF_ERROR(filter_(request));
  if (request.kind == Kind::kGet) return Get(request);
  if (request.kind == Kind::kList) return List(request);
  if (request.kind == Kind::kPutIfAbsent && objects_.contains(request.key)) {
    return BucketError(Failure::kAlreadyExists, request.key + " exists already");
  }
  if (request.kind == Kind::kDelete) {
    objects_.erase(request.key);
  } else {
    objects_[request.key] = request.body.ToString();
  }
  return BucketResponse();
}

absl::StatusOr<BucketResponse> SimBucket::Get(const BucketRequest& request) {
  const auto object = objects_.find(request.key);
  if (object == objects_.end())
    return BucketError(Failure::kNotFound, request.key + " does not exist");
  const size_t size = object->second.size();
  const ByteRange range = request.range.value_or(ByteRange{0, size});
  if (range.position > size || range.size > size - range.position)
    return BucketError(Failure::kDamaged, request.key + " is too short");
  std::string bytes = object->second.substr(range.position, range.size);
  if (!bytes.empty() && random_.Chance(faults_.flipped_bit))
    bytes[random_.Below(bytes.size())] ^= 1;
  return BucketResponse{.body = Buffer(std::move(bytes))};
}

// The pages are tiny, and some are empty, so that tests need few objects to get many pages.
BucketResponse SimBucket::List(const BucketRequest& request) {
  const std::string prefix = request.key + "/";
  const size_t page_size = random_.Below(8);
  BucketResponse response;
  for (auto it = objects_.lower_bound(std::max(prefix, request.page));
       it != objects_.end() && it->first.starts_with(prefix); ++it) {
    if (response.objects.size() == page_size) {
      response.next_page = it->first;
      break;
    }
    if (IsValidKey(it->first)) response.objects.push_back({it->first, it->second.size()});
  }
  return response;
}

}  // namespace conclave::bucket
