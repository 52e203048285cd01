#include "tools/cli/base/confirmation.h"

#include <iostream>
#include <string>

namespace conclave::tools {

bool AskForConfirmation() {
  std::cout.flush();
  std::cerr << "Type yes to continue: ";
  std::string answer;
  if (std::getline(std::cin, answer) && answer == "yes") return true;
  std::cerr << "\nNothing was changed. In a script, use --yes.\n";
  return false;
}

}  // namespace conclave::tools
