#ifndef CONCLAVE_TOOLS_CLUSTER_LOCAL_CONSOLE_H_
#define CONCLAVE_TOOLS_CLUSTER_LOCAL_CONSOLE_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "common/base/fs/file_system.h"
#include "common/base/types/time.h"
#include "common/data/config/endpoint.h"
#include "tools/cluster/cluster_file.h"

namespace conclave::tools {

// The process that serves the web console of a local cluster. It is a client of the cluster, not a
// node. Its folder `console` has its log, the addresses of the brokers, and a copy of the cluster's
// ca.crt. It gets no key and no password.
class LocalConsole {
 public:
  static constexpr uint16_t kUsualPort = 7500;

  LocalConsole() = default;
  // `cluster` is the directory of the cluster, as an absolute path. The process in `stored` is
  // ignored if it was started from a copy of that directory, or if its pid was reused.
  LocalConsole(std::string cluster, ClusterFileConsole stored);

  // Returns the folder with the files of the console.
  std::string folder() const;
  // Returns the entry for cluster.json.
  const ClusterFileConsole& stored() const { return stored_; }
  void set_listener(const Endpoint& listener) { stored_.listener = listener; }

  // Returns true if the process exists, even if it is paused.
  bool IsRunning() const;
  // Returns a URL such as "http://127.0.0.1:7500". The listener must be set.
  std::string Url() const;

  // Writes the console's files. `bootstrap` is a list of host:port. `ca_file` is empty if the
  // cluster has no TLS.
  absl::Status WriteFiles(FileSystem& fs, const std::string& bootstrap,
                          const std::string& ca_file) const;
  // Starts `program`, the path of `conclave`, in the background. The listener must be set. Returns
  // INVALID_REQUEST if its port is in use.
  absl::Status Launch(const std::string& program);
  // Waits until the console serves requests. Returns NOT_READY, with the last message of its log,
  // if the process ends.
  absl::Status WaitUntilServing(FileSystem& fs, Duration timeout) const;
  // Ends the process if it is running.
  absl::Status Stop();

 private:
  std::string log_file() const;

  std::string cluster_;
  ClusterFileConsole stored_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLUSTER_LOCAL_CONSOLE_H_
