#include "common/network/http/http_socket.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/network/http/http_server.h"
#include "common/network/tls/testing/test_certificates.h"
#include "common/network/tls/testing/tls_test_client.h"

namespace conclave {
namespace {

class HttpsTest : public testing::Test {
 protected:
  void Serve(bool accepts_plain_text) {
    const auto handler = [](const HttpRequest& request, const HttpServer::Respond& respond) {
      respond([request] {
        if (request.proof.authorization.empty()) return HttpResponse{401, ""};
        const auto& certificate = request.proof.certificate;
        return HttpResponse{200, std::string(6 << 20, '.') + request.proof.authorization +
                                     (certificate ? certificate->common_name : "")};
      });
    };
    server_ =
        HttpServer::Start({"127.0.0.1", 0}, handler,
                          {.tls = test_.Broker("b"), .accepts_plain_text = accepts_plain_text})
            .value();
  }
  std::string Get(const TlsFiles* files, const std::string& headers) const {
    TlsTestClient client(ParseEndpoint(server_->endpoint())->port, files);
    client.Send("GET / HTTP/1.1\r\n" + headers + "\r\n");
    return client.Receive(7 << 20);
  }

  const TestCertificates test_;
  std::unique_ptr<HttpServer> server_;
};

TEST_F(HttpsTest, PassesOnTheProofAndRefusesPlainText) {
  Serve(false);
  const std::string token = "Bearer " + std::string(16 << 10, 'x');
  EXPECT_TRUE(Get(test_.User("ada").get(), "Authorization: " + token + "\r\n")
                  .ends_with("." + token + "ada"));
  EXPECT_THAT(Get(test_.Anonymous().get(), ""), testing::HasSubstr("WWW-Authenticate: Basic"));
  EXPECT_THAT(Get(nullptr, ""), testing::HasSubstr("use https://"));
}

TEST_F(HttpsTest, ServesBothProtocolsOnOnePort) {
  Serve(true);
  const std::string headers = "Authorization: Basic x\r\nConnection: close\r\n";
  EXPECT_TRUE(Get(nullptr, headers).ends_with(".Basic x"));
  EXPECT_TRUE(Get(test_.Anonymous().get(), headers).ends_with(".Basic x"));
}

}  // namespace

}  // namespace conclave
