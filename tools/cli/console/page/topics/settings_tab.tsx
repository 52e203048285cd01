import { ApiError, hasFailed } from "../data/api";
import type { Setting, TopicSettings } from "../data/messages";
import { ownSettings } from "../data/topics";
import { Card, ChangeButton, Empty, ErrorNotice } from "../parts/basics";
import { Column, Table } from "../parts/table";
import { settingText } from "./setting_text";
import { SettingDialog } from "./topic_dialogs";

export function SettingsTab({ topic }: { topic: TopicSettings }) {
  const error = [topic.configsError, topic.error].find(hasFailed);
  if (error && topic.configs.length === 0) return <ErrorNotice error={new ApiError(error.code, error.message)} />;
  const own = ownSettings(topic);
  const valueColumn = (title: string, value: (setting: Setting) => string): Column<Setting> => ({
    title,
    cell: (setting) => <span className="setting-value" title={value(setting)}>{settingText(setting.key, value(setting))}</span>,
  });
  const columns = (...values: Column<Setting>[]): Column<Setting>[] => [
    { title: "Setting", cell: (setting) => <div className="setting"><code>{setting.key}</code><small className="minor">{setting.documentation}</small></div> },
    ...values,
    {
      title: "",
      isNumber: true,
      cell: (setting) => (
        <ChangeButton look="btn-plain btn-sm" label={`Change ${setting.key}`} dialog={(close) => <SettingDialog topic={topic.name} setting={setting} close={close} />}>Change</ChangeButton>
      ),
    },
  ];
  const value = valueColumn("Value", (setting) => setting.value);
  return (
    <>
      <Card title="Different from the defaults">
        {own.length === 0
          ? <Empty icon="settings" title="The topic uses only defaults" />
          : <Table rows={own} columns={columns(value, { ...valueColumn("Default", (setting) => setting.defaultValue), isMinor: true })} keyOf={(setting) => setting.key} />}
      </Card>
      <Card title="Defaults">
        <Table rows={topic.configs.filter((setting) => !own.includes(setting))} columns={columns(value)} keyOf={(setting) => setting.key} />
      </Card>
    </>
  );
}
