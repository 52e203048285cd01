import { call } from "../data/api";
import { Source, useSource } from "../data/source";
import { Badge, Card, ChangeButton, Check, Empty, Loaded, Notice } from "../parts/basics";
import { Link, useParameter } from "../parts/router";
import { Column, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { ClusterSettingDialog } from "./cluster_setting_dialog";
import { ClusterSetting, isChanged, isForTopics, nodesText, settingsOfBroker, valueText } from "./setting_rows";

type Described = { settings: ClusterSetting[]; silentNodes: string[] };
const described = new Source(
  () => call<Described>("DescribeSettings"),
  () => 10_000,
);

const ORIGINS: Record<string, string> = {
  CONFIG_ORIGIN_CLUSTER: "Cluster",
  CONFIG_ORIGIN_BROKER_DYNAMIC: "Broker",
  CONFIG_ORIGIN_BROKER_FILE: "File",
};
const SECTIONS: [string, (setting: ClusterSetting) => boolean][] = [
  ["Defaults for topics", isForTopics],
  ["Brokers and controllers", (setting) => !isForTopics(setting) && !setting.needsRestart],
  ["Files of the brokers", (setting) => setting.scope === "SETTING_SCOPE_BROKER_FILE"],
  ["Files of the controllers", (setting) => setting.scope === "SETTING_SCOPE_CONTROLLER_FILE"],
];

function Values({ setting }: { setting: ClusterSetting }) {
  return (
    <>
      {setting.values.map((each) => (
        <div key={`${each.origin} ${each.value}`}>
          <span className="setting-value" title={each.value}>
            {visible(valueText(setting, each.value))}
          </span>{" "}
          {ORIGINS[each.origin] ? (
            <Badge tone={each.origin === "CONFIG_ORIGIN_BROKER_FILE" ? "neutral" : "accent"}>
              {ORIGINS[each.origin]}
            </Badge>
          ) : (
            <small className="muted">default</small>
          )}
          {setting.values.length > 1 && <small className="muted"> on {nodesText(each)}</small>}
        </div>
      ))}
    </>
  );
}

function columnsFor(broker?: number): Column<ClusterSetting>[] {
  const isForBroker = ({ scope }: ClusterSetting) => !/_(TOPICS|CONTROLLERS)$/.test(scope);
  return [
    {
      title: "Setting",
      cell: (setting) => (
        <div className="setting">
          <code>{setting.key}</code>
          <small>{setting.documentation}</small>
        </div>
      ),
    },
    { title: "Value and origin", cell: (setting) => <Values setting={setting} /> },
    {
      title: "",
      isNumber: true,
      cell: (setting) =>
        setting.needsRestart ? (
          <span className="muted">A change needs a restart</span>
        ) : (
          <ChangeButton
            look="btn-plain btn-sm"
            label={`Change ${setting.key}`}
            dialog={(close) => (
              <ClusterSettingDialog setting={setting} broker={isForBroker(setting) ? broker : undefined} close={close} />
            )}
          >
            Change
          </ChangeButton>
        ),
    },
  ];
}

type SectionsProps = { data: Described; isShown: (setting: ClusterSetting) => boolean; broker?: number };

function Sections({ data, isShown, broker }: SectionsProps) {
  const shown = settingsOfBroker(data.settings, broker)
    .filter(isShown)
    .sort((a, b) => Number(isChanged(b)) - Number(isChanged(a)));
  return (
    <>
      {data.silentNodes.length > 0 && (
        <Notice tone="warning" title="Some nodes have not answered.">
          The settings in the files of {data.silentNodes.join(", ")} are missing.
        </Notice>
      )}
      {shown.length === 0 && <Empty icon="search" title="No setting matches the filter" />}
      {SECTIONS.map(
        ([title, belongs]) =>
          shown.some(belongs) && (
            <Card key={title} title={title}>
              <Table isStacked rows={shown.filter(belongs)} columns={columnsFor(broker)} keyOf={(row) => row.key} />
            </Card>
          ),
      )}
    </>
  );
}

export function SettingsView() {
  const [filter, matches] = useFilter("Filter settings");
  const [changed, setChanged] = useParameter("changed");
  const isShown = (setting: ClusterSetting) => matches(setting.key) && (!changed || isChanged(setting));
  const [id] = useParameter("broker");
  const broker = /^\d+$/.test(id) ? Number(id) : undefined;
  return (
    <View
      title={broker === undefined ? "Settings" : `Settings of broker ${broker}`}
      badge={broker !== undefined && <Link href="/settings">Show all nodes</Link>}
      command={command("config list", [], { broker, all: !changed })}
    >
      <div className="actions">
        {filter}
        <Check checked={!!changed} set={(checked) => setChanged(checked ? "1" : "")}>
          Only changed settings
        </Check>
      </div>
      <Loaded reading={useSource(described)}>
        {(data) => <Sections data={data} isShown={isShown} broker={broker} />}
      </Loaded>
    </View>
  );
}
