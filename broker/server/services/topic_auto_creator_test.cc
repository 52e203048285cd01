#include "broker/server/services/topic_auto_creator.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace conclave::broker {
namespace {

TEST(TopicAutoCreatorTest, CreatesEachValidUnknownTopicOnceAtATime) {
  std::vector<v1::CreateTopicsRequest> requests;
  TopicAutoCreator::Done finish;
  TopicAutoCreator creator(3,
                           [&](v1::CreateTopicsRequest request, const RequestContext&, auto done) {
                             requests.push_back(request);
                             finish = done;
                           });
  v1::GetMetadataResponse response;
  response.add_topics()->set_name("exists");
  for (const char* name : {"new", "__consumer_offsets", "in valid"}) {
    v1::TopicMetadata& topic = *response.add_topics();
    topic.set_name(name);
    topic.mutable_error()->set_code(v1::UNKNOWN_TOPIC_OR_PARTITION);
  }
  creator.CreateUnknown(response, {});
  creator.CreateUnknown(response, {});
  ASSERT_EQ(requests.size(), 1u);
  ASSERT_EQ(requests[0].topics_size(), 1);
  EXPECT_EQ(requests[0].topics(0).name(), "new");
  EXPECT_EQ(requests[0].topics(0).partitions(), 3);
  finish(absl::UnavailableError("no controller"));
  creator.CreateUnknown(response, {});
  EXPECT_EQ(requests.size(), 2u);
}

}  // namespace

}  // namespace conclave::broker
