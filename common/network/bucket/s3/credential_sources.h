#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIAL_SOURCES_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIAL_SOURCES_H_

#include <functional>
#include <string>

#include "common/base/executor/executor.h"
#include "common/base/fs/file_system.h"
#include "common/network/bucket/s3/credentials.h"
#include "common/network/http_client/http_client.h"

namespace conclave::bucket {

// What the sources of credentials need from the node. The references must outlive the source, which
// is used on `executor`.
struct CredentialEnvironment {
  // Returns the value of an environment variable; empty if it is not set.
  std::function<std::string(const std::string&)> variable;
  FileSystem& fs;
  HttpClient& http;
  Executor& executor;
};

// Returns the first of these sources that is configured. The variables are those of AWS's own
// programs. If that source fails, the node does not try the next one, because it would then act
// under another identity.
//
// 1. `file`, unless it is empty. It has the format of ~/.aws/credentials, and the profile `default`
//    counts.
// 2. The variables AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN.
// 3. A web identity, as in Kubernetes: AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN. Only
//    AWS_ENDPOINT_URL_STS and AWS_REGION decide which host gets the token, never the bucket's URL.
// 4. The role of a container: AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or ..._FULL_URI.
// 5. The role of the instance, from version 2 of the instance metadata service.
CredentialSource ChooseCredentialSource(const std::string& file, CredentialEnvironment environment);

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_S3_CREDENTIAL_SOURCES_H_
