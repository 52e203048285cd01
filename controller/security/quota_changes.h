#ifndef CONCLAVE_CONTROLLER_SECURITY_QUOTA_CHANGES_H_
#define CONCLAVE_CONTROLLER_SECURITY_QUOTA_CHANGES_H_

#include "absl/status/statusor.h"
#include "common/data/metadata/security_metadata.h"
#include "conclave/v1/security.pb.h"
#include "controller/core/base/change.h"

namespace conclave::controller {

// Sets or removes client quotas. A cluster has at most 100,000 quotas.
absl::StatusOr<Change<v1::AlterQuotasResponse>> AlterQuotas(const QuotaSet& quotas,
                                                            const v1::AlterQuotasRequest& request,
                                                            Now now);

v1::DescribeQuotasResponse DescribeQuotas(const QuotaSet& quotas);

}  // namespace conclave::controller

#endif  // CONCLAVE_CONTROLLER_SECURITY_QUOTA_CHANGES_H_
