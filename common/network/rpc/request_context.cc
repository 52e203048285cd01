#include "common/network/rpc/request_context.h"

#include <utility>

#include "conclave/internal/caller.pb.h"

namespace conclave {

std::string SerializeCaller(const RequestContext& context) {
  v1::Caller caller;
  caller.set_principal(context.login.principal);
  caller.set_is_admin(context.login.is_admin);
  caller.set_subject(context.login.subject);
  caller.set_client_id(context.client_id);
  caller.set_listener(context.listener);
  caller.set_peer(context.peer);
  caller.set_forwarded_for(context.forwarded_for);
  if (const auto& groups = context.login.token_groups)
    caller.mutable_token_groups()->Add(groups->begin(), groups->end());
  if (context.login.certificate != nullptr && !context.login.node)
    caller.set_certificate_id(context.login.certificate->id);
  return caller.SerializeAsString();
}

void ParseCaller(const std::string& bytes, RequestContext& context) {
  v1::Caller caller;
  if (bytes.empty() || !caller.ParseFromString(bytes)) return;
  if (!caller.principal().empty()) {
    const bool is_anonymous = caller.principal() == kAnonymousPrincipal;
    context.login = {.principal = std::move(*caller.mutable_principal()),
                     .proof = is_anonymous ? Login::Proof::kNone : Login::Proof::kForwarded,
                     .is_admin = caller.is_admin(),
                     .subject = std::move(*caller.mutable_subject())};
    if (!caller.token_groups().empty()) {
      context.login.token_groups = std::make_shared<std::vector<std::string>>(
          caller.token_groups().begin(), caller.token_groups().end());
    }
    if (!caller.certificate_id().empty()) {
      context.login.certificate =
          std::make_shared<PeerCertificate>(PeerCertificate{.id = caller.certificate_id()});
    }
    context.forwarded_for = std::move(*caller.mutable_forwarded_for());
  }
  if (!caller.client_id().empty()) context.client_id = std::move(*caller.mutable_client_id());
  if (!caller.listener().empty()) context.listener = std::move(*caller.mutable_listener());
  if (!caller.peer().empty()) context.peer = std::move(*caller.mutable_peer());
  context.broker_history = std::move(*caller.mutable_broker_history());
}

std::string WithBrokerHistory(const std::string& caller, const std::string& broker_history) {
  v1::Caller added;
  added.set_broker_history(broker_history);
  // Protobuf merges messages that follow each other.
  return caller + added.SerializeAsString();
}

}  // namespace conclave
