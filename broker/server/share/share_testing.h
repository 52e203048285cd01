#ifndef CONCLAVE_BROKER_SERVER_SHARE_SHARE_TESTING_H_
#define CONCLAVE_BROKER_SERVER_SHARE_SHARE_TESTING_H_

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/server/fetch/fetch_testing.h"
#include "broker/server/share/share_context.h"
#include "broker/server/share/share_service.h"
#include "broker/share/progress.h"
#include "broker/share/progress_protos.h"
#include "broker/share/progress_rules.h"
#include "common/base/error/error.h"
#include "common/base/error/status_macros.h"
#include "common/base/types/ids.h"
#include "common/base/types/strong_int.h"
#include "common/base/types/time.h"
#include "common/data/metadata/image.h"
#include "common/data/metadata/partition.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/local_stream.h"
#include "common/network/rpc/request_context.h"
#include "common/network/rpc/server.h"
#include "common/network/rpc/share_methods.h"
#include "common/network/rpc/share_payloads.h"
#include "common/testing/allow_all_gate.h"
#include "conclave/internal/metadata_records.pb.h"
#include "conclave/internal/share_peer.pb.h"
#include "conclave/v1/cluster_types.pb.h"
#include "conclave/v1/errors.pb.h"
#include "conclave/v1/produce.pb.h"
#include "conclave/v1/records.pb.h"
#include "conclave/v1/share_session.pb.h"
#include "google/protobuf/text_format.h"

namespace conclave::broker {

// One shard with the topics "t" and "dead", for the tests of this folder. The test decides when the
// other brokers answer.
class ShareTest : public FetchTest {
 protected:
  // The member's end of a share session of the group "g".
  struct Member : MessageHandler<share_methods::SessionResponse> {
    void OnMessage(share_methods::SessionResponse response) override {
      received.MergeFrom(response.message);
    }
    void OnClosed(absl::Status status) override { end = ErrorCodeOf(status); }

    // Returns the new deliveries, such as "0-2x1 NOT_LEADER_OR_FOLLOWER ".
    std::string TakeDeliveries() {
      std::string text;
      for (const v1::ShareDelivery& delivery : received.deliveries()) {
        if (delivery.has_error())
          absl::StrAppend(&text, v1::ErrorCode_Name(delivery.error().code()), " ");
        for (const v1::AcquiredRecords& range : delivery.acquired())
          absl::StrAppend(&text, range.first_offset(), "-", range.last_offset(), "x",
                          range.delivery_count(), " ");
      }
      received.clear_deliveries();
      return text;
    }

    v1::ShareSessionResponse received;
    std::optional<v1::ErrorCode> end;
    std::optional<LocalStream<v1::ShareSessionRequest, share_methods::SessionResponse>> stream;
  };

  ShareTest() : FetchTest(/*tail_bytes=*/0) {
    using metadata_testing::TopicNumber;
    Replay(metadata_testing::BatchOf()
               .Cluster(ClusterId::FromRandom(1, 1))
               .Register(1)
               .Fenced(1, 1, false)
               .Topic(TopicNumber(2), "dead")
               .Whole(TopicNumber(2), 0, metadata_testing::PartitionOn({1})));
    metadata_testing::BatchOf upgrade;
    v1::FeatureLevelRecord& level = *upgrade.Add().mutable_feature_level();
    level.set_feature_level(kShareLevel);
    level.set_required_level(kShareLevel);
    Replay(upgrade);
    service_.AddMethods(methods_);
  }

  void Replay(const metadata_testing::BatchOf& batch) {
    ASSERT_EQ(image_.Apply({image_.position().index + 1, Term(1)}, batch.batch()),
              absl::OkStatus());
    service_.OnMetadata();
  }

  void SetForGroup(const std::string& key, const std::string& value) {
    metadata_testing::BatchOf batch;
    v1::ConfigRecord& record = *batch.Add().mutable_config();
    record.set_resource(v1::CONFIG_RESOURCE_GROUP);
    record.set_resource_name("g");
    record.set_key(key);
    record.set_value(value);
    Replay(batch);
  }

  // Sends a request in Protobuf's text format. Its partitions get the id of topic "t".
  void Send(Member& member, const std::string& text) {
    v1::ShareSessionRequest request;
    ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request));
    const std::string topic = PartitionWorld::Id(0).topic.ToBytes();
    for (auto& each : *request.mutable_added()) each.set_topic_id(topic);
    for (auto& each : *request.mutable_removed()) each.set_topic_id(topic);
    for (auto& each : *request.mutable_acknowledgements()) each.set_topic_id(topic);
    member.stream->Send(std::move(request));
    RunMilliseconds(50);
  }

  Member& Join(const std::string& id, const std::string& text, const std::string& user = "User:a") {
    Member& member = members_.emplace_back();
    member.stream.emplace(methods_, share_methods::kShareSessionWithPayloads,
                          RequestContext{.login = {user}}, world_.executor, member);
    Send(member, "open { group: 'g' starts_at_earliest: true member_id: '" + id + "' } " + text);
    return member;
  }

  // Acknowledges one offset. Returns the broker's error code; nullopt if it has not answered yet.
  std::optional<v1::ErrorCode> Acknowledge(Member& member, int offset, const char* type) {
    member.received.clear_results();
    Send(member,
         absl::StrCat("acknowledgements { ranges { type: ACKNOWLEDGE_TYPE_", type,
                      " records { first_offset: ", offset, " last_offset: ", offset, " } } }"));
    return member.received.results().empty()
               ? std::nullopt
               : std::optional(member.received.results(0).error().code());
  }

  absl::StatusOr<v1::ClaimShareProgressResponse> Claim(
      const v1::ClaimShareProgressRequest& request) {
    RETURN_IF_ERROR(coordinator_error_);
    v1::ClaimShareProgressResponse response;
    if (request.has_start())
      progress_.try_emplace(request.partition(),
                            share::Progress{.end = share::FromProto(request.start())});
    if (!progress_.contains(request.partition())) return response;
    share::Progress& progress = progress_[request.partition()];
    EXPECT_TRUE(share::ClaimProgress(progress, LeaderEpoch(request.leader_epoch()), ++last_claim_));
    *response.mutable_progress() = share::ToProto(progress);
    return response;
  }

  absl::StatusOr<v1::StoreShareProgressResponse> Store(
      const v1::StoreShareProgressRequest& request) {
    RETURN_IF_ERROR(coordinator_error_);
    v1::StoreShareProgressResponse response;
    for (const auto& update : request.updates()) {
      const auto outcome = share::ApplyUpdate(progress_[update.partition()],
                                              share::UpdateFromProto(update.progress()));
      response.add_errors()->set_code(
          outcome == share::UpdateOutcome::kStored ? v1::NONE : v1::FENCED_STATE_EPOCH);
    }
    return response;
  }

  absl::StatusOr<v1::ProduceResponse> Produce(const v1::ProduceRequest& request) {
    RETURN_IF_ERROR(produce_error_);
    dead_letters_.MergeFrom(request.partitions(0).records());
    v1::ProduceResponse response;
    response.add_partitions();
    return response;
  }

  template <class Request, class Result>
  std::function<void(Request, std::function<void(const Result&)>)> Later(
      Result (ShareTest::*answer)(const Request&)) {
    return [this, answer](auto request, auto done) {
      world_.executor.PostAfter(Duration::Milliseconds(1),
                                [=, this] { done((this->*answer)(request)); });
    };
  }

  MetadataImage image_;
  absl::Status coordinator_error_;
  absl::Status produce_error_;
  share::ClaimId last_claim_;
  std::map<int, share::Progress> progress_;
  google::protobuf::RepeatedPtrField<v1::Record> dead_letters_;
  ShareContext shares_{context_,
                       image_,
                       world_.leaderships,
                       Later(&ShareTest::Claim),
                       Later(&ShareTest::Store),
                       Later(&ShareTest::Produce)};
  ShareService service_{shares_};
  MethodTable methods_{std::make_shared<AllowAllGate>()};
  std::list<Member> members_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_SHARE_SHARE_TESTING_H_
