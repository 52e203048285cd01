#ifndef CONCLAVE_CONTROLLER_SERVER_TOPIC_PERMISSIONS_H_
#define CONCLAVE_CONTROLLER_SERVER_TOPIC_PERMISSIONS_H_

#include <functional>

#include "common/data/metadata/image.h"
#include "common/network/rpc/permissions.h"
#include "conclave/v1/admin.pb.h"

namespace conclave::controller {

// The result of checking each topic of a request.
template <class Response>
struct Screened {
  // True if no topic is left in the request, so that the response has only denials.
  bool denies_all = false;
  // Adds the denials to the response, in the order of the original request. May be empty.
  std::function<void(Response&)> add_denials = nullptr;
};

// These functions remove the topics for which the client lacks the permission. `image` is the
// metadata that the request will change.
Screened<v1::CreateTopicsResponse> ScreenTopics(const MetadataImage& image,
                                                Permissions& permissions,
                                                v1::CreateTopicsRequest& request);
Screened<v1::DeleteTopicsResponse> ScreenTopics(const MetadataImage& image,
                                                Permissions& permissions,
                                                v1::DeleteTopicsRequest& request);

// Removes from the descriptions what the client may not see. An unauthorized topic gets an error if
// the request names it, and is otherwise left out.
void HideTopics(Permissions& permissions, const v1::DescribeTopicsRequest& request,
                v1::DescribeTopicsResponse& response);
void HideTopics(Permissions& permissions, const v1::ListDeletedTopicsRequest& request,
                v1::ListDeletedTopicsResponse& response);

// Filters the response's list of topics that can lose records. Keeps only the first 1000 topics
// that the client may describe.
void HideNamedTopics(Permissions& permissions, v1::AlterConfigsResponse& response);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SERVER_TOPIC_PERMISSIONS_H_
