#ifndef CONCLAVE_COMMON_NETWORK_TLS_TESTING_TEST_CERTIFICATES_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TESTING_TEST_CERTIFICATES_H_

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/types/ids.h"
#include "common/network/tls/authority.h"
#include "common/network/tls/tls_files.h"

namespace conclave {

// An authority in a temporary directory, for tests. Any error ends the test program.
class TestCertificates {
 public:
  TestCertificates();
  ~TestCertificates();

  const Authority& authority() const { return authority_; }
  ClusterId cluster_id() const { return authority_.cluster_id(); }
  // Returns a path in the temporary directory. The authority is in "ca".
  std::string Path(const std::string& name) const { return root_ + "/" + name; }

  // These create the TLS directory Path(name), and load it. A broker has the host 127.0.0.1.
  std::shared_ptr<TlsFiles> Broker(const std::string& name, int32_t id = 1) const;
  std::shared_ptr<TlsFiles> User(const std::string& name) const;
  // Returns the files of a client without a certificate.
  std::shared_ptr<TlsFiles> Anonymous() const;

 private:
  const std::string root_;
  const Authority authority_;
};

std::string ReadTestFile(const std::string& path);
void WriteTestFile(const std::string& path, const std::string& contents);

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TESTING_TEST_CERTIFICATES_H_
