#include "common/network/http_client/curl_client.h"

#include <curl/curl.h>
#include <glog/logging.h>
#include <pthread.h>

#include <chrono>

#include "common/base/error/error.h"
#include "common/network/http_client/curl_transfer.h"

namespace conclave {
namespace {

// libcurl ends the poll earlier if one of its timers is due.
constexpr int kLongestPollMs = 60'000;
constexpr long kMaxIdleConnections = 64;

CURLM* NewMultiHandle() {
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  CHECK_EQ(initialized, CURLE_OK) << "cannot initialize libcurl";
  CURLM* const multi = curl_multi_init();
  CHECK(multi != nullptr) << "libcurl has no memory";
  CHECK_EQ(curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, kMaxIdleConnections), CURLM_OK);
  return multi;
}

}  // namespace

CurlClient::CurlClient(std::string ca_file)
    : ca_file_(std::move(ca_file)), multi_(NewMultiHandle()), thread_([this] { Run(); }) {}

CurlClient::~CurlClient() {
  {
    const MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  curl_multi_wakeup(multi_);
  thread_.join();
  for (const auto& [handle, running] : running_) curl_multi_remove_handle(multi_, handle);
  running_.clear();
  curl_multi_cleanup(multi_);
}

void CurlClient::Send(HttpCall call, Done done) {
  {
    const MutexLock lock(mutex_);
    new_calls_.emplace_back(std::move(call), std::move(done));
  }
  curl_multi_wakeup(multi_);
}

void CurlClient::Run() {
  pthread_setname_np(pthread_self(), "http-client");
  while (StartNewCalls()) {
    int unfinished = 0;
    CURLMcode code = curl_multi_perform(multi_, &unfinished);
    FinishEndedCalls();
    if (code == CURLM_OK) code = curl_multi_poll(multi_, nullptr, 0, kLongestPollMs, nullptr);
    if (code != CURLM_OK) {
      LOG(ERROR) << "libcurl has failed, and the HTTP client tries again in a second: "
                 << curl_multi_strerror(code);
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
}

bool CurlClient::StartNewCalls() {
  MutexLock lock(mutex_);
  if (is_stopping_) return false;
  auto calls = std::exchange(new_calls_, {});
  lock.Unlock();
  for (auto& [call, done] : calls) Start(std::move(call), std::move(done));
  return true;
}

void CurlClient::Start(HttpCall call, Done done) {
  auto transfer = CurlTransfer::Create(std::move(call), ca_file_);
  if (!transfer.ok()) return done(transfer.status());
  void* const handle = (*transfer)->handle();
  if (const CURLMcode code = curl_multi_add_handle(multi_, handle); code != CURLM_OK) {
    return done(MakeError(v1::OUT_OF_RESOURCES,
                          "libcurl cannot start the request: ", curl_multi_strerror(code)));
  }
  running_.emplace(handle, Running{*std::move(transfer), std::move(done)});
}

void CurlClient::FinishEndedCalls() {
  int left = 0;
  while (const CURLMsg* message = curl_multi_info_read(multi_, &left)) {
    if (message->msg != CURLMSG_DONE) continue;
    // The message becomes invalid when its handle is removed.
    const CURLcode code = message->data.result;
    auto ended = running_.extract(message->easy_handle);
    curl_multi_remove_handle(multi_, ended.key());
    ended.mapped().done(ended.mapped().transfer->Finish(code));
  }
}

}  // namespace conclave
