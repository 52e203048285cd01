#include "client/group/group_admin.h"

#include <algorithm>
#include <utility>

#include "client/admin/broker_answers.h"
#include "common/base/error/error.h"
#include "common/base/random/backoff.h"
#include "common/network/rpc/call_nodes.h"
#include "common/network/rpc/client.h"
#include "common/network/rpc/failover_caller.h"
#include "common/network/rpc/group_methods.h"
#include "common/network/rpc/share_methods.h"

namespace conclave::client {
namespace {

// The member epoch of a commit that does not come from a member.
constexpr int32_t kNoMember = -1;

// The coordinator may not know a new topic yet. Its error is then retriable.
template <class Response>
absl::Status FirstRetriableError(const Response& response) {
  for (const v1::OffsetCommitResult& result : response.offsets()) {
    const absl::Status status = StatusFromError(result.error());
    if (IsRetriable(status)) return status;
  }
  return absl::OkStatus();
}

}  // namespace

struct GroupAdmin::Listing {
  void Finish() {
    AvailableGroups available;
    for (auto& [name, group] : groups) *available.response.add_groups() = std::move(group);
    available.failures = std::move(failures);
    done(std::move(available));
  }

  v1::ListGroupsRequest request;
  MonotonicTime deadline;
  MonotonicTime retry_until;
  Done<AvailableGroups> done;
  Backoff pause{Duration::Milliseconds(50), Duration::Milliseconds(500)};
  std::map<int32_t, absl::Status> failures;
  std::map<std::string, v1::GroupListing> groups;
};

GroupAdmin::GroupAdmin(Options options, Transport& transport, Executor& executor,
                       const Random& random)
    : options_(std::move(options)),
      transport_(transport),
      executor_(executor),
      random_(random.Fork("group admin")),
      cluster_({options_.bootstrap, options_.timeout, options_.attempt_timeout}, transport,
               executor) {}

CoordinatorCaller& GroupAdmin::CallerOf(const std::string& group) {
  std::unique_ptr<CoordinatorCaller>& caller = callers_[group];
  if (caller == nullptr) {
    caller = std::make_unique<CoordinatorCaller>(
        CoordinatorCaller::Options{.bootstrap = options_.bootstrap,
                                   .attempt_timeout = options_.attempt_timeout},
        group, transport_, executor_, random_);
  }
  return *caller;
}

template <class Request, class Response>
void GroupAdmin::CallCoordinator(const Method<Request, Response>& method, Request request,
                                 Done<Response> done, absl::Status (*check)(const Response&)) {
  const MonotonicTime deadline = executor_.clock().Now() + options_.timeout;
  executor_.Post(lifetime_.Guard([this, method, request = std::move(request), deadline, check,
                                  done = std::move(done)]() mutable {
    CoordinatorCaller& caller = CallerOf(request.group());
    caller.Call<Request, Response>(method, std::move(request), deadline, check, std::move(done));
  }));
}

void GroupAdmin::Describe(std::string group, Done<v1::GroupDescription> done) {
  const MonotonicTime deadline = executor_.clock().Now() + options_.timeout;
  executor_.Post(
      lifetime_.Guard([this, group = std::move(group), deadline, done = std::move(done)]() mutable {
        v1::DescribeGroupsRequest request;
        request.add_groups(group);
        CallerOf(group).Call<v1::DescribeGroupsRequest, v1::DescribeGroupsResponse>(
            group_methods::kDescribeGroups, std::move(request), deadline,
            [](const v1::DescribeGroupsResponse& response) {
              if (response.groups_size() == 1) return StatusFromError(response.groups(0).error());
              return MakeError(v1::UNKNOWN_SERVER_ERROR, "the coordinator described ",
                               response.groups_size(), " groups instead of the requested one");
            },
            [done = std::move(done)](absl::StatusOr<v1::DescribeGroupsResponse> response) mutable {
              if (!response.ok()) return done(response.status());
              done(std::move(*response->mutable_groups(0)));
            });
      }));
}

void GroupAdmin::SetOffsets(std::string group, std::vector<v1::OffsetCommit> offsets,
                            Done<v1::CommitOffsetsResponse> done) {
  v1::CommitOffsetsRequest request;
  request.set_group(std::move(group));
  request.set_member_epoch(kNoMember);
  for (v1::OffsetCommit& offset : offsets) *request.add_offsets() = std::move(offset);
  CallCoordinator(group_methods::kCommitOffsets, std::move(request), std::move(done),
                  &FirstRetriableError<v1::CommitOffsetsResponse>);
}

void GroupAdmin::Delete(std::string group, Done<v1::DeleteGroupResponse> done) {
  v1::DeleteGroupRequest request;
  request.set_group(std::move(group));
  CallCoordinator(group_methods::kDeleteGroup, std::move(request), std::move(done));
}

void GroupAdmin::DeleteOffsets(v1::DeleteOffsetsRequest request,
                               Done<v1::DeleteOffsetsResponse> done) {
  CallCoordinator(group_methods::kDeleteOffsets, std::move(request), std::move(done));
}

void GroupAdmin::DescribeShareOffsets(v1::DescribeShareOffsetsRequest request,
                                      Done<v1::DescribeShareOffsetsResponse> done) {
  CallCoordinator(share_methods::kDescribeShareOffsets, std::move(request), std::move(done));
}

void GroupAdmin::ResetShareOffsets(v1::ResetShareOffsetsRequest request,
                                   Done<v1::ResetShareOffsetsResponse> done) {
  CallCoordinator(share_methods::kResetShareOffsets, std::move(request), std::move(done),
                  &FirstRetriableError<v1::ResetShareOffsetsResponse>);
}

void GroupAdmin::DeleteShareOffsets(v1::DeleteShareOffsetsRequest request,
                                    Done<v1::DeleteShareOffsetsResponse> done) {
  CallCoordinator(share_methods::kDeleteShareOffsets, std::move(request), std::move(done));
}

void GroupAdmin::List(v1::ListGroupsRequest request, Done<v1::ListGroupsResponse> done) {
  StartListing(std::move(request), options_.timeout,
               [done = std::move(done)](absl::StatusOr<AvailableGroups> groups) mutable {
                 if (!groups.ok()) return done(groups.status());
                 if (!groups->failures.empty()) return done(groups->failures.begin()->second);
                 done(std::move(groups->response));
               });
}

void GroupAdmin::ListAvailable(v1::ListGroupsRequest request, Done<AvailableGroups> done) {
  StartListing(std::move(request), std::min(options_.timeout, options_.attempt_timeout),
               std::move(done));
}

void GroupAdmin::StartListing(v1::ListGroupsRequest request, Duration retry_time,
                              Done<AvailableGroups> done) {
  auto listing = std::make_shared<Listing>();
  listing->request = std::move(request);
  listing->deadline = executor_.clock().Now() + options_.timeout;
  listing->retry_until = executor_.clock().Now() + retry_time;
  listing->done = std::move(done);
  executor_.Post(lifetime_.Guard(
      [this, listing = std::move(listing)]() mutable { TryListing(std::move(listing)); }));
}

void GroupAdmin::TryListing(std::shared_ptr<Listing> listing) {
  const MonotonicTime deadline = listing->deadline;
  cluster_.FindBrokers(
      deadline, lifetime_.Guard([this, listing = std::move(listing)](
                                    absl::StatusOr<v1::DescribeClusterResponse> cluster) mutable {
        // If a retry cannot begin, the result of the previous attempt is still useful.
        if (!cluster.ok() && !listing->failures.empty()) return listing->Finish();
        if (!cluster.ok()) return listing->done(cluster.status());
        ListAt(std::move(listing), *cluster);
      }));
}

void GroupAdmin::ListAt(std::shared_ptr<Listing> listing,
                        const v1::DescribeClusterResponse& cluster) {
  listing->failures.clear();
  listing->groups.clear();
  const MonotonicTime until =
      std::min(listing->deadline, executor_.clock().Now() + options_.attempt_timeout);
  const auto request_for = [&](BrokerId) { return listing->request; };
  CallNodes(transport_, UnfencedBrokers(cluster), group_methods::kListGroups, request_for, until,
            executor_)
      .Then(lifetime_.Guard([this, listing](const auto& answers) {
        for (const auto& [id, response] : answers) {
          if (response.ok()) {
            for (const auto& group : response->groups()) listing->groups[group.group()] = group;
            if (response->has_incomplete())
              listing->failures[kNoBroker.value()] = StatusFromError(response->incomplete());
          } else {
            listing->failures[id.value()] = MakeError(
                ErrorCodeOf(response.status()), "broker ", id.value(),
                " did not return the groups that it coordinates: ", response.status().message());
          }
        }
        Listed(listing);
      }));
}

void GroupAdmin::Listed(std::shared_ptr<Listing> listing) {
  // Another broker may have become coordinator of the missing groups.
  const MonotonicTime again = executor_.clock().Now() + listing->pause.Next(random_);
  const bool may_succeed =
      std::any_of(listing->failures.begin(), listing->failures.end(),
                  [](const auto& failure) { return IsRetriable(failure.second); });
  if (!may_succeed || again >= listing->retry_until) return listing->Finish();
  executor_.PostAt(again, lifetime_.Guard([this, listing = std::move(listing)]() mutable {
    TryListing(std::move(listing));
  }));
}

}  // namespace conclave::client
