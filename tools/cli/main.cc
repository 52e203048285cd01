// The program conclave: administers clusters, produces and consumes records, and runs a whole
// cluster on this machine.

#include "common/network/grpc/grpc_log.h"
#include "tools/cli/base/cli.h"
#include "tools/cli/base/stop_signal.h"
#include "tools/cli/base/warnings.h"
#include "tools/cli/program/program.h"

int main(int argc, char** argv) {
  using namespace conclave::tools;
  EndOnSignalsAsFirstProcess();
  StartOutput();
  PrintWarningsAsMessages(argv[0]);
  conclave::SilenceGrpcLog();

  Program program;
  if (const auto ended = program.Parse(argc, argv)) return FinishOutput(*ended);
  return EndBySignalIfInterrupted(FinishOutput(program.RunCommand()));
}
