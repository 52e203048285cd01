#ifndef CONCLAVE_BROKER_SERVER_LINK_LINK_REQUEST_HANDLER_H_
#define CONCLAVE_BROKER_SERVER_LINK_LINK_REQUEST_HANDLER_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/link/destination_client.h"
#include "broker/server/link/link_login_store.h"
#include "broker/server/link/source_client_factory.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "common/data/config/setting.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::broker {

// Executes the requests of operators for which a broker must connect to a source; see link.proto.
//
// Not thread-safe; use it on `executor`. The references must outlive it, and it must outlive its
// futures.
class LinkRequestHandler {
 public:
  LinkRequestHandler(SourceClientFactory& access, LinkLoginStore& logins, DestinationClient& caller,
                     Executor& executor, Random random)
      : access_(access), logins_(logins), caller_(caller), executor_(executor), random_(random) {}

  // `own` has the settings of this broker that are in effect.
  Future<absl::StatusOr<v1::CheckLinkResponse>> Check(v1::CheckLinkRequest request, Settings own);
  Future<absl::StatusOr<v1::CreateLinkResponse>> Create(v1::CreateLinkRequest request);
  Future<absl::StatusOr<v1::ReconnectLinkResponse>> Reconnect(v1::ReconnectLinkRequest request);
  Future<absl::StatusOr<v1::PromoteLinkResponse>> Promote(v1::PromoteLinkRequest request);
  Future<absl::StatusOr<v1::MoveLinkGroupsResponse>> MoveGroups(v1::MoveLinkGroupsRequest request);
  Future<absl::StatusOr<v1::VerifyLinkResponse>> Verify(v1::VerifyLinkRequest request);

 private:
  uint64_t NewId() { return random_.Next() | 1; }
  Future<absl::StatusOr<v1::LinkRecord>> FindLink(const std::string& name);
  // Copies the addresses of `source` into `link`, connects, and reads the source cluster's
  // metadata.
  Future<SourceClientFactory::Opened> Connect(v1::LinkRecord& link, const v1::LinkSource& source);
  // Stores the credentials for the source cluster, and sets their id in `link`.
  Future<absl::Status> StoreLogin(v1::LinkRecord& link, const v1::LinkLogin& login);

  SourceClientFactory& access_;
  LinkLoginStore& logins_;
  DestinationClient& caller_;
  Executor& executor_;
  Random random_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINK_LINK_REQUEST_HANDLER_H_
