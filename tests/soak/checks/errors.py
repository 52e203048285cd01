"""Decides whether a fault explains an error that a client has got."""

import re

# These errors say that data or state is wrong. No fault of the soak may cause them.
_NEVER = re.compile(r"out.?of.?order.?sequence|corrupt|unknown.?server|invalid.?record|too.?large|"
                    r"invalid.?request|data loss|log.?truncation|driver has ended|NullPointerException", re.I)
# Most applications end at these errors. They are right only from a broker that has missed a new user.
_DENIAL = re.compile(r"password is wrong|authentication_failed|authoriz", re.I)
# Members come and go all the time, so a commit or a join can meet a rebalance without any fault.
_REBALANCE = re.compile(r"rebalanc|generation|stale.?member.?epoch|CommitFailedException", re.I)
# The balancer moves coordinators without any fault. Kafka's protocol has these answers for that, and
# kafka-go and librdkafka pass them on to the application.
_MOVE = re.compile(r"(kafka-go|librdkafka) got an error from '(commit_offsets|poll)'.*"
                   r"(not coordinator|load in progress|coordinator not available)", re.I)
# A client that keeps failing prolongs its round. That must not excuse its errors for ever.
_RECOVERY_S = 90


class ErrorJudge:
    def __init__(self, journal):
        self._journal = journal

    def judge(self, client, op, begin, error, user_added=0):
        """Records the error of a call that began at `begin` and has just ended."""
        text = f"{client} got an error from '{op}': {error[:1500]}"
        if _NEVER.search(error) or (_DENIAL.search(error) and user_added < self._journal.rounds[-1].begin):
            self._journal.fail("unexplained error", text)
        elif op.startswith(("commit", "poll")) and _REBALANCE.search(error):
            self._journal.count("calls that a rebalance has refused")
            self._journal.note(text)
        elif _MOVE.search(text):
            self._journal.count("calls that have met the move of a coordinator")
            self._journal.note(text)
        elif self._follows_fault(begin):
            self._journal.count("errors of clients and commands during faults")
            self._journal.note(text)
        else:
            self._journal.fail("unexplained error", text)

    def _follows_fault(self, begin):
        last_end = max((it.end for it in self._journal.faults), default=0)
        return begin <= min(self._journal.rounds[-1].end, last_end + _RECOVERY_S)
