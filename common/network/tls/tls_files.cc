#include "common/network/tls/tls_files.h"

#include <glog/logging.h>

#include <chrono>
#include <optional>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "common/base/error/status_macros.h"
#include "common/base/executor/mutex.h"
#include "common/network/tls/peer_verifier.h"
#include "common/network/tls/tls_material.h"

namespace conclave {
namespace {

constexpr int64_t kReloadDueNanoseconds = 2'000'000'000;

int64_t SteadyNanoseconds() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace

struct TlsFiles::State {
  // A reload holds this lock while it reads, so a slow disk does not delay those who take `mutex`.
  Mutex reload_mutex;
  // Only Load(), and then the holder of `reload_mutex`, use this.
  std::optional<TlsTexts> texts_in_use;
  Mutex mutex;
  std::shared_ptr<const TlsMaterial> material ABSL_GUARDED_BY(mutex);
  std::string problem ABSL_GUARDED_BY(mutex);
  PeerVerifier verifier;
};

TlsFiles::TlsFiles(TlsPaths paths, Check check)
    : paths_(std::move(paths)),
      check_(std::move(check)),
      state_(std::make_shared<State>()),
      last_reload_(SteadyNanoseconds()) {}

absl::StatusOr<std::shared_ptr<TlsFiles>> TlsFiles::Load(TlsPaths paths, Check check) {
  std::shared_ptr<TlsFiles> files(new TlsFiles(std::move(paths), std::move(check)));
  RETURN_IF_ERROR(files->UsePresentFiles());
  return files;
}

absl::Status TlsFiles::UsePresentFiles() {
  // Comparing the bytes costs a few microseconds, and does not depend on modification times.
  ASSIGN_OR_RETURN(TlsTexts texts, TlsTexts::Read(paths_));
  if (texts == state_->texts_in_use) return absl::OkStatus();
  ASSIGN_OR_RETURN(auto material, TlsMaterial::Parse(texts, paths_));
  if (check_) RETURN_IF_ERROR(check_(*material));
  state_->texts_in_use = std::move(texts);
  state_->verifier.SetMaterial(material);
  const MutexLock lock(state_->mutex);
  state_->material = std::move(material);
  ++version_;
  return absl::OkStatus();
}

void TlsFiles::Reload() {
  last_reload_ = SteadyNanoseconds();
  const MutexLock reloading(state_->reload_mutex);
  const std::string problem(UsePresentFiles().message());
  const MutexLock lock(state_->mutex);
  if (std::exchange(state_->problem, problem) == problem || problem.empty()) return;
  LOG(WARNING) << "the new TLS files cannot be used, so the previous ones stay in use: " << problem;
}

void TlsFiles::ReloadIfDue() {
  const int64_t now = SteadyNanoseconds();
  int64_t last = last_reload_;
  if (now - last >= kReloadDueNanoseconds && last_reload_.compare_exchange_strong(last, now))
    Reload();
}

std::shared_ptr<const TlsMaterial> TlsFiles::material() const {
  const MutexLock lock(state_->mutex);
  return state_->material;
}

std::string TlsFiles::problem() const {
  const MutexLock lock(state_->mutex);
  return state_->problem;
}

std::shared_ptr<const PeerCertificate> TlsFiles::Identify(std::string_view pem,
                                                          std::string_view intermediates_pem) {
  return state_->verifier.Identify(pem, intermediates_pem);
}

}  // namespace conclave
