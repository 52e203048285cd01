#include "common/network/bucket/bucket_client.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/bytes/printable.h"
#include "common/base/error/coroutine_macros.h"
#include "common/base/random/backoff.h"
#include "common/base/types/time.h"

namespace conclave::bucket {
namespace {

constexpr Duration kFirstPause = Duration::Milliseconds(150);
constexpr Duration kLongestPause = Duration::Seconds(6);

}  // namespace

Future<absl::Status> BucketClient::Put(std::string key, Buffer body) {
  co_return (
      co_await Run(
          {.kind = BucketRequest::Kind::kPut, .key = std::move(key), .body = std::move(body)}))
      .status();
}

Future<absl::Status> BucketClient::PutIfAbsent(std::string key, Buffer body) {
  co_return (co_await Run({.kind = BucketRequest::Kind::kPutIfAbsent,
                           .key = std::move(key),
                           .body = std::move(body)}))
      .status();
}

Future<absl::StatusOr<Buffer>> BucketClient::Get(std::string key, std::optional<ByteRange> range) {
  CO_ASSIGN_OR_RETURN(BucketResponse response,
                      co_await Run({.key = std::move(key), .range = range}));
  co_return std::move(response.body);
}

Future<absl::StatusOr<BucketResponse>> BucketClient::List(std::string folder, std::string page) {
  return Run(
      {.kind = BucketRequest::Kind::kList, .key = std::move(folder), .page = std::move(page)});
}

Future<absl::Status> BucketClient::Delete(std::string key) {
  co_return (co_await Run({.kind = BucketRequest::Kind::kDelete, .key = std::move(key)})).status();
}

Future<absl::StatusOr<std::vector<ObjectInfo>>> BucketClient::ListAll(std::string folder,
                                                                      size_t max_objects) {
  std::vector<ObjectInfo> objects;
  std::string page;
  // An empty page counts as one object, so that the loop always ends.
  size_t counted = 0;
  do {
    CO_ASSIGN_OR_RETURN(BucketResponse listed, co_await List(folder, page));
    objects.insert(objects.end(), listed.objects.begin(), listed.objects.end());
    counted += std::max<size_t>(1, listed.objects.size());
    if (counted > max_objects) {
      co_return BucketError(
          Failure::kRefused,
          absl::StrCat("the folder ", folder, "/ of the bucket has more than ", max_objects,
                       " objects. Check whether another program writes to it"));
    }
    page = std::move(listed.next_page);
  } while (!page.empty());
  co_return objects;
}

Future<BucketClient::Result> BucketClient::Run(BucketRequest request) {
  executor_.CheckCurrent();
  if (!IsValidKey(request.key) || (request.range && request.range->size == 0)) {
    co_return BucketError(Failure::kRefused,
                          absl::StrCat("cannot ", Printable(Describe(request)),
                                       " in the bucket: the key or the range is not valid"));
  }
  for (int attempt = 1;; ++attempt) {
    Result result = co_await Try(request);
    Count(request, result);
    const std::optional<Failure> failure = FailureOf(result.status());
    const bool is_temporary = failure == Failure::kUnavailable || failure == Failure::kThrottled;
    if (!is_temporary || attempt >= options_.attempts) co_return result;
    co_await Pause(attempt);
  }
}

Future<BucketClient::Result> BucketClient::Try(const BucketRequest& request) {
  const auto attempt = std::make_shared<Attempt>(request, executor_);
  // This limit includes the wait in the queue. It also ends a call to a directory that hangs.
  const Duration limit = TimeLimitOf(request) * 2;
  attempt->timer =
      executor_.PostAfter(limit, [weak = std::weak_ptr(attempt), limit, what = Describe(request)] {
        Finish(weak, BucketError(Failure::kUnavailable,
                                 absl::StrCat("cannot ", what,
                                              " in the bucket: there was no answer within ",
                                              limit.milliseconds() / 1000, " s")));
      });
  waiting_.push_back(attempt);
  StartWaiting();
  co_return co_await attempt->result.future();
}

Future<bool> BucketClient::Pause(int failed_attempts) {
  const Duration longest = Backoff(kFirstPause, kLongestPause).After(failed_attempts);
  // The random part keeps the requests that have failed together from returning together.
  const Duration pause =
      Duration::Nanoseconds(random_.Between(longest.nanoseconds() / 2, longest.nanoseconds()));
  const Future<bool>::Promise ended;
  executor_.PostAfter(pause, [ended] { ended.Set(true); });
  return ended.future();
}

void BucketClient::StartWaiting() {
  while (!waiting_.empty() && (running_ < options_.max_running || waiting_.front().expired())) {
    const std::shared_ptr<Attempt> attempt = waiting_.front().lock();
    waiting_.pop_front();
    if (attempt == nullptr) continue;
    ++running_;
    const auto on_result = lifetime_.Guard([this, weak = std::weak_ptr(attempt)](Result result) {
      --running_;
      StartWaiting();
      Finish(weak, std::move(result));
    });
    bucket_.Send(attempt->request, [&executor = executor_, on_result](Result result) {
      executor.Post(
          [call = on_result, result = std::move(result)]() mutable { call(std::move(result)); });
    });
  }
}

void BucketClient::Count(const BucketRequest& request, const Result& result) {
  ++counters_.requests[request.kind];
  if (const auto failure = FailureOf(result.status())) ++counters_.failures[*failure];
  if (!result.ok()) return;
  counters_.written_bytes += request.body.size();
  counters_.read_bytes += result->body.size();
}

void BucketClient::Finish(const std::weak_ptr<Attempt>& attempt, Result result) {
  if (attempt.expired()) return;
  // Set() resumes the coroutine that owns the attempt, so no reference to the attempt may remain.
  const Future<Result>::Promise promise = attempt.lock()->result;
  promise.Set(std::move(result));
}

}  // namespace conclave::bucket
