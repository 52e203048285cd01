#include <conclave/client/blocking/worker.h>

#include <iostream>

using namespace conclave::client;

int main(int argc, char** argv) {
  if (argc != 3) return 2;  // The arguments are BROKER_HOST:PORT and TOPIC.
  Worker worker({.bootstrap = {argv[1]}, .group = "printers", .topics = {argv[2]}});
  const absl::Status status = worker.Run([](const Job& job) {
    if (job.record.value().empty()) return JobOutcome::Reject();
    std::cout << job.record.value() << std::endl;
    return std::cout ? JobOutcome::Accept() : JobOutcome::Release();
  });
  std::cerr << status.message() << std::endl;
  return 1;
}
