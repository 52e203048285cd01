#ifndef CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_CURL_CLIENT_H_
#define CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_CURL_CLIENT_H_

#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "common/base/executor/mutex.h"
#include "common/network/http_client/http_client.h"

namespace conclave {

class CurlTransfer;

// An HttpClient that uses libcurl on a thread of its own. It runs all calls at once, so the caller
// must limit their number. It keeps connections open for later calls. The callbacks run on its
// thread, and must not block.
class CurlClient : public HttpClient {
 public:
  // `ca_file` has the authorities that may sign the certificate of a server. If it is empty, the
  // client trusts the authorities of the operating system.
  explicit CurlClient(std::string ca_file = "");
  // Ends all calls without calling their callbacks.
  ~CurlClient() override;

  void Send(HttpCall call, Done done) override;

 private:
  struct Running {
    std::unique_ptr<CurlTransfer> transfer;
    Done done;
  };

  void Run();
  // Returns false if the client is being destroyed.
  bool StartNewCalls();
  void Start(HttpCall call, Done done);
  void FinishEndedCalls();

  const std::string ca_file_;
  // The CURLM handle.
  void* const multi_;
  // The calls by their CURL handles. Only the client's thread uses them.
  std::map<void*, Running> running_;

  Mutex mutex_;
  std::vector<std::pair<HttpCall, Done>> new_calls_ ABSL_GUARDED_BY(mutex_);
  bool is_stopping_ ABSL_GUARDED_BY(mutex_) = false;

  std::thread thread_;
};

}  // namespace conclave

#endif  // CONCLAVE_COMMON_NETWORK_HTTP_CLIENT_CURL_CLIENT_H_
