import { useCallback, useContext, useState } from "react";
import type { Topic } from "../data/messages";
import { Badge, Card, Empty, ErrorNotice, Loading, Meter, Notice, SessionContext } from "../parts/basics";
import { navigate, topicUrl, withQuery } from "../parts/router";
import { counted, duration, number, ranges, sentence, size } from "../text/format";
import { DownloadButton } from "./download_button";
import { hasFilter, Query, queryOf } from "./query";
import { QueryForm } from "./query_form";
import { Failure, RUN_LIMITS } from "./reading";
import { RecordTable } from "./record_table";
import { useLive } from "./use_live";
import { useSearch } from "./use_search";

type ResultProps = { topic: string; partitions: number[]; query: Query; onKeys: (hasKeys: boolean) => void };

function Failures({ failures }: { failures: Failure[] }) {
  if (failures.length === 0) return null;
  const title = `Records of ${failures.length === 1 ? "partition" : "partitions"} ${ranges(failures.map((failure) => failure.partition))} are missing.`;
  return (
    <Notice tone="warning" title={title}>
      {sentence(failures[0].error.message)} Search again when that is repaired.
    </Notice>
  );
}

function NoRecords({ query }: { query: Query }) {
  const { schemaRegistry } = useContext(SessionContext);
  if (query.field)
    return (
      <Empty icon="search" title="No record matches">
        The whole value of the field must be equal, without quotes.
        {!schemaRegistry && " To search records with schemas, start the console with --schema-registry."}
      </Empty>
    );
  if (query.key)
    return (
      <Empty icon="search" title="No record has this key">
        The key must be exactly equal. To find a part of a key, enter it as text.
      </Empty>
    );
  if (hasFilter(query)) return <Empty icon="search" title="No record matches" />;
  return query.at ? (
    <Empty icon="records" title="No records from here on" />
  ) : (
    <Empty icon="records" title="No records yet">
      Send a record, or press “Watch live” to see new ones arrive.
    </Empty>
  );
}

function SearchResult({ topic, partitions, query, onKeys }: ResultProps) {
  const { search, rows, failures, error, isRunning, isComplete, hasMore, stop, more } = useSearch(
    topic,
    partitions,
    query,
  );
  const searched = search ? search.total - search.remaining : 0;
  const progress = `${number(rows.length)} found. Searched ${number(searched)} of ${counted(search?.total ?? 0, "offset")}.`;
  const firstOnes = `These are the ${query.start === "newest" ? "newest" : "first"} ${number(rows.length)} matches. There may be more.`;
  const found = !hasFilter(query)
    ? `${counted(rows.length, "record")} shown.`
    : isComplete && hasMore
      ? firstOnes
      : progress;
  const isCutShort = !isRunning && !isComplete && !error?.isDenial;
  return (
    <>
      {(isRunning || isCutShort || rows.length > 0 || hasFilter(query)) && !error?.isDenial && (
        <div className="search-status" role="status" aria-busy={isRunning}>
          <span>{search ? found : isRunning && "Starting…"}</span>
          {(isRunning || isCutShort) && (
            <Meter share={searched / (search?.total ?? 1)} label="Progress of the search" />
          )}
          {!isRunning && isComplete && hasMore && (
            <button type="button" className="btn btn-plain btn-sm" onClick={more}>
              Show more
            </button>
          )}
          {isRunning && (
            <button type="button" className="btn btn-plain btn-sm" onClick={stop}>
              Stop
            </button>
          )}
          {isCutShort && !error && failures.length === 0 && (
            <span>
              The search is not finished. It pauses after {duration(RUN_LIMITS.ms)} or {size(RUN_LIMITS.bytes)}.
            </span>
          )}
          {isCutShort && (
            <button type="button" className="btn btn-plain btn-sm" onClick={more}>
              Continue
            </button>
          )}
          {!isRunning && <DownloadButton topic={topic} rows={rows} />}
        </div>
      )}
      {error && <ErrorNotice error={error} />}
      {!isRunning && !error && <Failures failures={failures} />}
      {!!search?.unreadable.size && (
        <Notice tone="warning" title="Some records were skipped.">
          {[...search.unreadable][0]}
        </Notice>
      )}
      {rows.length > 0 && <RecordTable topic={topic} sought={query.contains} rows={rows} onKeys={onKeys} />}
      {rows.length === 0 && !isRunning && isComplete && failures.length === 0 && <NoRecords query={query} />}
      {isComplete && hasMore && (
        <div className="more">
          <button type="button" className="btn btn-plain" disabled={isRunning} onClick={more}>
            Show more
          </button>
        </div>
      )}
    </>
  );
}

function LiveResult({ topic, partitions, query, onKeys }: ResultProps) {
  const [isPaused, setPaused] = useState(false);
  const { rows, skipped, failures, error } = useLive(topic, partitions, query, isPaused);
  // New records would push an open one away.
  const pause = useCallback(() => setPaused(true), []);
  return (
    <>
      <div className="search-status">
        <Badge tone={isPaused ? "neutral" : error ? "bad" : "good"}>
          {isPaused ? "Paused" : error ? "Interrupted" : "Following new records"}
        </Badge>
        <button type="button" className="btn btn-plain btn-sm" onClick={() => setPaused(!isPaused)}>
          {isPaused ? "Resume" : "Pause"}
        </button>
        {skipped > 0 && <span>Skipped {counted(skipped, "offset")} to keep up.</span>}
        <DownloadButton topic={topic} rows={rows ?? []} />
      </div>
      {error && <ErrorNotice error={error} />}
      <Failures failures={failures} />
      {!rows && !error && <Loading />}
      {rows?.length === 0 && (
        <Empty icon="records" title={hasFilter(query) ? "Waiting for a matching record" : "Waiting for records"} />
      )}
      {!!rows?.length && (
        <RecordTable topic={topic} sought={query.contains} rows={rows} onOpen={pause} onKeys={onKeys} />
      )}
    </>
  );
}

export function RecordsTab({ topic, query }: { topic: Topic; query: Query }) {
  const [repetitions, setRepetitions] = useState(0);
  const [hasKeys, setHasKeys] = useState(true);
  function apply(next: Query) {
    const url = withQuery(topicUrl(topic.name), { ...next, start: next.start === "newest" ? "" : next.start });
    const isSame = JSON.stringify(queryOf(new URL(url, location.href).searchParams)) === JSON.stringify(query);
    isSame ? setRepetitions(repetitions + 1) : navigate(url);
  }
  const partitions = query.partition ? [Number(query.partition)] : topic.partitions.map(({ partition }) => partition);
  const Result = query.start === "live" ? LiveResult : SearchResult;
  return (
    <Card>
      <QueryForm topic={topic} query={query} hasKeys={hasKeys} apply={apply} />
      <Result
        key={JSON.stringify([query, repetitions])}
        topic={topic.name}
        partitions={partitions}
        query={query}
        onKeys={setHasKeys}
      />
    </Card>
  );
}
