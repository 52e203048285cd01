"""Two members of a group copy a topic in transactions. Each record must arrive once, and in order."""

import itertools

from applications.producer import Producer
from applications.topic import Topic
from applications.transactor import Copier


def _compare(target, originals, copies):
    for partition in range(target.partitions):
        expected, found = ([it.key for it in records if it.partition == partition] for records in (originals, copies))
        for index, (original, copy) in enumerate(itertools.zip_longest(expected, found)):
            if original != copy:
                target.fail("doubled record" if copy in found[:index] else "lost record",
                            f"partition {partition} has the copy of {copy} instead of {original}.")
                return


def run(episode):
    source, target = Topic(episode), Topic(episode)
    Producer(source, episode.libraries(exactly_once=True)).start()
    libraries, options = episode.draw_group(episode.libraries(exactly_once=True))
    source.groups.append(options["group"])
    for _ in range(2):
        Copier(source, target, libraries, lifetime=30, **options).start()
    target.start_group(episode.libraries(skips_aborted_records=True))
    episode.work(45)
    originals = source.finish()
    for last in {it.partition: it for it in originals}.values():
        episode.soak.progress.until(lambda: target.ledger.has_read_key(last.key), f"{last.key} is copied")
    copies = target.finish()
    source.ledger.check(originals)
    target.ledger.check(copies)
    keys = {it.key for it in originals}
    _compare(target, originals, [it for it in copies if it.key in keys])
