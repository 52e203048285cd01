#include "broker/kafka/security/users.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "broker/kafka/exchange/conversions.h"
#include "common/base/bytes/utf8.h"
#include "common/base/error/error.h"
#include "common/network/rpc/security_methods.h"

namespace conclave::kafka {
namespace {

// Groups the deletions and the new passwords by user.
v1::AlterUsersRequest ToNativeUsers(const AlterUserScramCredentialsRequest& request,
                                    AlterUserScramCredentialsResponse& response) {
  v1::AlterUsersRequest native;
  std::map<std::string, v1::UserChange*> changes;
  const auto change_of = [&](const std::string& name) -> v1::UserChange& {
    v1::UserChange*& change = changes[name];
    if (change != nullptr) return *change;
    response.results.emplace_back().user = name;
    change = native.add_changes();
    // A name that is not valid UTF-8 becomes the empty name, which the controller refuses.
    change->set_name(IsValidUtf8(name) ? name : "");
    return *change;
  };
  for (const auto& deletion : request.deletions)
    change_of(deletion.name).add_remove(static_cast<v1::ScramMechanism>(deletion.mechanism));
  for (const auto& upsertion : request.upsertions) {
    v1::NewPassword& password = *change_of(upsertion.name).add_set();
    password.set_mechanism(static_cast<v1::ScramMechanism>(upsertion.mechanism));
    password.set_iterations(upsertion.iterations);
    password.set_salt(upsertion.salt);
    password.set_salted_password(upsertion.salted_password);
  }
  return native;
}

void AddDescribedUsers(const DescribeUserScramCredentialsRequest& request,
                       const v1::DescribeUsersResponse& native, KafkaExchange& exchange,
                       DescribeUserScramCredentialsResponse& response) {
  std::map<std::string, int> mentions;
  for (size_t i = 0; request.users && i < request.users->size(); ++i)
    ++mentions[(*request.users)[i].name];
  const bool wants_all = mentions.empty();
  std::map<std::string, const v1::User*> users;
  for (const v1::User& user : native.users()) {
    users[user.name()] = &user;
    if (wants_all) mentions[user.name()] = 1;
  }
  for (const auto& [name, count] : mentions) {
    DescribeUserScramCredentialsResponse::Result& result = response.results.emplace_back();
    result.user = name;
    absl::Status status;
    if (!users.contains(name))
      status = MakeError(v1::RESOURCE_NOT_FOUND, "the user does not exist");
    if (count > 1)
      status = MakeError(v1::DUPLICATE_RESOURCE, "the request names this user more than once");
    exchange.SetError(result, status);
    if (!status.ok()) continue;
    for (const v1::ScramCredential& credential : users[name]->credentials()) {
      result.credential_infos.push_back(
          {static_cast<int8_t>(credential.mechanism()), credential.iterations()});
    }
  }
}

}  // namespace

Future<DescribeUserScramCredentialsResponse> HandleDescribeUserScramCredentials(
    DescribeUserScramCredentialsRequest request, KafkaExchange& exchange) {
  DescribeUserScramCredentialsResponse response;
  exchange.CloseConnection(CheckItemCount(request.users ? request.users->size() : 0));
  if (!exchange.close_reason().ok()) co_return response;
  v1::DescribeUsersRequest native;
  const auto found = co_await exchange.Call(security_methods::kDescribeUsers, std::move(native));
  exchange.SetError(response, found.status());
  if (found.ok()) AddDescribedUsers(request, *found, exchange, response);
  co_return response;
}

Future<AlterUserScramCredentialsResponse> HandleAlterUserScramCredentials(
    AlterUserScramCredentialsRequest request, KafkaExchange& exchange) {
  AlterUserScramCredentialsResponse response;
  exchange.CloseConnection(CheckItemCount(request.deletions.size() + request.upsertions.size()));
  if (!exchange.close_reason().ok()) co_return response;
  auto altering = exchange.Call(security_methods::kAlterUsers, ToNativeUsers(request, response));
  const auto altered = co_await altering;
  int next = 0;
  for (AlterUserScramCredentialsResponse::Result& result : response.results) {
    exchange.SetError(result,
                      altered.ok() ? altered->errors(next++) : ErrorFromStatus(altered.status()));
  }
  co_return response;
}

}  // namespace conclave::kafka
