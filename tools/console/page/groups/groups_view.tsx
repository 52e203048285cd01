import { allGroups } from "../data/groups";
import type { GroupSummary } from "../data/messages";
import { trend } from "../data/series";
import { useSource } from "../data/source";
import { Card, Empty, Loaded, Notice } from "../parts/basics";
import { groupUrl, Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { number, UNKNOWN } from "../text/format";
import { lagText, StateBadge, Trend } from "./lag";

const MAX_TOPIC_LINKS = 3;

const isQueue = (group: GroupSummary) => group.type === "share";
const typeText = (group: GroupSummary) => (isQueue(group) ? "queue" : group.type || UNKNOWN);

const TopicLinks = ({ topics }: { topics: string[] }) => (
  <span className="spaced">
    {topics.slice(0, MAX_TOPIC_LINKS).map((topic) => (
      <Link key={topic} href={topicUrl(topic)}>
        {topic}
      </Link>
    ))}
    {topics.length > MAX_TOPIC_LINKS && <span className="muted">and {topics.length - MAX_TOPIC_LINKS} more</span>}
  </span>
);

function GroupTable({ selects, emptyTitle }: { selects: (group: GroupSummary) => boolean; emptyTitle: string }) {
  return (
    <Loaded reading={useSource(allGroups)}>
      {({ groups, problems, lags }) => {
        const columns: Column<GroupSummary>[] = [
          {
            title: "Group",
            order: (group) => group.name,
            cell: (group) => (
              <Link className="name" href={groupUrl(group.name)}>
                {visible(group.name)}
              </Link>
            ),
          },
          { title: "State", order: (group) => group.state, cell: (group) => <StateBadge state={group.state} /> },
          { title: "Type", order: (group) => group.type, cell: (group) => typeText(group), isMinor: true },
          numberColumn("Members", (group) => group.members, number, true),
          { title: "Topics", cell: (group) => <TopicLinks topics={group.topics} />, isMinor: true },
          {
            ...numberColumn("Lag in records", (group) => group.lag),
            cell: (group) => <span title={group.lagNote}>{lagText(group)}</span>,
          },
          {
            title: "Trend",
            order: (group) => -(trend(lags.get(group.name)) ?? 0),
            cell: (group) => <Trend members={group.members} series={lags.get(group.name)} />,
            isMinor: true,
          },
        ];
        const rows = groups.filter(selects);
        return (
          <>
            {problems.length > 0 && (
              <Notice tone="warning" title="The list is not complete.">
                {problems.join(" ")}
              </Notice>
            )}
            {rows.length > 0 && <Table rows={rows} columns={columns} keyOf={(group) => group.name} />}
            {rows.length === 0 && groups.length > 0 && <Empty icon="groups" title={emptyTitle} />}
            {groups.length + problems.length === 0 && (
              <Empty icon="groups" title={selects === isQueue ? emptyTitle : "No consumer groups yet"}>
                A group appears here when a consumer joins it, if you may describe it.
              </Empty>
            )}
          </>
        );
      }}
    </Loaded>
  );
}

export const GroupsOfTopic = ({ topic }: { topic: string }) => (
  <Card title="Groups with committed offsets in this topic">
    <GroupTable selects={(group) => group.topics.includes(topic)} emptyTitle="No group reads this topic" />
  </Card>
);

export function GroupsView() {
  const [filter, matches] = useFilter("Filter by group or topic");
  return (
    <View title="Consumer groups" command={command("group list")}>
      <Card actions={filter}>
        <GroupTable
          selects={(group) => [group.name, ...group.topics].some(matches)}
          emptyTitle="No group matches the filter"
        />
      </Card>
    </View>
  );
}

export const QueuesView = () => (
  <View title="Queues" command={command("queue list")}>
    <Card>
      <GroupTable selects={isQueue} emptyTitle="No queues yet; 'conclave queue create NAME' creates one" />
    </Card>
  </View>
);
