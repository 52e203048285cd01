#ifndef CONCLAVE_CLIENT_TRANSACTION_TRANSACTION_ADMIN_H_
#define CONCLAVE_CLIENT_TRANSACTION_TRANSACTION_ADMIN_H_

#include <map>
#include <memory>
#include <string>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "client/admin/cluster_caller.h"
#include "client/group/coordinator_caller.h"
#include "client/group/group_admin.h"
#include "common/base/executor/executor.h"
#include "common/base/executor/lifetime.h"
#include "common/base/random/random.h"
#include "common/network/transport/transport.h"
#include "conclave/v1/transaction.pb.h"

namespace conclave::client {

// Lists, describes and aborts transactions (KIP-664). Every method retries until the timeout.
//
// Methods may be called from any thread. `done` is called once, on the executor, unless the
// executor stops before. Destroy the object on the executor, or after the executor has stopped. The
// transport and the executor must outlive it.
class TransactionAdmin {
 public:
  using Options = GroupAdmin::Options;
  template <class Response>
  using Done = absl::AnyInvocable<void(absl::StatusOr<Response>)>;

  TransactionAdmin(Options options, Transport& transport, Executor& executor, const Random& random);

  // Lists the transactional ids of all brokers that are not fenced, sorted. Fails if one of these
  // brokers does not answer.
  void List(v1::ListTransactionsRequest request, Done<v1::ListTransactionsResponse> done);
  // Fails with TRANSACTIONAL_ID_NOT_FOUND if the id does not exist.
  void Describe(std::string transactional_id, Done<v1::TransactionDescription> done);
  // Aborts the open transaction. Fails with INVALID_TXN_STATE if its commit has been decided.
  void Abort(std::string transactional_id, Done<v1::AbortTransactionResponse> done);

 private:
  struct Listing;

  template <class Request, class Response>
  void Call(const Method<Request, Response>& method, std::string transactional_id,
            Done<Response> done);
  void TryListing(const std::shared_ptr<Listing>& listing);
  void Listed(const std::shared_ptr<Listing>& listing);

  const Options options_;
  Transport& transport_;
  Executor& executor_;
  Random random_;
  ClusterCaller cluster_;
  std::map<std::string, std::unique_ptr<CoordinatorCaller>> callers_;
  Lifetime lifetime_;
};

}  // namespace conclave::client

#endif  // CONCLAVE_CLIENT_TRANSACTION_TRANSACTION_ADMIN_H_
