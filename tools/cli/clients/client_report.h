#ifndef CONCLAVE_TOOLS_CLI_CLIENTS_CLIENT_REPORT_H_
#define CONCLAVE_TOOLS_CLI_CLIENTS_CLIENT_REPORT_H_

#include <cstddef>
#include <string>
#include <vector>

#include "conclave/v1/clients.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// Formats the clients of a cluster for 'conclave client list' and 'conclave top'.
class ClientReport {
 public:
  // Returns the words that --sort accepts.
  static std::vector<std::string> SortNames();

  // Shows the first `limit` clients in the order `sort`, which is one of SortNames().
  ClientReport(v1::ListClientsResponse response, const std::string& sort, size_t limit);

  // Returns a line with the sums of all clients.
  std::string Summary() const;
  // The narrow table leaves out the idle time, and shortens long names more.
  std::string Table(bool is_narrow) const;
  // Returns a line for each waste of the first `most_clients` wasteful clients, and one for the
  // clients that are not shown.
  std::string Notes(size_t most_clients) const;
  // Returns a line for each broker that has not answered.
  std::string Failures() const;
  Json ToJson() const;

 private:
  size_t Omitted() const;

  v1::ListClientsResponse response_;
  const size_t shown_;
};

}  // namespace conclave::tools

#endif  // CONCLAVE_TOOLS_CLI_CLIENTS_CLIENT_REPORT_H_
