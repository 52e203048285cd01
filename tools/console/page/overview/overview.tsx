import { health, placement, quorum, traffic } from "../data/cluster";
import { allGroups } from "../data/groups";
import type { Finding, Health, QuorumMember } from "../data/messages";
import { useSource } from "../data/source";
import { isInternal } from "../data/topics";
import { Badge, Card, ClusterText, Icon, Loaded, Notice } from "../parts/basics";
import { LiveChart } from "../parts/chart";
import { Link, topicUrl } from "../parts/router";
import { View } from "../parts/view";
import { command } from "../text/command";
import { capitalized, compactNumber, counted, enumWords, number, ranges, sentence } from "../text/format";
import { Brokers } from "./brokers";
import { TrafficCharts } from "./traffic_charts";

const MAX_TOPICS_OF_FINDING = 4;

export function FindingNotice({ finding }: { finding: Finding }) {
  const others = finding.partitions.length - MAX_TOPICS_OF_FINDING;
  return (
    <Notice tone={finding.isWarning ? "warning" : "bad"} title={sentence(finding.what)}>
      <dl className="finding">
        {finding.cause && (
          <>
            <dt>Cause</dt>
            <dd>
              <ClusterText text={finding.cause} />
            </dd>
          </>
        )}
        <dt>Next step</dt>
        <dd>
          <ClusterText text={finding.nextStep} />
        </dd>
        {finding.partitions.length > 0 && (
          <>
            <dt>Topics</dt>
            <dd className="spaced">
              {finding.partitions.slice(0, MAX_TOPICS_OF_FINDING).map(({ topic, partitions }) => (
                <span key={topic}>
                  <Link href={topicUrl(topic, "partitions")}>{topic}</Link> (
                  {partitions.length > 12
                    ? `${number(partitions.length)} partitions`
                    : `${partitions.length === 1 ? "partition" : "partitions"} ${ranges(partitions)}`}
                  )
                </span>
              ))}
              {others > 0 && <span>and {counted(others, "other topic")}</span>}
            </dd>
          </>
        )}
      </dl>
    </Notice>
  );
}

function Findings({ health, isOld }: { health: Health; isOld: boolean }) {
  const isHealthy = health.findings.every((finding) => finding.isWarning);
  const internal = useSource(placement).data?.topics.filter((topic) => isInternal(topic.name)).length ?? 0;
  const sizes = [
    counted(health.controllers, "controller"),
    counted(health.brokers, "broker"),
    counted(health.topics, "topic") + (internal > 0 ? ` (${internal} internal)` : ""),
    counted(health.partitions, "partition"),
  ];
  return (
    <div className="findings">
      {isHealthy && !isOld && (
        <Notice tone="good" title="The cluster is healthy.">
          {sizes.join(" · ")}
        </Notice>
      )}
      {isOld && (
        <Notice tone="warning" title="The health of the cluster is unknown.">
          The active controller does not answer. Check that a majority of the controllers and at least one broker are
          running.
        </Notice>
      )}
      {health.findings.map((finding, index) => (
        <FindingNotice key={index} finding={finding} />
      ))}
    </div>
  );
}

function Charts() {
  const { data, error } = useSource(traffic);
  const groups = useSource(allGroups).data;
  if (error?.isDenial) return null;
  return (
    <div className={`charts ${error ? "old" : ""}`}>
      <TrafficCharts data={data} />
      <LiveChart
        title="Consumer lag"
        note={groups && <Link href="/groups">{counted(groups.groups.length, "group")}</Link>}
        lines={[{ label: "Unread records", points: groups?.totalLag }]}
        format={compactNumber}
      />
    </div>
  );
}

function Controller({ member, role }: { member: QuorumMember; role: string }) {
  const state = enumWords(member.state, "QUORUM_MEMBER_STATE_");
  const isFine = state === "in sync" || role === "Leader";
  return (
    <div className={`node ${state === "unreachable" ? "down" : ""}`} data-controller={member.nodeId}>
      <header>
        <Icon name="controller" />
        <h3>Controller {member.nodeId}</h3>
        <Badge tone={role === "Leader" ? "accent" : isFine ? "neutral" : state === "unreachable" ? "bad" : "warning"}>
          {isFine ? role : capitalized(state)}
        </Badge>
      </header>
      <div className="muted">{member.endpoint}</div>
    </div>
  );
}

function Controllers() {
  const reading = useSource(quorum);
  if (reading.error?.isDenial) return null;
  return (
    <Card
      title="Controllers"
      actions={
        reading.data && (
          <span className="muted">{reading.data.leaderId < 0 ? "No leader" : `Term ${reading.data.term}`}</span>
        )
      }
    >
      <Loaded reading={reading}>
        {({ voters, observers, leaderId }) => (
          <div className={`nodes ${reading.error ? "old" : ""}`}>
            {voters.map((member) => (
              <Controller
                key={member.directoryId + member.nodeId}
                member={member}
                role={member.nodeId === leaderId ? "Leader" : "Follower"}
              />
            ))}
            {observers.map((member) => (
              <Controller key={member.directoryId + member.nodeId} member={member} role="Observer" />
            ))}
          </div>
        )}
      </Loaded>
    </Card>
  );
}

export function Overview() {
  const findings = useSource(health);
  const replicas = useSource(placement);
  return (
    <View title="Overview" command={command("cluster health")}>
      {findings.error?.isDenial ? (
        <Notice
          tone="accent"
          title={
            <>
              Go to your <Link href="/topics">topics</Link> or your <Link href="/groups">groups</Link>.
            </>
          }
        >
          The health and the traffic of the cluster need the permission Describe on the cluster.
        </Notice>
      ) : (
        <Loaded reading={findings}>{(data) => <Findings health={data} isOld={!!findings.error} />}</Loaded>
      )}
      {replicas.data && <Brokers placement={replicas.data} isOld={!!replicas.error} />}
      <Charts />
      <Controllers />
    </View>
  );
}
