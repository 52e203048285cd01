import { useMemo } from "react";
import { placement } from "../data/cluster";
import type { Placement, Topic } from "../data/messages";
import { useSource } from "../data/source";
import { allTopicUsage, isCompacted, isCopy, isInternal, ownSettings, settingsSource } from "../data/topics";
import { Badge, Card, ChangeButton, Check, Empty, Loaded } from "../parts/basics";
import { Link, topicUrl, useParameter } from "../parts/router";
import { Column, numberColumn, PagedTable, useFilter, usePages } from "../parts/table";
import { View } from "../parts/view";
import { command } from "../text/command";
import { byteRate, number, perSecond, size } from "../text/format";
import { DeletedTopicsCard } from "./deleted_topics";
import { recordCountText, settingText } from "./setting_text";
import { CreateTopicDialog } from "./topic_dialogs";
import { HealthBadge, problemsOf } from "./topic_health";

function TopicTable({ topics, moves }: { topics: Topic[]; moves: Placement["moves"] }) {
  const usages = useSource(allTopicUsage).data?.topics;
  const usage = (topic: Topic) => usages?.get(topic.name);
  const movesOf = (topic: Topic) => moves.filter((move) => move.topic === topic.name);
  const severity = (topic: Topic) => {
    const { offline, underReplicated } = problemsOf(topic.partitions, movesOf(topic));
    return -(offline * 1e6 + underReplicated);
  };
  const columns: Column<Topic>[] = [
    {
      title: "Topic",
      order: (topic) => topic.name,
      cell: (topic) => (
        <Link className="name" href={topicUrl(topic.name)}>
          {topic.name}
        </Link>
      ),
    },
    {
      title: "Health",
      order: severity,
      cell: (topic) => (
        <>
          <HealthBadge partitions={topic.partitions} moves={movesOf(topic)} />{" "}
          {isCopy(settings?.get(topic.name)) && <Badge tone="neutral">Read-only copy</Badge>}
        </>
      ),
    },
    numberColumn("Partitions", (topic) => topic.partitions.length, number, true),
    {
      ...numberColumn("Records", (topic) => usage(topic)?.records),
      cell: (topic) => recordCountText(usage(topic), topic.partitions.length, isCompacted(settings?.get(topic.name))),
    },
    numberColumn("Size", (topic) => usage(topic)?.sizeBytes, size, true),
    numberColumn("New records", (topic) => usage(topic)?.recordRate, perSecond, true),
    numberColumn("Produced", (topic) => usage(topic)?.receivedRate, byteRate, true),
    numberColumn("Consumed", (topic) => usage(topic)?.sentRate, byteRate, true),
    {
      title: "Changed settings",
      isMinor: true,
      cell: (topic) =>
        ownSettings(settings?.get(topic.name)).map(({ key, value }) => (
          <span key={key} className="chip">
            {key} = {settingText(key, value)}
          </span>
        )),
    },
  ];
  const pages = usePages(topics, columns);
  // Descriptions are large, so the view asks only for those of the present page.
  const names = pages.rows.map((topic) => topic.name).sort();
  const settings = useSource(useMemo(() => settingsSource(names), [names.join()])).data;
  return <PagedTable pages={pages} keyOf={(topic) => topic.name} />;
}

export function TopicsView() {
  const reading = useSource(placement);
  const [filter, matches] = useFilter("Filter topics");
  const [internal, setInternal] = useParameter("internal");
  const create = (
    <ChangeButton look="btn-primary" icon="plus" dialog={(close) => <CreateTopicDialog close={close} />}>
      Create topic
    </ChangeButton>
  );
  return (
    <View title="Topics" actions={create} command={command("topic list")}>
      <Card
        actions={
          <>
            {filter}
            <Check checked={!!internal} set={(checked) => setInternal(checked ? "1" : "")}>
              Show internal topics
            </Check>
          </>
        }
      >
        <Loaded reading={reading}>
          {({ topics, moves }) => {
            const all = topics.filter((topic) => internal || !isInternal(topic.name));
            const shown = all.filter((topic) => matches(topic.name));
            if (all.length === 0)
              return (
                <Empty icon="topics" title="No topics yet">
                  Topics that you may describe appear here.
                </Empty>
              );
            return shown.length > 0 ? (
              <TopicTable topics={shown} moves={moves} />
            ) : (
              <Empty icon="search" title="No topic matches the filter" />
            );
          }}
        </Loaded>
      </Card>
      <DeletedTopicsCard matches={matches} />
    </View>
  );
}
