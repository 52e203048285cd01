import { ApiError, hasFailed } from "../data/api";
import type { Setting, TopicSettings } from "../data/messages";
import { ownSettings } from "../data/topics";
import { Badge, Card, ChangeButton, Check, ErrorNotice } from "../parts/basics";
import { useParameter } from "../parts/router";
import { Column, Table } from "../parts/table";
import { compareNames, counted } from "../text/format";
import { settingText } from "./setting_text";
import { SettingDialog } from "./topic_dialogs";

/** Users change these most often. */
const isCommon = (setting: Setting) => /^(retention|cleanup)\./.test(setting.key);

export function SettingsTab({ topic }: { topic: TopicSettings }) {
  const [changed, setChanged] = useParameter("changed");
  const error = [topic.configsError, topic.error].find(hasFailed);
  if (error && topic.configs.length === 0) return <ErrorNotice error={new ApiError(error.code, error.message)} />;
  const own = ownSettings(topic);
  const rank = (setting: Setting) => (own.includes(setting) ? 0 : isCommon(setting) ? 1 : 2);
  const columns: Column<Setting>[] = [
    {
      title: "Setting",
      cell: (setting) => (
        <div className="setting">
          <code>{setting.key}</code>
          <small>{setting.documentation}</small>
        </div>
      ),
    },
    {
      title: "Value",
      cell: (setting) => (
        <span className="setting-value" title={setting.value}>
          {settingText(setting.key, setting.value)}
        </span>
      ),
    },
    {
      title: "Origin",
      cell: (setting) =>
        own.includes(setting) ? (
          <Badge tone="accent">Changed from {settingText(setting.key, setting.defaultValue)}</Badge>
        ) : (
          <span className="muted">{setting.origin === "CONFIG_ORIGIN_CLUSTER" ? "Default of the cluster" : "Default"}</span>
        ),
    },
    {
      title: "",
      isNumber: true,
      cell: (setting) => (
        <ChangeButton
          look="btn-plain btn-sm"
          label={`Change ${setting.key}`}
          dialog={(close) => <SettingDialog topic={topic.name} setting={setting} close={close} />}
        >
          Change
        </ChangeButton>
      ),
    },
  ];
  const summary = own.length === 0 ? "The topic uses only defaults." : `${counted(own.length, "setting")} changed`;
  const actions = (
    <span className="actions">
      <span className="muted">{summary}</span>
      <Check checked={!!changed} set={(checked) => setChanged(checked ? "1" : "")}>
        Only changed settings
      </Check>
    </span>
  );
  return (
    <Card title="Settings" actions={actions}>
      <Table
        isStacked
        rows={[...(changed ? own : topic.configs)].sort((a, b) => rank(a) - rank(b) || compareNames(a.key, b.key))}
        columns={columns}
        keyOf={(setting) => setting.key}
      />
    </Card>
  );
}
