#include "common/network/tls/peer_verifier.h"

#include <atomic>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/network/tls/kafka_subject.h"

namespace conclave {
namespace {

constexpr size_t kMaxVerifiedCertificates = 4096;

std::shared_ptr<const PeerCertificate> UnverifiedCertificate() {
  return std::make_shared<PeerCertificate>(PeerCertificate{.is_valid = [] { return false; }});
}

}  // namespace

struct PeerVerifier::Authorities {
  Mutex mutex;
  std::shared_ptr<const TlsMaterial> material ABSL_GUARDED_BY(mutex);
  // It grows after `material` has changed.
  std::atomic<uint64_t> version = 0;
};

// Knows until when one chain is valid, and verifies it again after the authorities have changed.
class PeerVerifier::Validity {
 public:
  Validity(std::shared_ptr<Authorities> authorities, std::vector<Certificate> chain,
           TrustStore TlsMaterial::*trust)
      : authorities_(std::move(authorities)), chain_(std::move(chain)), trust_(trust) {}

  bool IsValid() {
    if (verified_version_ != authorities_->version) VerifyAgain();
    return CertificateClockNow().unix_millis() < expiry_millis_;
  }

 private:
  void VerifyAgain() {
    const MutexLock lock(authorities_->mutex);
    const auto expiry =
        (*authorities_->material.*trust_).Verify(chain_, TrustStore::Purpose::kClient);
    expiry_millis_ = expiry.ok() ? expiry->unix_millis() : 0;
    verified_version_ = authorities_->version.load();
  }

  const std::shared_ptr<Authorities> authorities_;
  const std::vector<Certificate> chain_;
  TrustStore TlsMaterial::*const trust_;
  std::atomic<uint64_t> verified_version_ = 0;
  std::atomic<int64_t> expiry_millis_ = 0;
};

PeerVerifier::PeerVerifier() : authorities_(std::make_shared<Authorities>()) {}

void PeerVerifier::SetMaterial(std::shared_ptr<const TlsMaterial> material) {
  const MutexLock lock(authorities_->mutex);
  authorities_->material = std::move(material);
  ++authorities_->version;
}

std::shared_ptr<const PeerCertificate> PeerVerifier::Identify(std::string_view pem,
                                                              std::string_view intermediates_pem) {
  const MutexLock lock(mutex_);
  const uint64_t version = authorities_->version;
  // After a change of the files, another authority may verify the certificate. That can change
  // which of its names count.
  if (std::exchange(cached_version_, version) != version) verified_.clear();
  const auto found = verified_.find(pem);
  if (found != verified_.end() && found->second->is_valid()) return found->second;
  auto certificate = Verify(std::string(pem).append("\n").append(intermediates_pem));
  if (certificate == nullptr) return UnverifiedCertificate();
  if (verified_.size() >= kMaxVerifiedCertificates) verified_.clear();
  return verified_[std::string(pem)] = std::move(certificate);
}

std::shared_ptr<const PeerCertificate> PeerVerifier::Verify(const std::string& chain_pem) const {
  const auto chain = Certificate::ParseAll(chain_pem, "the client's chain");
  if (!chain.ok()) return nullptr;
  const CertificateNames names = chain->front().names();
  auto certificate = std::make_shared<PeerCertificate>();
  certificate->common_name = names.common_name;
  certificate->subject = KafkaSubjectOf(chain->front());
  certificate->id = chain->front().Id();
  if (certificate->id.empty()) return nullptr;
  auto validity = std::make_shared<Validity>(authorities_, *chain, &TlsMaterial::cluster_trust);
  if ((names.node || names.admin_of) && validity->IsValid()) {
    certificate->node = names.node;
    certificate->admin_of = names.admin_of;
  } else {
    validity = std::make_shared<Validity>(authorities_, *chain, &TlsMaterial::user_trust);
    if (!validity->IsValid()) return nullptr;
  }
  certificate->is_valid = [validity] { return validity->IsValid(); };
  return certificate;
}

}  // namespace conclave
