#include "broker/kafka/admin/security.h"

namespace conclave::kafka {
namespace {

template <class Result>
void SetSecurityDisabled(Result& result, Exchange& exchange) {
  result.error_code = exchange.Report(ErrorCode::kSecurityDisabled);
  result.error_message = "Conclave has no ACLs yet";
}

}  // namespace

Future<DescribeAclsResponse> HandleDescribeAcls(DescribeAclsRequest, Exchange& exchange) {
  DescribeAclsResponse response;
  SetSecurityDisabled(response, exchange);
  co_return response;
}

Future<CreateAclsResponse> HandleCreateAcls(CreateAclsRequest request, Exchange& exchange) {
  CreateAclsResponse response;
  response.results.resize(request.creations.size());
  for (auto& result : response.results) SetSecurityDisabled(result, exchange);
  co_return response;
}

Future<DeleteAclsResponse> HandleDeleteAcls(DeleteAclsRequest request, Exchange& exchange) {
  DeleteAclsResponse response;
  response.filter_results.resize(request.filters.size());
  for (auto& result : response.filter_results) SetSecurityDisabled(result, exchange);
  co_return response;
}

Future<SaslHandshakeResponse> HandleSaslHandshake(SaslHandshakeRequest, Exchange& exchange) {
  SaslHandshakeResponse response;
  // The response has no field for a message.
  exchange.environment().warn("the client at " + exchange.context().peer +
                              " wants to log in with SASL, which Conclave does not have yet. Set "
                              "security.protocol=PLAINTEXT in the client");
  response.error_code = exchange.Report(ErrorCode::kIllegalSaslState);
  co_return response;
}

Future<SaslAuthenticateResponse> HandleSaslAuthenticate(SaslAuthenticateRequest,
                                                        Exchange& exchange) {
  SaslAuthenticateResponse response;
  response.error_code = exchange.Report(ErrorCode::kIllegalSaslState);
  response.error_message = "this listener has no SASL; set security.protocol=PLAINTEXT";
  co_return response;
}

}  // namespace conclave::kafka
