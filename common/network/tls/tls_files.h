#ifndef CONCLAVE_COMMON_NETWORK_TLS_TLS_FILES_H_
#define CONCLAVE_COMMON_NETWORK_TLS_TLS_FILES_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "common/network/tls/tls_paths.h"
#include "common/network/transport/peer_proof.h"

namespace conclave {

struct TlsMaterial;

// The certificates and the key that a node or a client uses. It follows changes of the files. If
// the new files cannot be used, it keeps the last good ones and logs a warning. Thread-safe.
//
// A client passes it to its transport as ClientSecurity::tls, and needs no other method than
// Load(). The transport then notices new files within two seconds.
class TlsFiles {
 public:
  // An additional validation of the TLS files. It runs at the first load and after each change.
  using Check = std::function<absl::Status(const TlsMaterial&)>;

  // Reads and checks the files. Returns INVALID_CONFIG with the path and the reason, for example
  // if the key does not belong to the certificate, or if the certificate has expired.
  static absl::StatusOr<std::shared_ptr<TlsFiles>> Load(TlsPaths paths, Check check = nullptr);

  // Reads the files, and uses them if they have changed and are good.
  void Reload();
  // Calls Reload() if nobody has done so for two seconds.
  void ReloadIfDue();

  // The last good contents of the files.
  std::shared_ptr<const TlsMaterial> material() const;
  // A number that grows whenever material() changes.
  uint64_t version() const { return version_; }
  // Why the current files cannot be used; empty if they are in use.
  std::string problem() const;
  const TlsPaths& paths() const { return paths_; }

  // Verifies the certificate of a client with the intermediate authorities that it has sent. The
  // caller must know that the client has the key. If no trusted authority has signed the
  // certificate, the result has no names and is not valid.
  std::shared_ptr<const PeerCertificate> Identify(std::string_view pem,
                                                  std::string_view intermediates_pem);

 private:
  struct State;
  TlsFiles(TlsPaths paths, Check check);
  absl::Status UsePresentFiles();

  const TlsPaths paths_;
  const Check check_;
  const std::shared_ptr<State> state_;
  std::atomic<uint64_t> version_ = 0;
  // The time of the last Reload(), in nanoseconds of the monotonic clock.
  std::atomic<int64_t> last_reload_ = 0;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_TLS_TLS_FILES_H_
