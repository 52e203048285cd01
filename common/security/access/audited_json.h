#ifndef CONCLAVE_COMMON_SECURITY_ACCESS_AUDITED_JSON_H_
#define CONCLAVE_COMMON_SECURITY_ACCESS_AUDITED_JSON_H_

#include <string>

namespace google::protobuf {
class Message;
}

namespace conclave::security {

// Returns a request or a response as JSON for the audit log: without secrets and unknown fields,
// and with long texts shortened. Lists are never shortened, so a client cannot hide a change behind
// many harmless items.
std::string AuditedJson(const google::protobuf::Message& message);

}  // namespace conclave::security

#endif  // CONCLAVE_COMMON_SECURITY_ACCESS_AUDITED_JSON_H_
