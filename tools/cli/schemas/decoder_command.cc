#include "tools/cli/base/command_line.h"
#include "tools/cli/schemas/commands.h"
#include "tools/schemas/formats/decoder_main.h"

namespace conclave::tools {

void AddDecoderCommand(Command& root, Run& run) {
  Command* command = root.AddCommand(
      kDecoderCommand, "Decode records for 'consume' or 'console', which start this command");
  command->Hide();
  command->OnParsed([&run] {
    run = [] {
      const absl::Status status = schemas::ServeAsDecoder();
      return status.ok() ? kDone : Report(status);
    };
  });
}

}  // namespace conclave::tools
