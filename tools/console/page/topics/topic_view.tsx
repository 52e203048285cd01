import { useContext, useMemo, useState } from "react";
import { placement } from "../data/cluster";
import type { Move, Topic } from "../data/messages";
import { useSource } from "../data/source";
import { isCompacted, isCopy, isInternal, isProtected, settingsSource, usageSource } from "../data/topics";
import { GroupsOfTopic } from "../groups/groups_view";
import { ChangeButton, Empty, Figures, Loaded, Notice, SessionContext } from "../parts/basics";
import { Link, topicUrl, useUrl } from "../parts/router";
import { View } from "../parts/view";
import { consumeCommand, queryOf } from "../records/query";
import { RecordsTab } from "../records/records_tab";
import { SendDialog } from "../records/send_dialog";
import { command } from "../text/command";
import { byteRate, number, perSecond, size } from "../text/format";
import { PartitionsTab } from "./partitions_tab";
import { recordCountText } from "./setting_text";
import { SettingsTab } from "./settings_tab";
import { DeleteTopicDialog } from "./topic_dialogs";
import { HealthBadge } from "./topic_health";

const TABS = [
  ["", "Records"],
  ["partitions", "Partitions"],
  ["groups", "Groups"],
  ["settings", "Settings"],
];
const PARENT = { title: "Topics", url: "/topics" };

function ExistingTopic({ topic, moves, tab }: { topic: Topic; moves: Move[]; tab: string }) {
  const { name } = topic;
  const usage = useSource(useMemo(() => usageSource(name), [name])).data?.topics.get(name);
  const settings = useSource(useMemo(() => settingsSource([name]), [name]));
  const query = queryOf(useUrl().searchParams);
  const { schemaRegistry } = useContext(SessionContext);
  const [sentRecords, setSentRecords] = useState(0);
  const isReadOnly = isCopy(settings.data?.get(name));
  const actions = !isInternal(name) && (
    <>
      <ChangeButton
        icon="delete"
        dialog={(close) => (
          <DeleteTopicDialog topic={topic} isProtected={isProtected(settings.data?.get(name))} close={close} />
        )}
      >
        Delete topic
      </ChangeButton>
      {!isReadOnly && (
        <ChangeButton
          look="btn-primary"
          icon="send"
          dialog={(close) => <SendDialog topic={topic} close={close} onSent={() => setSentRecords(sentRecords + 1)} />}
        >
          Send record
        </ChangeButton>
      )}
    </>
  );
  const commandOfTab =
    tab === ""
      ? consumeCommand(name, query, schemaRegistry)
      : tab === "groups"
        ? command("group list")
        : command("topic describe", [name]);
  return (
    <View
      title={name}
      parent={PARENT}
      badge={<HealthBadge partitions={topic.partitions} moves={moves} />}
      actions={actions}
      command={commandOfTab}
    >
      {isReadOnly && (
        <Notice tone="neutral" title="This topic is a read-only copy.">
          A <Link href="/links">link</Link> fills it from another cluster. Producers can write to it after its promotion.
        </Notice>
      )}
      <Figures
        figures={[
          ["Records", recordCountText(usage, topic.partitions.length, isCompacted(settings.data?.get(name)))],
          ["Size", size(usage?.sizeBytes)],
          ["Partitions", number(topic.partitions.length)],
          ["New records", perSecond(usage?.recordRate)],
          ["Produced", byteRate(usage?.receivedRate)],
          ["Consumed", byteRate(usage?.sentRate)],
        ]}
      />
      <nav className="tabs" aria-label="Views of the topic">
        {TABS.map(([path, title]) => (
          <Link key={path} href={topicUrl(name, path)} aria-current={path === tab ? "page" : undefined}>
            {title}
          </Link>
        ))}
      </nav>
      {tab === "" && <RecordsTab key={sentRecords} topic={topic} query={query} />}
      {tab === "partitions" && <PartitionsTab topic={topic} moves={moves} usages={usage?.partitions} />}
      {tab === "groups" && <GroupsOfTopic topic={name} />}
      {tab === "settings" && <Loaded reading={settings}>{(all) => <SettingsTab topic={all.get(name)!} />}</Loaded>}
    </View>
  );
}

export function TopicView({ name, tab }: { name: string; tab: string }) {
  const reading = useSource(placement);
  const topic = reading.data?.topics.find((each) => each.name === name);
  const knownTab = TABS.some(([path]) => path === tab) ? tab : "";
  if (topic)
    return (
      <ExistingTopic
        key={topic.topicId}
        topic={topic}
        tab={knownTab}
        moves={reading.data!.moves.filter((move) => move.topic === name)}
      />
    );
  return (
    <View title={name} parent={PARENT} command={command("topic describe", [name])}>
      <Loaded reading={reading}>
        {() => (
          <Empty icon="search" title="This topic does not exist, or you may not describe it">
            <Link href="/topics">Show all topics</Link>
          </Empty>
        )}
      </Loaded>
    </View>
  );
}
