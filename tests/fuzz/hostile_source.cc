#include "tests/fuzz/hostile_source.h"

#include <glog/logging.h>

#include "common/base/executor/lifetime.h"
#include "common/data/kafka/frame.h"
#include "common/data/kafka/testing/field_walker.h"
#include "common/data/kafka/testing/reflection.h"
#include "common/data/record/transaction_marker.h"
#include "tests/fuzz/records.h"

namespace conclave::fuzz {
namespace {

// Gives each field a plausible value, and changes some of them.
class ResponseFiller : public kafka::FieldWalker {
 public:
  explicit ResponseFiller(Mutator& mutator) : mutator_(mutator), is_hostile_(mutator.Maybe()) {}

 private:
  bool Changes() { return is_hostile_ && mutator_.Below(8) == 7; }

  void OnNumber(int64_t& number) override {
    number = path().ends_with("pattern_type") ? 3 : 0;
    if (path().ends_with("high_watermark") || path().ends_with("last_stable_offset"))
      number = int64_t{1} << 40;
    if (path().ends_with("producer_id")) number = kFirstTransactionalProducerId;
    if (Changes()) number = mutator_.Number(number);
  }

  void OnBytes(std::string& bytes) override {
    bytes = path().ends_with("protocol_type") && mutator_.Maybe() ? "share" : "name";
    if (path().ends_with(".records")) {
      bytes.clear();
      for (const ProducedBatch& batch : SampleBatches()) bytes += batch.bytes.ToString();
      for (size_t edits = mutator_.Below(4); edits > 0; --edits) mutator_.EditBatches(bytes);
    }
    if (Changes()) mutator_.Edit(bytes);
  }

  void OnLength(size_t& length, bool) override { length = Changes() ? mutator_.Below(4) : 1; }
  void OnPresence(bool& is_present) override { is_present = !Changes(); }

  Mutator& mutator_;
  const bool is_hostile_;
};

// Returns the frame of the response whose type belongs to the request.
template <class Response, class... Others>
Buffer FilledResponse(Mutator& mutator, const kafka::RequestHeader& request) {
  if constexpr (sizeof...(Others) > 0) {
    if (request.api_key != static_cast<int16_t>(Response::kKey))
      return FilledResponse<Others...>(mutator, request);
  }
  CHECK_EQ(request.api_key, static_cast<int16_t>(Response::kKey)) << "add the response to Answer()";
  Response response;
  ResponseFiller filler(mutator);
  ForEachField(response, filler);
  if constexpr (std::is_same_v<Response, kafka::ApiVersionsResponse>) {
    const auto highest = static_cast<int16_t>(mutator.Maybe() ? mutator.Below(14) : 100);
    for (int16_t key = 0; key < 100; ++key) response.api_keys.push_back({key, 0, highest});
  }
  return kafka::WriteResponse(request.api_version, request.correlation_id, response);
}

Buffer Answer(Mutator& mutator, const Buffer& frame) {
  using namespace kafka;
  Reader in(frame);
  RequestHeader request;
  CHECK(ReadRequestHeader(in, request).ok());
  std::string bytes =
      FilledResponse<ApiVersionsResponse, SaslHandshakeResponse, SaslAuthenticateResponse,
                     MetadataResponse, FetchResponse, ListOffsetsResponse, ListGroupsResponse,
                     OffsetFetchResponse, DescribeShareGroupOffsetsResponse,
                     DescribeConfigsResponse, DescribeAclsResponse, DescribeProducersResponse,
                     ListTransactionsResponse>(mutator, request)
          .ToString();
  if (mutator.Rarely()) mutator.Edit(bytes);
  return Buffer(std::move(bytes));
}

class HostileStream : public Stream {
 public:
  HostileStream(Mutator& mutator, Executor& executor, StreamHandler& handler)
      : mutator_(mutator), executor_(executor), handler_(handler) {}

  void Send(Buffer frame) override {
    for (size_t answers = mutator_.Rarely() ? mutator_.Below(3) : 1; answers > 0; --answers)
      executor_.Post(
          lifetime_.Guard([this, frame] { handler_.OnMessage(Answer(mutator_, frame)); }));
  }
  size_t pending_bytes() const override { return 0; }
  void SetReading(bool) override {}

 private:
  Mutator& mutator_;
  Executor& executor_;
  StreamHandler& handler_;
  Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<Stream> HostileSource::Connect(const std::string&, const v1::LinkLogin&,
                                               Executor& executor, StreamHandler* handler) {
  return std::make_unique<HostileStream>(mutator_, executor, *handler);
}

}  // namespace conclave::fuzz
