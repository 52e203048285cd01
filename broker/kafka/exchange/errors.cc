#include "broker/kafka/exchange/errors.h"

#include <map>
#include <string>
#include <utility>

namespace conclave::kafka {
namespace {

// The errors that Kafka lacks, or has under another name.
constexpr std::pair<v1::ErrorCode, ErrorCode> kRenamedErrors[] = {
    {v1::INVALID_TOPIC, ErrorCode::kInvalidTopicException},
    {v1::STORAGE_ERROR, ErrorCode::kKafkaStorageError},
    {v1::OUT_OF_RESOURCES, ErrorCode::kKafkaStorageError},
    {v1::LEADER_CHANGED_AFTER_APPEND, ErrorCode::kNotLeaderOrFollower},
    {v1::TOPIC_DELETED, ErrorCode::kUnknownTopicId},
    {v1::LOG_TRUNCATED, ErrorCode::kOffsetOutOfRange},
    {v1::TRANSACTION_ABORTED, ErrorCode::kTransactionAbortable},
    // Clients repeat a request after REQUEST_TIMED_OUT, or report that its outcome is unknown.
    {v1::NETWORK_EXCEPTION, ErrorCode::kRequestTimedOut},
    {v1::OVERLOADED, ErrorCode::kRequestTimedOut},
    {v1::NOT_READY, ErrorCode::kRequestTimedOut},
    {v1::CONTROLLER_CHANGED, ErrorCode::kRequestTimedOut},
    {v1::BROKER_SESSION_ALIVE, ErrorCode::kRequestTimedOut},
    {v1::BROKER_FENCED, ErrorCode::kRequestTimedOut},
    {v1::METADATA_BEHIND, ErrorCode::kRequestTimedOut},
    {v1::LOGIN_EXPIRED, ErrorCode::kRequestTimedOut},
    // A secured controller refuses a client that an insecure broker has let in without a login.
    {v1::AUTHENTICATION_FAILED, ErrorCode::kClusterAuthorizationFailed},
};

// No error of Kafka has a greater number.
constexpr int16_t kLastKafkaError = 255;

std::map<v1::ErrorCode, ErrorCode> MakeErrorTable() {
  std::map<v1::ErrorCode, ErrorCode> table(std::begin(kRenamedErrors), std::end(kRenamedErrors));
  for (int16_t number = -1; number <= kLastKafkaError; ++number) {
    const auto code = static_cast<ErrorCode>(number);
    v1::ErrorCode ours;
    if (v1::ErrorCode_Parse(std::string(ErrorName(code)), &ours)) table.emplace(ours, code);
  }
  return table;
}

}  // namespace

ErrorCode ToKafka(v1::ErrorCode code) {
  if (code == v1::NONE) return ErrorCode::kNone;
  static const auto* const kTable = new std::map(MakeErrorTable());
  const auto found = kTable->find(code);
  return found == kTable->end() ? ErrorCode::kUnknownServerError : found->second;
}

ErrorCode ToKafkaAtLeader(v1::ErrorCode code) {
  if (code == v1::LEADER_NOT_AVAILABLE || code == v1::NOT_READY) {
    return ErrorCode::kNotLeaderOrFollower;
  }
  return ToKafka(code);
}

}  // namespace conclave::kafka
