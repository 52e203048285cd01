"""Decides whether a fault explains an error that a client has got."""

import re

# These errors say that data or state is wrong. No fault of the soak may cause them.
_NEVER = re.compile(r"out.?of.?order.?sequence|corrupt|unknown.?server|invalid.?record|too.?large|"
                    r"invalid.?request|data loss|log.?truncation", re.I)
# Members come and go all the time, so a commit can meet a rebalance without any fault.
_REBALANCE = re.compile(r"rebalanc|generation|stale.?member.?epoch|CommitFailedException", re.I)


class ErrorJudge:
    def __init__(self, journal):
        self._journal = journal

    def judge(self, client, op, begin, error):
        """Records the error of a call that began at `begin` and has just ended."""
        text = f"{client} got an error from '{op}': {error[:1500]}"
        if _NEVER.search(error):
            self._journal.fail("unexplained error", text)
        elif op.startswith("commit") and _REBALANCE.search(error):
            self._journal.count("commits that a rebalance has refused")
            self._journal.note(text)
        elif any(begin <= period.end for period in self._journal.rounds):
            self._journal.count("errors of clients and commands during faults")
            self._journal.note(text)
        else:
            self._journal.fail("unexplained error", text)
