#include "broker/server/shards/shard_survey.h"

#include <memory>
#include <utility>

namespace conclave::broker {
namespace {

struct OpenSurvey {
  void End(Executor& executor) {
    executor.Cancel(timer);
    std::exchange(done, nullptr)();
  }

  std::function<void()> done;
  int unanswered = 0;
  TimerId timer;
};

}  // namespace

void SurveyShards(ShardSet& shards, Duration timeout,
                  const std::function<void(DataDirectoryManager::Member&, int, ReportFinding)>& ask,
                  std::function<void()> done) {
  Executor& executor = shards.executor();
  const auto survey = std::make_shared<OpenSurvey>(OpenSurvey{std::move(done), 0, TimerId()});
  const ReportFinding report = [survey, &executor](std::function<void()> add) {
    executor.Post([survey, &executor, add = std::move(add)] {
      if (!survey->done) return;
      add();
      if (--survey->unanswered == 0) survey->End(executor);
    });
  };
  int index = 0;
  for (DataDirectoryManager& directory : shards.directories()) {
    for (DataDirectoryManager::Member& member : directory.members()) {
      if (!directory.failure().ok() || member.IsStuck()) continue;
      ++survey->unanswered;
      member.shard->executor().Post([ask, &member, index, report] { ask(member, index, report); });
    }
    ++index;
  }
  if (survey->unanswered == 0) return survey->End(executor);
  if (index > 1)
    survey->timer = executor.PostAfter(timeout, [survey, &executor] { survey->End(executor); });
}

}  // namespace conclave::broker
