#include "tools/cli/produce/input_transaction.h"

#include <chrono>
#include <iostream>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "common/base/error/error.h"
#include "common/base/random/entropy.h"
#include "tools/cli/session/admin_session.h"

namespace conclave::tools {
namespace {

constexpr char kRandomIdPrefix[] = "conclave-produce-";

}  // namespace

InputTransaction::InputTransaction(DataSession& session, const ProduceArguments& arguments,
                                   client::ProducerOptions options)
    : session_(session),
      id_(arguments.transactional_id.empty()
              ? absl::StrCat(kRandomIdPrefix, absl::Hex(EntropySeed()))
              : arguments.transactional_id),
      timeout_(Duration::Seconds(arguments.transaction_timeout_seconds)),
      producer_(session.MakeTransactionalProducer({.producer = std::move(options),
                                                   .transactional_id = id_,
                                                   .timeout = timeout_,
                                                   .retry_timeout = session.timeout()})) {}

absl::Status InputTransaction::Begin() {
  const auto status =
      session_.Await<absl::Status>([this](auto done) { producer_.Begin(std::move(done)); });
  const v1::ErrorCode code = ErrorCodeOf(status);
  if (code != v1::TRANSACTIONAL_ID_AUTHORIZATION_FAILED || !id_.starts_with(kRandomIdPrefix))
    return status;
  return MakeError(code, std::string(status.message()),
                   ". This id is random, so first choose a lasting one with "
                   "--transactional-id");
}

absl::Status InputTransaction::Commit() {
  const auto status =
      session_.Await<absl::Status>([this](auto done) { producer_.Commit(std::move(done)); });
  if (status.ok()) {
    WaitUntilVisible();
    return status;
  }
  const v1::ErrorCode code = ErrorCodeOf(status);
  return MakeError(code, std::string(status.message()),
                   HasNoEffect(code) ? ". Nothing was stored"
                                     : absl::StrCat(". The topic has the whole input or nothing of "
                                                    "it; 'conclave transaction describe ",
                                                    id_, "' shows which"));
}

void InputTransaction::WaitUntilVisible() {
  AdminSession admin(session_.access(), session_.timeout());
  const MonotonicTime deadline = session_.clock().Now() + session_.timeout();
  while (session_.clock().Now() < deadline) {
    const auto transaction = admin.Call(&client::TransactionAdmin::Describe, id_);
    if (!transaction.ok()) break;
    if (transaction->state() != v1::TRANSACTION_STATE_PREPARE_COMMIT) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  std::cerr << "conclave: the input is committed, but consumers may not see all of it yet; see "
               "'conclave cluster health'"
            << std::endl;
}

void InputTransaction::Abort() {
  const auto status =
      session_.Await<absl::Status>([this](auto done) { producer_.Abort(std::move(done)); });
  if (status.ok() || ErrorCodeOf(status) == v1::PRODUCER_FENCED) return;
  std::cerr << "conclave: the transaction could not be aborted, so consumers may wait up to "
            << timeout_.milliseconds() / 1000 << " s for its timeout: " << Describe(status)
            << std::endl;
}

}  // namespace conclave::tools
