#include "common/network/grpc/grpc_poller.h"

#include <grpcpp/alarm.h>
#include <grpcpp/completion_queue.h>
#include <grpcpp/server_builder.h>
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <set>
#include <thread>
#include <utility>

#include "common/network/grpc/completion.h"

namespace conclave::grpc_transport {
namespace {

// An event that completes at once on the poller's queue and then deletes itself.
class Event {
 public:
  static void Put(Poller& poller, std::function<void()> done) {
    auto* const event = new Event(std::move(done));
    event->alarm_.Set(&poller.queue(), std::chrono::system_clock::now(), event->completion_.tag());
  }

 private:
  explicit Event(std::function<void()> done) : done_(std::move(done)) {}
  void Run(bool) {
    const std::function<void()> done = std::move(done_);
    delete this;
    done();
  }

  std::function<void()> done_;
  MemberCompletion<Event> completion_{this, &Event::Run};
  grpc::Alarm alarm_;
};

// Records which thread has handled the event.
std::thread::id CompleteOne(Poller& poller) {
  std::promise<std::thread::id> done;
  Event::Put(poller, [&] { done.set_value(std::this_thread::get_id()); });
  return done.get_future().get();
}

// An event that blocks its thread until the test releases it.
class Blocking {
 public:
  explicit Blocking(Poller& poller) {
    Event::Put(poller, [this] {
      blocked_.set_value(std::this_thread::get_id());
      go_on_.get_future().wait();
      gone_on_.set_value();
    });
    thread = blocked_.get_future().get();
  }
  void GoOn() {
    go_on_.set_value();
    gone_on_.get_future().wait();
  }

  std::thread::id thread;

 private:
  std::promise<std::thread::id> blocked_;
  std::promise<void> go_on_, gone_on_;
};

TEST(GrpcPollerTest, OneThreadHandlesAllEvents) {
  Poller poller(1);
  // Not all of the thousand events: the standby thread may take over if the machine does not let
  // the first one run.
  std::set<std::thread::id> threads;
  for (int i = 0; i < 1000; ++i) threads.insert(CompleteOne(poller));
  EXPECT_LE(threads.size(), 2u);
  EXPECT_FALSE(threads.contains(std::this_thread::get_id()));
}

TEST(GrpcPollerTest, TheStandbyThreadReplacesABlockedOne) {
  Poller poller(1);
  for (int round = 0; round < 3; ++round) {
    Blocking blocking(poller);
    EXPECT_NE(CompleteOne(poller), blocking.thread);
    EXPECT_NE(CompleteOne(poller), blocking.thread);
    blocking.GoOn();
  }
}

TEST(GrpcPollerTest, EachBlockedThreadIsReplaced) {
  constexpr size_t kPollers = 3;
  Poller poller(kPollers);
  for (size_t round = 0; round < 2 * kPollers; ++round) {
    Blocking blocking(poller);
    for (int i = 0; i < 100; ++i) EXPECT_NE(CompleteOne(poller), blocking.thread);
    blocking.GoOn();
  }
}

TEST(GrpcPollerTest, ThePollerHandlesAllEventsBeforeItEnds) {
  std::atomic<int> done = 0;
  {
    Poller poller(1);
    for (int i = 0; i < 100; ++i) Event::Put(poller, [&] { ++done; });
  }
  EXPECT_EQ(done, 100);
}

TEST(GrpcPollerTest, TheBuilderCanBeTakenOnlyOnce) {
  Poller poller;
  EXPECT_NE(poller.TakeBuilder(), nullptr);
  EXPECT_EQ(poller.TakeBuilder(), nullptr);
}

}  // namespace
}  // namespace conclave::grpc_transport
