#include "tests/simulation/raft/trace.h"

#include <iomanip>
#include <sstream>

#include "common/base/protobuf/printing.h"

namespace conclave::raft::sim {
namespace {

std::string DescribeBody(const v1::AppendRequest& append) {
  std::ostringstream out;
  out << "append after (term " << append.prev_term() << ", index " << append.prev_index()
      << ") commit " << append.commit_index() << " round " << append.round();
  for (const auto& entry : append.entries()) out << " " << entry.index() << "@" << entry.term();
  return out.str();
}

std::string DescribeBody(const v1::AppendResponse& response) {
  std::ostringstream out;
  if (response.accepted()) {
    out << "appended match " << response.match_index() << " received " << response.received_index();
  } else {
    out << "append refused at " << response.rejected_index() << ", conflict (term "
        << response.conflict_term() << ", index " << response.conflict_index() << ")";
  }
  out << " round " << response.round();
  return out.str();
}

std::string DescribeBody(const v1::SnapshotChunk& chunk) {
  std::ostringstream out;
  out << "snapshot " << chunk.prefix().index() << ": " << chunk.data().size() << " of "
      << chunk.size() << " bytes at " << chunk.offset() << " round " << chunk.round();
  return out.str();
}

}  // namespace

void Trace::Line(MonotonicTime now, const std::string& line) {
  *text_ << std::fixed << std::setprecision(3) << std::setw(10)
         << static_cast<double>(now.nanoseconds()) / 1e6 << " ms  " << line << "\n";
}

std::string Describe(const v1::RaftMessage& message) {
  using Body = v1::RaftMessage::BodyCase;
  std::ostringstream out;
  out << message.from().node_id() << " -> " << message.to().node_id() << " term " << message.term()
      << (message.joining() ? " joining " : " ");
  switch (message.body_case()) {
    case Body::kPreVoteRequest:
      out << "pre-vote? round " << message.pre_vote_request().round() << " last (term "
          << message.pre_vote_request().last_term() << ", index "
          << message.pre_vote_request().last_index() << ")";
      break;
    case Body::kPreVoteResponse:
      out << "pre-vote " << (message.pre_vote_response().granted() ? "granted" : "refused")
          << " round " << message.pre_vote_response().round();
      break;
    case Body::kVoteRequest:
      out << "vote? last (term " << message.vote_request().last_term() << ", index "
          << message.vote_request().last_index() << ")";
      break;
    case Body::kVoteResponse:
      out << "vote " << (message.vote_response().granted() ? "granted" : "refused");
      break;
    case Body::kAppendRequest:
      out << DescribeBody(message.append_request());
      break;
    case Body::kAppendResponse:
      out << DescribeBody(message.append_response());
      break;
    case Body::kSnapshotChunk:
      out << DescribeBody(message.snapshot_chunk());
      break;
    case Body::kSnapshotProgress:
      out << "snapshot progress " << MessageAsText(message.snapshot_progress());
      break;
    case Body::kAnnouncement:
      out << "announcement";
      break;
    case Body::kLeaderHint:
      out << "the leader is " << message.leader_hint().leader().node_id();
      break;
    case Body::kTimeoutNow:
      out << "timeout now";
      break;
    case Body::BODY_NOT_SET:
      out << "nothing";
      break;
  }
  return out.str();
}

}  // namespace conclave::raft::sim
