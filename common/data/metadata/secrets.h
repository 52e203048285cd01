#ifndef CONCLAVE_COMMON_DATA_METADATA_SECRETS_H_
#define CONCLAVE_COMMON_DATA_METADATA_SECRETS_H_

#include "conclave/v1/access.pb.h"

namespace conclave {

// Clears all fields with the option `(secret)`, at any depth. Call it before a message is printed.
void ClearSecrets(google::protobuf::Message& message);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_DATA_METADATA_SECRETS_H_
