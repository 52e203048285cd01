#ifndef CONCLAVE_TOOLS_CLI_CLIENTS_CLIENT_REPORT_H_
#define CONCLAVE_TOOLS_CLI_CLIENTS_CLIENT_REPORT_H_

#include <cstddef>
#include <string>
#include <vector>

#include "conclave/v1/clients.pb.h"
#include "tools/cli/base/json.h"

namespace conclave::tools {

// Formats the clients of a cluster for 'conclave client list' and 'conclave client list --watch'.
class ClientReport {
 public:
  // Returns the words that --sort accepts.
  static std::vector<std::string> SortNames();

  // Shows the first `limit` clients in the order `sort`, which is one of SortNames().
  ClientReport(v1::ListClientsResponse response, const std::string& sort, size_t limit);

  // Returns a line with the sums of all clients.
  std::string Summary() const;
  // Returns the table of clients. With `is_narrow`, it leaves out the idle time, and shortens long
  // names more.
  std::string Table(bool is_narrow) const;
  // Returns a line of advice for each inefficient behaviour of a client, for at most `most_clients`
  // clients. An extra line counts the clients that the table omits.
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
