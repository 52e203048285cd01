#ifndef CONCLAVE_BROKER_LINK_PROMOTION_LINK_PREFLIGHT_CHECK_H_
#define CONCLAVE_BROKER_LINK_PROMOTION_LINK_PREFLIGHT_CHECK_H_

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "broker/link/source/source_client.h"
#include "broker/link/source/source_metadata.h"
#include "broker/link/sync/acl_plan.h"
#include "common/base/executor/future.h"
#include "common/base/types/strong_int.h"
#include "common/data/config/setting.h"
#include "common/data/metadata/image.h"
#include "common/data/record/record_check.h"
#include "conclave/v1/link.pb.h"
#include "conclave/v1/link_types.pb.h"

namespace conclave::link {

// Reports what a cluster link would copy, and which problems it would have (CheckLinkRequest). It
// only reads from the source.
//
// Not thread-safe. It must outlive its future, and the references must outlive it.
class LinkPreflightCheck {
 public:
  // The metadata of `source` must be fresh. `own` has the settings of this broker that are in
  // effect.
  LinkPreflightCheck(SourceClient& source, MetadataImage image, v1::LinkRecord link, Settings own)
      : source_(source), image_(std::move(image)), link_(std::move(link)), own_(std::move(own)) {}

  Future<v1::CheckLinkResponse> Run();

 private:
  // Maps each message for the operator to the topics that it concerns.
  using Findings = std::map<std::string, std::set<std::string>>;

  void ListTopics();
  // If one of the following steps fails, the response lists its error as a problem.
  Future<absl::Status> CheckTopicSettings();
  Future<absl::Status> CheckDefaults();
  Future<absl::Status> CheckRecords();
  Future<absl::Status> AddSizes();
  Future<absl::Status> AddGroups();
  Future<absl::Status> AddAcls();
  Future<absl::Status> AddUsers();
  Future<absl::Status> CheckGroupSettings();
  void FindTopicsWithoutAcls(const std::vector<v1::Acl>& acls);

  SourceClient& source_;
  const std::shared_ptr<const SourceMetadata> metadata_ = source_.metadata();
  const MetadataImage image_;
  const v1::LinkRecord link_;
  const Settings own_;
  std::map<std::string, v1::CheckLinkResponse::Topic> topics_;
  std::set<AclResource> resources_;
  std::vector<std::string> groups_with_settings_;
  Findings problems_;
  Findings differences_;
  Findings unknowns_;
  v1::CheckLinkResponse response_;
};

}  // namespace conclave::link

#endif  // CONCLAVE_BROKER_LINK_PROMOTION_LINK_PREFLIGHT_CHECK_H_
