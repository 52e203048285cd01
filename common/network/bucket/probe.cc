#include "common/network/bucket/probe.h"

#include <vector>

#include "absl/strings/str_cat.h"
#include "common/base/buffer/buffer.h"
#include "common/base/error/coroutine_macros.h"
#include "common/network/bucket/bucket.h"
#include "common/network/bucket/bucket_error.h"

namespace conclave::bucket {
namespace {

std::string FolderOfProbe(const std::string& name) { return "probes/" + name; }
std::string KeyOfProbe(const std::string& name) { return FolderOfProbe(name) + "/probe"; }
std::string TextOfProbe(const std::string& name) {
  return "Conclave has written the probe " + name + " to test this bucket. You can delete it.\n";
}

}  // namespace

Future<absl::Status> WriteProbe(BucketClient& client, std::string name) {
  CO_RETURN_IF_ERROR(co_await client.Put(KeyOfProbe(name), Buffer(TextOfProbe(name))));
  const absl::Status again =
      co_await client.PutIfAbsent(KeyOfProbe(name), Buffer(TextOfProbe(name)));
  if (FailureOf(again) == Failure::kAlreadyExists) co_return absl::OkStatus();
  CO_RETURN_IF_ERROR(again);
  co_return BucketError(Failure::kRefused,
                        "the store ignores the header If-None-Match, so two clusters could claim "
                        "the same bucket. Use a newer version of the store");
}

Future<absl::Status> ReadProbe(BucketClient& client, std::string name) {
  const std::string key = KeyOfProbe(name);
  const std::string text = TextOfProbe(name);
  CO_ASSIGN_OR_RETURN(const auto listed, co_await client.ListAll(FolderOfProbe(name), 100));
  if (listed != std::vector<ObjectInfo>{{key, text.size()}}) {
    co_return BucketError(Failure::kRefused,
                          absl::StrCat("the bucket does not list ", key,
                                       ", which was just written. Check that all nodes reach the "
                                       "same store or the same shared directory"));
  }
  CO_ASSIGN_OR_RETURN(const Buffer whole, co_await client.Get(key));
  CO_ASSIGN_OR_RETURN(const Buffer part, co_await client.Get(key, ByteRange{5, 10}));
  if (whole.ToString() == text && part.ToString() == text.substr(5, 10)) co_return absl::OkStatus();
  co_return BucketError(
      Failure::kDamaged,
      absl::StrCat("the bucket returns other bytes for ", key,
                   " than were written. Check the store, and any proxy in front of it"));
}

Future<absl::Status> RemoveProbe(BucketClient& client, std::string name) {
  CO_RETURN_IF_ERROR(co_await client.Delete(KeyOfProbe(name)));
  const absl::Status read = (co_await client.Get(KeyOfProbe(name))).status();
  if (FailureOf(read) == Failure::kNotFound) co_return absl::OkStatus();
  CO_RETURN_IF_ERROR(read);
  co_return BucketError(
      Failure::kRefused,
      absl::StrCat("the bucket still returns ", KeyOfProbe(name),
                   " after its deletion. Turn off any cache between the nodes and the store"));
}

}  // namespace conclave::bucket
