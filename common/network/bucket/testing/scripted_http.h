#ifndef CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_SCRIPTED_HTTP_H_
#define CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_SCRIPTED_HTTP_H_

#include <deque>
#include <utility>
#include <vector>

#include "common/base/error/error.h"
#include "common/network/http_client/http_client.h"

namespace conclave::bucket {

// An HttpClient that returns prepared answers, for the answers that no real server of a test gives.
struct ScriptedHttp : HttpClient {
  void Send(HttpCall call, Done done) override {
    calls.push_back(std::move(call));
    if (answers.empty()) return done(MakeError(v1::NETWORK_EXCEPTION, "Connection refused"));
    HttpAnswer answer = std::move(answers.front());
    answers.pop_front();
    done(std::move(answer));
  }

  std::deque<HttpAnswer> answers;
  std::vector<HttpCall> calls;
};

}  // namespace conclave::bucket

#endif  // CONCLAVE_COMMON_NETWORK_BUCKET_TESTING_SCRIPTED_HTTP_H_
