#include "tools/cli/clients/client_report.h"

#include <gtest/gtest.h>

namespace conclave::tools {
namespace {

v1::ListClientsResponse TwoClients() {
  v1::ListClientsResponse response;
  v1::ClientDescription& busy = *response.add_clients();
  busy.set_client_id("busy");
  busy.mutable_per_second()->set_load(75);
  v1::ClientDescription& hostile = *response.add_clients();
  hostile.set_client_id("\x1b[2J" + std::string(200, 'x') + "-7");
  hostile.mutable_per_second()->set_load(25);
  hostile.mutable_per_second()->set_errors(3);
  hostile.add_waste()->set_advice("Stop it.");
  return response;
}

TEST(ClientReportTest, SortsAndLimitsTheClients) {
  const ClientReport by_load(TwoClients(), "load", 1);
  EXPECT_NE(by_load.Table(true).find("75%"), std::string::npos);
  EXPECT_EQ(by_load.Table(true).find("25%"), std::string::npos);
  EXPECT_NE(by_load.Notes(1).find("not shown: 1."), std::string::npos);
  EXPECT_NE(by_load.Notes(1).find("Stop it."), std::string::npos);
  EXPECT_NE(ClientReport(TwoClients(), "errors", 1).Table(true).find("25%"), std::string::npos);
}

TEST(ClientReportTest, ShortensAndEscapesNames) {
  const ClientReport report(TwoClients(), "load", 9);
  const std::string text = report.Table(false) + report.Notes(9);
  EXPECT_EQ(text.find('\x1b'), std::string::npos);
  EXPECT_EQ(text.find(std::string(64, 'x')), std::string::npos);
  EXPECT_NE(text.find("x-7"), std::string::npos);
}

}  // namespace
}  // namespace conclave::tools
