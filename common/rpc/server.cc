#include "common/rpc/server.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>

#include <algorithm>

#include "common/config/listener.h"

namespace conclave {

void MethodTable::CheckTypes(const std::string& name, const google::protobuf::Descriptor* request,
                             const google::protobuf::Descriptor* response) {
  std::string full_name = name.substr(1);
  std::replace(full_name.begin(), full_name.end(), '/', '.');
  const auto* method =
      google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(full_name);
  CHECK(method != nullptr) << name
                           << " is not defined in any service that is linked into this program";
  CHECK(method->input_type() == request && method->output_type() == response)
      << name << " takes " << method->input_type()->full_name() << " and returns "
      << method->output_type()->full_name();
}

// Clients are not authenticated yet, so anybody can claim to forward a request for another user. No
// permission check may rely on the principal until only brokers can do that.
RequestContext MethodTable::ContextOf(const ServerStream& stream, const Listener& listener) {
  RequestContext context;
  context.listener = listener.name;
  context.peer = stream.peer();
  context.deadline = stream.deadline();
  ParseCaller(stream.caller(), context);
  return context;
}

void MethodTable::Add(const std::string& name, std::any operation, Executor& executor,
                      std::function<StreamAcceptor(const Listener&)> make_acceptor) {
  const bool added =
      operations_
          .try_emplace(name, Entry{std::move(operation), &executor, std::move(make_acceptor)})
          .second;
  CHECK(added) << name << " is registered twice";
}

const MethodTable::Entry& MethodTable::FindEntry(std::string_view name) const {
  const auto found = operations_.find(name);
  CHECK(found != operations_.end()) << "this node does not offer " << name;
  return found->second;
}

std::vector<std::string> MethodTable::Names() const {
  std::vector<std::string> names;
  for (const auto& [name, entry] : operations_) names.push_back(name);
  return names;
}

std::vector<ServerMethod> MethodTable::ServerMethods() const {
  return ServerMethods({.name = kDefaultListener});
}

std::vector<ServerMethod> MethodTable::ServerMethods(const Listener& listener) const {
  std::vector<ServerMethod> methods;
  for (const auto& [name, entry] : operations_) {
    methods.push_back({name, entry.executor, entry.make_acceptor(listener)});
  }
  return methods;
}

}  // namespace conclave
