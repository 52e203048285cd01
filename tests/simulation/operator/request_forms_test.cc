#include "tests/simulation/operator/request_forms.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "common/network/rpc/method_rule.h"
#include "google/protobuf/descriptor.h"
#include "google/protobuf/descriptor_database.h"

namespace conclave::operator_sim {
namespace {

// Returns the methods of all services that the servers are linked with.
std::vector<std::string> AllMethods() {
  using google::protobuf::DescriptorPool;
  std::vector<std::string> files;
  EXPECT_TRUE(DescriptorPool::internal_generated_database()->FindAllFileNames(&files));
  std::vector<std::string> methods;
  for (const std::string& name : files) {
    const auto* file = DescriptorPool::generated_pool()->FindFileByName(name);
    for (int i = 0; file->package() == "conclave.v1" && i < file->service_count(); ++i) {
      const auto* service = file->service(i);
      for (int j = 0; j < service->method_count(); ++j)
        methods.push_back("/" + std::string(service->full_name()) + "/" +
                          std::string(service->method(j)->name()));
    }
  }
  return methods;
}

TEST(RequestFormsTest, EachMethodForUsersIsEitherDrawnOrExcused) {
  ASSERT_GT(AllMethods().size(), RequestForms().size());
  for (const std::string& method : AllMethods()) {
    if (MethodRule(method).access().callers() != v1::AccessRule::USERS) continue;
    const bool is_drawn = std::ranges::any_of(
        RequestForms(), [&](const RequestForm& form) { return method == form.method; });
    EXPECT_NE(is_drawn, ExcusedMethods().contains(method))
        << "name " << method << " in exactly one list of request_forms.cc";
  }
}

}  // namespace
}  // namespace conclave::operator_sim
