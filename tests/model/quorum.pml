/* A model of flush.policy=quorum for Spin; see docs/decisions/0103-quorum-flush-policy.md.
 *
 * A log has room for one record. Each leader with an empty log may write a new one, with a greater
 * number, so logs can diverge. 0 means "empty". Sets of replicas are bit masks. The leader acts on
 * a view of the metadata that may be old, and on acknowledgements from before a power loss.
 * tests/model/run plants one mistake at a time, by its name. */

#define NONE N
#define BIT(r) (1 << (r))
#define HAS(set, r) (((set) & BIT(r)) != 0)
#define COVERS(set, part) (((set) & (part)) == (part))
#define SIZE(s) (((s) & 1) + ((s) >> 1 & 1) + ((s) >> 2 & 1) + ((s) >> 3 & 1))
#define LEADS (leader != NONE && !HAS(down, leader))

/* The machines. `down` have lost power, and the controller does not know it yet. */
byte cache[N], disk[N], down, records, committed;
bit has_lost_disk;

/* The metadata. `unclean` is stopped_uncleanly, and `quorum` is the partition's flush policy. */
byte replicas = 7, isr = 7, elr, unclean, leader;
bit quorum = 1;

/* The leader. `appended` and `synced` have acknowledged its record. `is_inherited` means that the
 * record is from an earlier epoch. `must_have` means that it is inherited, or committed. */
byte view = 7, appended, synced, proposal;
bit view_quorum = 1, view_has_elr, is_outdated, proposal_synced, is_inherited, must_have;

inline read_metadata() {
  view = isr; view_quorum = quorum; view_has_elr = (quorum && (elr | unclean) != 0);
  is_outdated = 0; proposal = 0; proposal_synced = 0
}

inline change_isr(next) {
  elr = (elr | isr) & ~(next); unclean = unclean & ~(next); isr = next; is_outdated = 1;
  if
  :: SIZE(isr) >= MINIMUM && (!quorum || FORGETS_LEAVERS) -> elr = 0; unclean = 0
  :: else
  fi
}

inline set_leader(r) {
  leader = r; appended = 0; synced = 0;
  is_inherited = (r != NONE -> cache[r % N] != 0 : 0); must_have = is_inherited;
  /* Safety: each leader has the acknowledged record. */
  assert(r == NONE || committed == 0 || cache[r % N] == committed);
  read_metadata()
}

/* Fencing, demotion, lag and a clean stop all remove a replica from the ISR in this way. */
inline fence(r) {
  if :: HAS(isr, r) && SIZE(isr) > 1 -> change_isr(isr & ~BIT(r)) :: else fi;
  if :: leader == r || leader == NONE -> set_leader(NONE) :: else fi
}

inline remove(r) { isr = isr & ~BIT(r); elr = elr & ~BIT(r); is_outdated = 1 }

#define IS_SYNCED(set) (!(IGNORES_INHERITED -> must_have && !is_inherited : must_have) || COVERS(synced, set))
#define IS_BEHIND(other, r) (other != r && HAS(unclean & ~down, other) && cache[other % N] <= cache[r])
#define IS_CONFIRMED(r) (IS_BEHIND(0, r) || IS_BEHIND(1, r) || IS_BEHIND(2, r) || IS_BEHIND(3, r))

active [N] proctype replica() {
#define R _pid
  do
  /* It follows the leader, and acknowledges. The disk keeps a truncated record until the next sync. */
  :: d_step { LEADS && HAS(replicas & ~down, R) -> cache[R] = cache[leader];
       if :: cache[R] != 0 -> appended = appended | BIT(R) :: else fi;
       if :: cache[R] != 0 && disk[R] == cache[R] -> synced = synced | BIT(R) :: else fi }
  :: d_step { disk[R] != cache[R] -> disk[R] = cache[R] }
  :: d_step { HAS(isr, R) -> fence(R) }
  /* It loses power. That matters to the controller only if the replica may be elected. */
  :: d_step { cache[R] = disk[R]; down = down | BIT(R) & (isr | elr | proposal) }
  /* It registers again. The controller refuses a proposal with its old broker epoch. */
  :: d_step { HAS(down, R) -> down = down & ~BIT(R); fence(R); is_outdated = 1;
       if :: HAS(isr | elr, R) && !TRUSTS_AFTER_POWER_LOSS -> remove(R); unclean = unclean | BIT(R) :: else fi }
  /* One disk never returns. Acknowledgements count only for a replica that is in the leader's view. */
  :: d_step { MINIMUM > 1 && !has_lost_disk && HAS(isr | elr | unclean, R) -> has_lost_disk = 1;
       cache[R] = 0; disk[R] = 0; down = down & ~BIT(R); fence(R); remove(R); unclean = unclean & ~BIT(R) }
  /* The leader proposes it for the ISR, after an acknowledgement with its current broker epoch. */
  :: d_step { LEADS && proposal == 0 && !is_outdated && HAS(replicas & ~view & ~down, R) &&
       cache[R] == cache[leader] && (!must_have || disk[R] == cache[R] || JOINS_UNSYNCED) ->
       proposal = view | BIT(R); appended = appended & ~BIT(R); synced = synced & ~BIT(R) }
  /* The controller elects it. */
  :: d_step { HAS(isr & ~down, R) -> set_leader(R) }
  :: d_step { HAS(elr & ~down, R) -> change_isr(BIT(R)); set_leader(R) }
  :: d_step { leader == NONE && HAS(unclean & ~down, R) && (!quorum || IS_CONFIRMED(R) || LEADS_ALONE) ->
       change_isr(BIT(R)); set_leader(R) }
  /* A reassignment adds it, or ends and deletes its log. */
  :: d_step { !HAS(replicas, R) -> replicas = replicas | BIT(R) }
  :: d_step { leader != NONE && leader != R && HAS(replicas, R) && SIZE(replicas) > 2 &&
       COVERS(isr, replicas & ~BIT(R)) && (!quorum || MOVES_UNSYNCED) -> replicas = replicas & ~BIT(R);
       remove(R); elr = 0; unclean = 0; cache[R] = 0; disk[R] = 0; down = down & ~BIT(R) }
  od
}

#define AWAITED (view | proposal)
#define MAY_SKIP_ONE (view_quorum && (!proposal_synced || SKIPS_AFTER_REPORT) && (!is_inherited || SKIPS_INHERITED))

active proctype partition() {
  do
  :: d_step { LEADS && cache[leader] == 0 && records < RECORDS -> records++; cache[leader] = records }
  :: d_step { LEADS && is_outdated -> read_metadata() }
  /* The leader commits. */
  :: d_step { LEADS && SIZE(view) >= MINIMUM && (!view_has_elr || COMMITS_WITH_ELR) && COVERS(appended, AWAITED) &&
       SIZE(AWAITED & ~synced) <= (MAY_SKIP_ONE && SIZE(view) >= 3 -> 1 : 0) ->
       committed = cache[leader]; must_have = 1 }
  /* The leader reports that the ISR has synced everything. */
  :: d_step { LEADS && !is_outdated && !proposal_synced && SIZE(view) >= MINIMUM && IS_SYNCED(AWAITED) ->
       proposal = AWAITED; proposal_synced = 1 }
  /* The controller applies a proposal. The topic's setting may have any value at that time. */
  :: d_step { proposal != 0 && !is_outdated -> quorum = (quorum && !proposal_synced); change_isr(proposal) }
  :: d_step { proposal_synced && !is_outdated && SIZE(proposal) >= 3 -> quorum = 0; change_isr(proposal); quorum = 1 }
  /* Progress: if all remaining machines return, an election needs no operator. */
  :: assert((isr | elr) != 0 || SIZE(unclean) > quorum)
  od
}
