#ifndef CONCLAVE_COMMON_DATA_METADATA_CERTIFICATE_SUBJECT_H_
#define CONCLAVE_COMMON_DATA_METADATA_CERTIFICATE_SUBJECT_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"

// Kafka names the owner of a certificate by its subject, such as "CN=app,O=shop". ACLs and quotas
// may use such a name in the place of a user.
namespace conclave {

// Returns true if the name has an attribute CN. It then stands for a subject, not for a user.
bool IsSubject(std::string_view name);
// Returns the value of the attribute CN, which is the user of that certificate.
std::string CommonNameIn(std::string_view subject);
// Returns INVALID_REQUEST if `name` is a subject in a form that matches no certificate.
absl::Status CheckSubject(std::string_view name);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_CERTIFICATE_SUBJECT_H_
