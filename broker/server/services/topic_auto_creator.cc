#include "broker/server/services/topic_auto_creator.h"

#include <glog/logging.h>

#include "common/base/bytes/printable.h"
#include "common/base/error/error.h"
#include "common/data/metadata/topic_name.h"

namespace conclave::broker {

void TopicAutoCreator::CreateUnknown(const v1::GetMetadataResponse& response,
                                     const RequestContext& caller) {
  v1::CreateTopicsRequest request;
  for (const v1::TopicMetadata& topic : response.topics()) {
    const std::string& name = topic.name();
    if (topic.error().code() != v1::UNKNOWN_TOPIC_OR_PARTITION || IsReservedTopicName(name) ||
        !CheckTopicName(name).ok() || in_progress_.size() >= kMaxInProgress ||
        !in_progress_.insert(name).second) {
      continue;
    }
    v1::NewTopic& added = *request.add_topics();
    added.set_name(name);
    added.set_partitions(partitions_);
  }
  if (request.topics().empty()) return;
  forward_(request, caller,
           [this, request, client = Printable(caller.client_id) + " at " + Printable(caller.peer)](
               const absl::StatusOr<v1::CreateTopicsResponse>& created) {
             for (int i = 0; i < request.topics_size(); ++i) {
               const std::string& name = request.topics(i).name();
               in_progress_.erase(name);
               const absl::Status status =
                   created.ok() ? StatusFromError(created->topics(i).error()) : created.status();
               if (status.ok()) {
                 LOG(INFO) << "created topic " << name << " for the client " << client;
               } else if (ErrorCodeOf(status) != v1::TOPIC_ALREADY_EXISTS) {
                 LOG_EVERY_T(WARNING, 1) << "cannot create topic " << name << " for the client "
                                         << client << ": " << Describe(status);
               }
             }
           });
}

}  // namespace conclave::broker
