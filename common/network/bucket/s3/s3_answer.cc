#include "common/network/bucket/s3/s3_answer.h"

#include <cstddef>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "common/base/buffer/buffer.h"
#include "common/base/bytes/printable.h"
#include "common/network/bucket/bucket_error.h"
#include "common/network/bucket/s3/xml_elements.h"

namespace conclave::bucket {
namespace {

std::string ErrorField(const HttpAnswer& answer, const std::string& name) {
  return Printable(XmlElements::Parse(answer.body)
                       .value_or(XmlElements())
                       .First("Error/" + name)
                       .substr(0, 300));
}

bool IsAboutToken(const std::string& code) {
  return code == "ExpiredToken" || code == "TokenRefreshRequired" || code == "InvalidToken";
}

absl::Status NotAnS3Answer() {
  return BucketError(
      Failure::kRefused,
      "the answer is not that of an S3-compatible store. Check the endpoint and its port");
}

const char* PermissionFor(BucketRequest::Kind kind) {
  using Kind = BucketRequest::Kind;
  if (kind == Kind::kGet) return "s3:GetObject and s3:ListBucket";
  if (kind == Kind::kList) return "s3:ListBucket";
  return kind == Kind::kDelete ? "s3:DeleteObject" : "s3:PutObject";
}

// Returns the kind of an error, and the remedy if an operator must act. The status decides where it
// can, because an answer may have no body.
std::pair<Failure, std::string> Diagnose(const BucketRequest& request, int status,
                                         const std::string& code) {
  // If the key service of an encrypted bucket throttles, the status is 400.
  if (status == 429 || status == 503 || code.ends_with("ThrottlingException"))
    return {Failure::kThrottled, ""};
  const bool is_broken_upload =
      code == "RequestTimeout" || code == "BadDigest" || code == "IncompleteBody";
  if ((status >= 500 && status != 501) || status == 408 || status == 409 || is_broken_upload ||
      IsAboutToken(code))
    return {Failure::kUnavailable, ""};
  if (status == 412) return {Failure::kAlreadyExists, ""};
  if (status == 416) return {Failure::kDamaged, "The object is shorter than expected"};
  if (code == "NoSuchKey") return {Failure::kNotFound, ""};
  if (code == "NoSuchBucket") return {Failure::kRefused, "Create the bucket, or check its name"};
  if (code == "RequestTimeTooSkewed") return {Failure::kRefused, "Set the clock of this machine"};
  if (code == "InvalidObjectState")
    return {
        Failure::kRefused,
        "Restore the object from its archive, and remove the bucket's rule that archives objects"};
  if (status / 100 == 3 || code == "AuthorizationHeaderMalformed")
    return {Failure::kRefused, "Check the region and the endpoint in the URL of the bucket"};
  if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch")
    return {Failure::kDenied, "Check the access key id and the secret access key"};
  if (status == 401 || status == 403)
    return {Failure::kDenied, absl::StrCat("The credentials need ", PermissionFor(request.kind))};
  return {Failure::kRefused, "Check that the endpoint is that of an S3-compatible store"};
}

absl::Status S3Error(const BucketRequest& request, const HttpAnswer& answer) {
  const std::string code = ErrorField(answer, "Code");
  const auto [failure, remedy] = Diagnose(request, answer.status, code);
  std::string message = absl::StrCat("the store has answered with the status ", answer.status);
  if (!code.empty())
    absl::StrAppend(&message, " (", code, ": ", ErrorField(answer, "Message"), ")");
  if (!remedy.empty()) absl::StrAppend(&message, ". ", remedy);
  const auto region = answer.headers.find("x-amz-bucket-region");
  if (failure == Failure::kRefused && region != answer.headers.end()) {
    absl::StrAppend(&message, ". The bucket is in the region ",
                    Printable(region->second.substr(0, 64)));
  }
  return BucketError(failure, message);
}

absl::StatusOr<BucketResponse> ReadObject(const BucketRequest& request, HttpAnswer answer) {
  if (request.range) {
    const std::string expected = absl::StrCat("bytes ", request.range->position, "-");
    const bool begins_right = answer.status == 206
                                  ? answer.headers["content-range"].starts_with(expected)
                                  : request.range->position == 0;
    if (!begins_right || answer.body.size() > request.range->size) {
      return BucketError(
          Failure::kRefused,
          "the store has ignored the header Range. Check the store, and any proxy in front of it");
    }
    if (answer.body.size() < request.range->size)
      return BucketError(Failure::kDamaged, "the object is shorter than expected");
  }
  return BucketResponse{.body = Buffer(std::move(answer.body))};
}

// Valid keys need no escaping, but some stores escape their slashes. All other escapes stay, so
// that the key is not valid.
std::string UnescapedKey(const std::string& key) {
  return absl::StrReplaceAll(key, {{"%2F", "/"}, {"%2f", "/"}});
}

absl::StatusOr<BucketResponse> ReadList(const BucketRequest& request, const std::string& prefix,
                                        const std::string& body) {
  const XmlElements xml = XmlElements::Parse(body).value_or(XmlElements());
  const std::string is_truncated = xml.First("ListBucketResult/IsTruncated");
  const std::vector<std::string> keys = xml.All("ListBucketResult/Contents/Key");
  const std::vector<std::string> sizes = xml.All("ListBucketResult/Contents/Size");
  if ((is_truncated != "true" && is_truncated != "false") || keys.size() != sizes.size())
    return NotAnS3Answer();
  BucketResponse response;
  if (is_truncated == "true") {
    response.next_page = xml.First("ListBucketResult/NextContinuationToken");
    if (response.next_page.empty() || response.next_page == request.page) return NotAnS3Answer();
  }
  for (size_t i = 0; i < keys.size(); ++i) {
    ObjectInfo object = {UnescapedKey(keys[i])};
    if (!object.key.starts_with(prefix + request.key + "/") ||
        !absl::SimpleAtoi(sizes[i], &object.size))
      return NotAnS3Answer();
    object.key.erase(0, prefix.size());
    if (IsValidKey(object.key)) response.objects.push_back(std::move(object));
  }
  return response;
}

}  // namespace

absl::StatusOr<BucketResponse> ReadS3Answer(const BucketRequest& request, const std::string& prefix,
                                            HttpAnswer answer) {
  using Kind = BucketRequest::Kind;
  if (answer.status / 100 != 2) {
    const absl::Status error = S3Error(request, answer);
    if (request.kind == Kind::kDelete && FailureOf(error) == Failure::kNotFound)
      return BucketResponse();
    return error;
  }
  if (request.kind == Kind::kGet) return ReadObject(request, std::move(answer));
  if (request.kind == Kind::kList) return ReadList(request, prefix, answer.body);
  // A web server in place of the store may answer everything with 200, and store nothing.
  if (request.kind != Kind::kDelete && !answer.headers.contains("etag")) return NotAnS3Answer();
  return BucketResponse();
}

bool BlamesCredentials(const HttpAnswer& answer) {
  return answer.status == 401 || answer.status == 403 ||
         (answer.status == 400 && IsAboutToken(ErrorField(answer, "Code")));
}

}  // namespace conclave::bucket
