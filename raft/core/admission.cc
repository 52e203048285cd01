#include "raft/core/admission.h"

#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raft/core/snapshot.h"
#include "raft/core/voter_set.h"

namespace conclave::raft {
namespace {

using Body = v1::RaftMessage::BodyCase;

// Protobuf cannot parse larger messages.
constexpr uint64_t kMaxSnapshotBytes = uint64_t{2} << 30;

AdmissionResult Refuse(RejectionReason reason, const ReplicaKey& from, std::string detail) {
  return {.admitted = std::nullopt, .rejection = Rejection{reason, from, std::move(detail)}};
}

bool IsComplete(const ReplicaKey& key) { return key.node >= NodeId(0) && !key.directory.IsNone(); }

bool InRange(uint64_t term, uint64_t index) {
  return Term(term) <= kGreatestTerm && LogIndex(index) <= kGreatestIndex;
}

// Returns true if term and index are in range and either both 0 (before the first entry) or both
// greater than 0.
bool IsPosition(uint64_t term, uint64_t index) {
  return InRange(term, index) && (term == 0) == (index == 0);
}

// Reads the position and the entries of an append request into `into`. Returns what is wrong with
// them, or "" if they are valid.
std::string ReadAppend(const v1::AppendRequest& append, Term term, Admitted& into) {
  if (!IsPosition(append.prev_term(), append.prev_index())) {
    return absl::StrCat("the previous entry has the impossible term ", append.prev_term(),
                        " and index ", append.prev_index());
  }
  if (LogIndex(append.commit_index()) > kGreatestIndex) return "the commit index is out of range";
  into.prev = {.term = Term(append.prev_term()), .index = LogIndex(append.prev_index())};
  if (into.prev.term > term) return "the previous entry has a later term than the message";
  into.round = append.round();
  LogPosition last = into.prev;
  into.entries.reserve(static_cast<size_t>(append.entries_size()));
  for (const v1::RaftEntry& proto : append.entries()) {
    std::optional<Entry> entry = FromProto(proto);
    if (!entry) return absl::StrCat("the entry at index ", proto.index(), " cannot be parsed");
    if (entry->index != last.index + 1) {
      return absl::StrCat("index ", entry->index.value(), " follows index ", last.index.value());
    }
    if (entry->term < last.term || entry->term > term) {
      return absl::StrCat("an entry of term ", entry->term.value(), " follows an entry of term ",
                          last.term.value(), " in a message of term ", term.value());
    }
    last = entry->position();
    into.entries.push_back(*std::move(entry));
  }
  return "";
}

std::string ReadChunk(const v1::SnapshotChunk& chunk, Admitted& into) {
  const auto prefix = LogPrefix::FromProto(chunk.prefix());
  if (!prefix || prefix->last.term > into.term || prefix->last.index > kGreatestIndex) {
    return "the snapshot has an impossible position or invalid voters";
  }
  if (chunk.size() > kMaxSnapshotBytes || chunk.offset() > chunk.size() ||
      chunk.data().size() > chunk.size() - chunk.offset()) {
    return "the snapshot is too large, or the chunk lies outside of it";
  }
  into.prev = prefix->last;
  into.round = chunk.round();
  return "";
}

std::string ReadBody(const v1::RaftMessage& message, Admitted& into) {
  switch (message.body_case()) {
    case Body::kPreVoteRequest: {
      const auto& body = message.pre_vote_request();
      if (!IsPosition(body.last_term(), body.last_index()) || Term(body.last_term()) > into.term) {
        return "the pre-vote request has an impossible last entry";
      }
      return "";
    }
    case Body::kVoteRequest: {
      const auto& body = message.vote_request();
      if (!IsPosition(body.last_term(), body.last_index()) || Term(body.last_term()) >= into.term) {
        return "the vote request has an impossible last entry";
      }
      return "";
    }
    case Body::kAppendRequest:
      if (into.term == Term(0)) return "the append request has term 0";
      return ReadAppend(message.append_request(), into.term, into);
    case Body::kAppendResponse: {
      const auto& body = message.append_response();
      if (!InRange(body.conflict_term(), body.conflict_index()) ||
          !InRange(0, body.rejected_index()) || !InRange(0, body.match_index()) ||
          !InRange(0, body.received_index()) || body.received_index() < body.match_index()) {
        return "the append response has indexes out of range";
      }
      return "";
    }
    case Body::kSnapshotChunk:
      return ReadChunk(message.snapshot_chunk(), into);
    case Body::kLeaderHint:
      return IsComplete(FromProto(message.leader_hint().leader())) ? ""
                                                                   : "the hint names no leader";
    case Body::kSnapshotProgress:
    case Body::kTimeoutNow:
    case Body::kPreVoteResponse:
    case Body::kVoteResponse:
    case Body::kAnnouncement:
      return "";
    case Body::BODY_NOT_SET:
      return "the message type is unknown to this version";
  }
  return "the message type is unknown to this version";
}

}  // namespace

AdmissionResult Admit(const Config& config, const v1::RaftMessage& message) {
  Admitted admitted;
  admitted.message = &message;
  admitted.term = Term(message.term());
  admitted.from.node = message.has_from() ? NodeId(message.from().node_id()) : kNoNode;
  const auto from_directory = DirectoryId::FromBytes(message.from().directory_id());
  if (from_directory) admitted.from.directory = *from_directory;

  const auto cluster = ClusterId::FromBytes(message.cluster_id());
  if (cluster != config.cluster_id) {
    return Refuse(RejectionReason::kWrongCluster, admitted.from,
                  absl::StrCat("the sender belongs to cluster ",
                               cluster ? cluster->ToString() : "(unreadable)", ", this replica to ",
                               config.cluster_id.ToString()));
  }
  if (!IsComplete(admitted.from)) {
    return Refuse(RejectionReason::kMalformed, admitted.from,
                  "the sender's node id or directory id is missing");
  }
  if (!message.has_to() || NodeId(message.to().node_id()) != config.self.node) {
    return Refuse(RejectionReason::kWrongNode, admitted.from,
                  absl::StrCat("the message is for node ", message.to().node_id(),
                               ", this is node ", config.self.node.value()));
  }
  const bool any_directory =
      message.body_case() == Body::kAnnouncement && message.to().directory_id().empty();
  const auto to_directory = DirectoryId::FromBytes(message.to().directory_id());
  if (!any_directory && to_directory != config.self.directory) {
    return Refuse(RejectionReason::kWrongDirectory, admitted.from,
                  absl::StrCat("the message is for directory ",
                               to_directory ? to_directory->ToString() : "(unreadable)",
                               ", this replica has directory ", config.self.directory.ToString()));
  }
  if (admitted.from == config.self) {
    return Refuse(RejectionReason::kFromSelf, admitted.from,
                  "this replica sent the message itself");
  }
  if (admitted.term > kGreatestTerm) {
    return Refuse(RejectionReason::kMalformed, admitted.from,
                  absl::StrCat("term ", message.term(), " is out of range"));
  }
  if (std::string wrong = ReadBody(message, admitted); !wrong.empty()) {
    return Refuse(RejectionReason::kMalformed, admitted.from, std::move(wrong));
  }
  return {.admitted = std::move(admitted), .rejection = std::nullopt};
}

v1::ReplicaId ToProto(const ReplicaKey& key) {
  v1::ReplicaId id;
  id.set_node_id(key.node.value());
  if (!key.directory.IsNone()) id.set_directory_id(key.directory.ToBytes());
  return id;
}

ReplicaKey FromProto(const v1::ReplicaId& id) {
  return {NodeId(id.node_id()), DirectoryId::FromBytes(id.directory_id()).value_or(DirectoryId())};
}

v1::RaftEntry ToProto(const Entry& entry) {
  v1::RaftEntry proto;
  proto.set_index(entry.index.value());
  proto.set_term(entry.term.value());
  switch (entry.kind) {
    case EntryKind::kNoop:
      proto.set_kind(v1::RAFT_ENTRY_KIND_NOOP);
      break;
    case EntryKind::kVoters:
      proto.set_kind(v1::RAFT_ENTRY_KIND_VOTERS);
      break;
    case EntryKind::kData:
      proto.set_kind(v1::RAFT_ENTRY_KIND_DATA);
      break;
  }
  proto.set_data(*entry.data);
  return proto;
}

std::optional<Entry> FromProto(const v1::RaftEntry& proto) {
  if (proto.index() == 0 || proto.term() == 0 || !InRange(proto.term(), proto.index())) {
    return std::nullopt;
  }
  Entry entry{.index = LogIndex(proto.index()), .term = Term(proto.term()), .data = nullptr};
  switch (proto.kind()) {
    case v1::RAFT_ENTRY_KIND_NOOP:
      entry.kind = EntryKind::kNoop;
      break;
    case v1::RAFT_ENTRY_KIND_VOTERS:
      if (!VoterSet::Parse(proto.data()).ok()) return std::nullopt;
      entry.kind = EntryKind::kVoters;
      break;
    case v1::RAFT_ENTRY_KIND_DATA:
      entry.kind = EntryKind::kData;
      break;
    default:
      return std::nullopt;
  }
  entry.data = std::make_shared<const std::string>(proto.data());
  return entry;
}

}  // namespace conclave::raft
