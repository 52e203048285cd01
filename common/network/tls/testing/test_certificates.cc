#include "common/network/tls/testing/test_certificates.h"

#include <glog/logging.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "common/network/tls/pem_file.h"

namespace conclave {
namespace {

std::string NewTemporaryDirectory() {
  const char* const parent = std::getenv("TEST_TMPDIR");
  std::string path = std::string(parent == nullptr ? "/tmp" : parent) + "/tls-XXXXXX";
  PCHECK(mkdtemp(path.data()) != nullptr);
  return path;
}

}  // namespace

TestCertificates::TestCertificates()
    : root_(NewTemporaryDirectory()),
      authority_(Authority::Create(Path("ca"), ClusterId::FromRandom(1, 2)).value()) {}

TestCertificates::~TestCertificates() { std::filesystem::remove_all(root_); }

std::shared_ptr<TlsFiles> TestCertificates::Broker(const std::string& name, int32_t id) const {
  CHECK_EQ(authority_.IssueNode(Path(name), NodeRole::kBroker, id, {"127.0.0.1"}),
           absl::OkStatus());
  return TlsFiles::Load(TlsPaths::InDirectory(Path(name))).value();
}

std::shared_ptr<TlsFiles> TestCertificates::User(const std::string& name) const {
  CHECK_EQ(authority_.IssueClient(Path(name), name), absl::OkStatus());
  return TlsFiles::Load(TlsPaths::InDirectory(Path(name))).value();
}

std::shared_ptr<TlsFiles> TestCertificates::Anonymous() const {
  return TlsFiles::Load({.ca_file = Path("ca/ca.crt")}).value();
}

std::string ReadTestFile(const std::string& path) { return ReadPemFile(path).value(); }

void WriteTestFile(const std::string& path, const std::string& contents) {
  CHECK(std::ofstream(path) << contents) << path;
}

}  // namespace conclave
