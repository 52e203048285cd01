#ifndef CONCLAVE_BROKER_SERVER_LINKS_LINK_REQUESTS_H_
#define CONCLAVE_BROKER_SERVER_LINKS_LINK_REQUESTS_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/server/links/link_caller.h"
#include "broker/server/links/login_store.h"
#include "broker/server/links/source_access.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/future.h"
#include "common/base/random/random.h"
#include "common/base/types/strong_int.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_records.pb.h"

namespace conclave::broker {

// Executes the requests of operators for which a broker must connect to a source; see link.proto.
//
// Not thread-safe; use it on `executor`. The references must outlive it, and it must outlive its
// futures.
class LinkRequests {
 public:
  LinkRequests(SourceAccess& access, LoginStore& logins, LinkCaller& caller, Executor& executor,
               Random random)
      : access_(access), logins_(logins), caller_(caller), executor_(executor), random_(random) {}

  // `creates_topics` is the broker's setting `auto.create.topics.enable`.
  Future<absl::StatusOr<v1::CheckLinkResponse>> Check(v1::CheckLinkRequest request,
                                                      bool creates_topics);
  Future<absl::StatusOr<v1::CreateLinkResponse>> Create(v1::CreateLinkRequest request);
  Future<absl::StatusOr<v1::ReconnectLinkResponse>> Reconnect(v1::ReconnectLinkRequest request);
  Future<absl::StatusOr<v1::PromoteLinkResponse>> Promote(v1::PromoteLinkRequest request);
  Future<absl::StatusOr<v1::MoveLinkGroupsResponse>> MoveGroups(v1::MoveLinkGroupsRequest request);
  Future<absl::StatusOr<v1::VerifyLinkResponse>> Verify(v1::VerifyLinkRequest request);

 private:
  uint64_t NewId() { return random_.Next() | 1; }
  Future<absl::StatusOr<v1::LinkRecord>> FindLink(const std::string& name);
  // Gives `link` the addresses of `source`, and reads the metadata there.
  Future<SourceAccess::Opened> Connect(v1::LinkRecord& link, const v1::LinkSource& source);
  // Gives `link` the id of the login.
  Future<absl::Status> StoreLogin(v1::LinkRecord& link, const v1::LinkLogin& login);

  SourceAccess& access_;
  LoginStore& logins_;
  LinkCaller& caller_;
  Executor& executor_;
  Random random_;
};

}  // namespace conclave::broker

#endif  // CONCLAVE_BROKER_SERVER_LINKS_LINK_REQUESTS_H_
