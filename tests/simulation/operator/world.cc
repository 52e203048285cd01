#include "tests/simulation/operator/world.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/buffer/message_buffer.h"
#include "google/protobuf/text_format.h"

namespace conclave::operator_sim {
namespace {

absl::Status FirstErrorIn(const google::protobuf::Message& message) {
  if (const auto* error = dynamic_cast<const v1::Error*>(&message)) return StatusFromError(*error);
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  for (const auto* field : fields) {
    if (field->message_type() == nullptr || field->is_map()) continue;
    if (!field->is_repeated()) {
      RETURN_IF_ERROR(FirstErrorIn(reflection.GetMessage(message, field)));
      continue;
    }
    for (int i = 0; i < reflection.FieldSize(message, field); ++i)
      RETURN_IF_ERROR(FirstErrorIn(reflection.GetRepeatedMessage(message, field, i)));
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<int> Site::RunningBrokers() const {
  std::vector<int> brokers;
  for (int node = ControlPlane::kControllers; node < plane.nodes(); ++node) {
    if (plane.IsUp(node)) brokers.push_back(node);
  }
  return brokers;
}

void Site::KillAllNodes() {
  for (int node = 0; node < plane.nodes(); ++node) {
    if (plane.IsUp(node)) plane.Kill(node);
  }
}

World::World(const Random& random, ControlPlane::Options options, bool has_source)
    : random_(random), options_(std::move(options)) {
  options_.scheduler = &scheduler_;
  if (has_source) {
    source_ = std::make_unique<Site>(
        random.Fork("source"),
        ControlPlane::Options{.brokers = 1, .has_kafka_listeners = true, .scheduler = &scheduler_});
  }
  StartCluster();
}

World::~World() {
  // The brokers have streams in the network of the source.
  site().KillAllNodes();
  if (source_ != nullptr) source_->KillAllNodes();
}

void World::StartCluster() {
  options_.cluster_id = ClusterId::FromRandom(random_.Next(), 2);
  sites_.emplace_back(Random(random_.Next()), options_);
  plane().SetObserver(this);
  if (source_ == nullptr) return;
  for (int node = ControlPlane::kControllers; node < plane().nodes(); ++node)
    plane().SourceNetworkOf(node).MoveTo(source_->plane.network());
}

void World::ReplaceCluster() {
  Site& old = site();
  old.KillAllNodes();
  image_ = MetadataImage();
  options_.release = ThisRelease();
  StartCluster();
  plane().bucket().objects() = old.plane.bucket().objects();
  Check(old.plane.violation());
}

void World::OnImage(int, const MetadataImage& image) {
  if (image.position().index > image_.position().index) observer_(std::exchange(image_, image));
}

void World::Check(const std::string& problem) {
  if (!problem.empty()) plane().Break(problem);
}

bool World::RunUntil(Duration limit, const std::function<bool()>& done) {
  const auto is_over = std::make_shared<bool>(false);
  scheduler_.After(limit, [is_over] { *is_over = true; });
  while (violation().empty()) {
    if (done()) return true;
    if (*is_over || !scheduler_.RunOne()) return false;
    plane().CheckAll();
    if (source_ != nullptr) Check(source_->plane.violation());
  }
  return false;
}

void World::Await(const std::string& failure, const std::function<std::string()>& obstacle) {
  // The operator limits moves to 2,000 bytes a second, and a partition can reach 600 KB.
  const MonotonicTime until =
      now() + Duration::Seconds(image_.MovingPartitions().empty() ? 120 : 420);
  while (violation().empty()) {
    const std::string found = obstacle();
    if (found.empty()) return;
    if (now() > until) return Check(failure + ": " + found);
    RunFor(Duration::Milliseconds(random_.Between(200, 700)));
  }
}

std::string World::WhyNotWhole() {
  if (std::string why = plane().WhyNotWhole(); !why.empty()) return why;
  for (const auto& [id, topic] : image_.topics_including_deleted()) {
    for (size_t i = 0; i < topic->partitions.size(); ++i) {
      const Partition& partition = topic->partitions[i];
      const std::string name = absl::StrCat(topic->name, "-", i);
      if (partition.leader == kNoBroker) return name + " has no leader: " + partition.note;
      for (const PartitionReplica& replica : partition.replicas) {
        if (!partition.InIsr(replica.broker))
          return name + " is not in sync on broker " + ToString(replica.broker);
      }
      if (partition.IsMoving()) return name + " is moving";
    }
  }
  return "";
}

absl::Status World::Call(Site& site, const std::string& method,
                         const google::protobuf::Message& request,
                         google::protobuf::Message& response) {
  const std::vector<int> brokers = site.RunningBrokers();
  absl::Status status = MakeError(v1::NOT_READY, "no broker runs");
  const uint64_t first = random_.Below(60);
  for (size_t i = 0; i < brokers.size(); ++i) {
    const auto bytes =
        Exchange(site, brokers[(first + i) % brokers.size()], method, SerializeToBuffer(request));
    CHECK(!bytes.ok() || ParseFromBuffer(*bytes, &response));
    status = bytes.ok() ? FirstErrorIn(response) : bytes.status();
    if (status.ok() || !IsRetriable(status) || !HasNoEffect(ErrorCodeOf(status))) break;
  }
  if (ErrorCodeOf(status) == v1::UNKNOWN_SERVER_ERROR)
    Check(method + " has an internal error: " + Describe(status));
  return status;
}

absl::StatusOr<Buffer> World::Exchange(Site& site, int broker, const std::string& method,
                                       Buffer request) {
  constexpr Duration kLimit = Duration::Seconds(6);
  const auto answer = std::make_shared<std::optional<absl::StatusOr<Buffer>>>();
  site.terminal.transport().Call(
      ControlPlane::EndpointTextOf(broker), method.c_str(), std::move(request),
      {.deadline = now() + kLimit}, site.terminal.executor(),
      [answer](absl::StatusOr<Buffer> bytes) { *answer = std::move(bytes); });
  RunUntil(kLimit * 2, [&] { return answer->has_value(); });
  return answer->value_or(absl::UnknownError("the call has outlived its deadline"));
}

void ParseText(const std::string& text, google::protobuf::Message& message) {
  CHECK(google::protobuf::TextFormat::ParseFromString(text, &message)) << text;
}

}  // namespace conclave::operator_sim
