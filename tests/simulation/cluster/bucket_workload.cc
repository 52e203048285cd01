#include "tests/simulation/cluster/bucket_workload.h"

#include <memory>
#include <optional>
#include <utility>

#include "absl/status/statusor.h"
#include "common/base/protobuf/printing.h"
#include "common/base/types/time.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/testing/sim_bucket.h"
#include "common/network/rpc/admin_methods.h"
#include "common/network/rpc/client.h"
#include "conclave/v1/admin.pb.h"
#include "conclave/v1/bucket.pb.h"
#include "tests/simulation/controllers/control_plane.h"

namespace conclave::cluster_sim {

using control_sim::ControlPlane;

BucketWorkload::BucketWorkload(Cluster& cluster, const Random& seed, Recorder& recorder,
                               Coverage& coverage, std::vector<std::string> topics, int partitions)
    : FaultSchedule(cluster.scheduler(), seed),
      cluster_(cluster),
      coverage_(coverage),
      topics_(std::move(topics)),
      consumer_(cluster, seed.Fork("consumer"), recorder, topics_[0], partitions, "late consumer") {
  Later(Duration::Seconds(random().Chance(0.7) ? 0 : 15), [this] { SetBucket(); });
  After(Duration::Seconds(random().Between(10, 24)), [this] { consumer_.Start(); });
  AddFault(0.6, 5,
           [this] { ChangeTopic(topics_[random().Below(topics_.size())], random().Chance(0.7)); });
  AddFault(0.7, 5, [this] { ChangeFaults(); });
  AddFault(0.4, 12, [this] { BeginOutage(); });
}

template <class Request, class Response, class Done>
void BucketWorkload::Call(const Method<Request, Response>& method, const Request& request,
                          Done done) {
  CallMethod(cluster_.transport(),
             ControlPlane::EndpointTextOf(cluster_.plane().AnyBroker(random())), method, request,
             {.deadline = cluster_.scheduler().now() + Duration::Seconds(10)}, cluster_.executor(),
             std::move(done));
}

void BucketWorkload::SetBucket() {
  if (has_bucket_) return;
  After(Duration::Seconds(1), [this] { SetBucket(); });
  v1::SetBucketRequest request;
  request.set_url(ControlPlane::kBucketUrl);
  Call(admin_methods::kSetBucket, request,
       [this](const absl::StatusOr<v1::SetBucketResponse>& response) {
         if (!response.ok() || std::exchange(has_bucket_, true)) return;
         coverage_.Count("buckets set");
         v1::AlterConfigsRequest settings;
         (*settings.mutable_set())["bucket.upload.interval.ms"] =
             std::to_string(random().Between(1'000, 4'000));
         (*settings.mutable_set())["bucket.upload.bytes"] =
             random().Chance(0.5) ? "2048" : "1000000";
         Call(admin_methods::kAlterBrokerConfigs, settings,
              [](const absl::StatusOr<v1::AlterConfigsResponse>&) {});
         for (const std::string& topic : topics_) ChangeTopic(topic, /*is_tiered=*/true);
       });
}

void BucketWorkload::ChangeTopic(const std::string& topic, bool is_tiered) {
  cluster_.plane().WriteTrace(topic + (is_tiered ? " becomes tiered" : " drains"));
  cluster_.AlterLater(topic, {{"remote.storage.enable", is_tiered ? "true" : "false"},
                              {"local.retention.bytes", random().Chance(0.5) ? "0" : "2000"},
                              {"segment.bytes", std::to_string(random().Between(1'024, 4'000))}});
}

void BucketWorkload::ChangeFaults() {
  const auto sometimes = [this](double share) { return random().Chance(0.5) ? share : 0; };
  const bucket::SimBucket::Faults faults = {
      .throttled = sometimes(0.1),
      .lost_answer = sometimes(0.1),
      .late = sometimes(0.1),
      .flipped_bit = sometimes(0.03),
      .longest_lateness = Duration::Seconds(20),
      .longest_delay = Duration::Milliseconds(random().Chance(0.3) ? 200 : 15)};
  has_flipped_bits_ |= faults.flipped_bit > 0;
  cluster_.plane().bucket().SetFaults(faults);
}

void BucketWorkload::Observe(const MetadataImage& image) {
  if (image.bucket().record().is_incomplete() && !has_flipped_bits_)
    cluster_.Break("the bucket is marked as incomplete, although the store has lost nothing");
}

void BucketWorkload::BeginOutage() {
  coverage_.Count("outages of the store");
  cluster_.plane().WriteTrace("the store is down");
  cluster_.plane().bucket().SetFilter([](const bucket::BucketRequest&) {
    return bucket::BucketError(bucket::Failure::kUnavailable, "the store is down");
  });
  constexpr Duration kLongestOutage = Duration::Seconds(12);
  cluster_.SetStoreOutageEnd(cluster_.scheduler().now() + kLongestOutage);
  Later(kLongestOutage, [this] { cluster_.plane().bucket().SetFilter(nullptr); });
}

void BucketWorkload::End() {
  Finish();
  cluster_.plane().bucket().SetFaults({});
  cluster_.plane().bucket().SetFilter(nullptr);
}

template <class Request, class Response, class Accepts>
bool BucketWorkload::Repeat(const Method<Request, Response>& method, const Request& request,
                            const std::string& what, Accepts accepts) {
  const MonotonicTime until = cluster_.scheduler().now() + Duration::Seconds(90);
  for (;;) {
    const auto answer = std::make_shared<std::optional<absl::StatusOr<Response>>>();
    Call(method, request,
         [answer](absl::StatusOr<Response> response) { *answer = std::move(response); });
    if (!cluster_.RunUntil(Duration::Seconds(30), [&] { return answer->has_value(); })) break;
    const absl::StatusOr<Response>& response = **answer;
    if (response.ok() && accepts(*response)) return true;
    if (cluster_.scheduler().now() >= until) {
      cluster_.plane().WriteTrace(response.ok() ? MessageAsText(*response)
                                                : Describe(response.status()));
      break;
    }
    cluster_.RunFor(Duration::Milliseconds(500));
  }
  cluster_.Break(what);
  return false;
}

bool BucketWorkload::CheckFinal() {
  if (!cluster_.RunUntil(Duration::Seconds(90), [this] { return consumer_.IsAtEnd(); })) {
    cluster_.Break("the late consumer has not read everything");
    return false;
  }
  if (!has_bucket_) return true;
  v1::AlterBucketRequest flush;
  flush.set_action(v1::AlterBucketRequest::FLUSH);
  return Repeat(admin_methods::kAlterBucket, flush, "a flush of the bucket does not begin",
                [](const auto&) { return true; }) &&
         Repeat(admin_methods::kGetBucket, v1::GetBucketRequest(),
                "a flush of the bucket does not end", [this](const v1::GetBucketResponse& status) {
                  if (status.unflushed() > 0) return false;
                  for (const auto& [broker, report] : status.brokers())
                    coverage_.Count("bytes read from the bucket", report.read_bytes());
                  return true;
                });
}

}  // namespace conclave::cluster_sim
