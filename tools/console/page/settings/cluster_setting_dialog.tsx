import { useState } from "react";
import { call } from "../data/api";
import { bind, Check, Field, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { command } from "../text/command";
import { counted, sentence } from "../text/format";
import { fromSettingInput, toSettingInput } from "../topics/setting_text";
import { choicesOf, ClusterSetting, isForTopics, valueText } from "./setting_rows";

type Deletions = { deletions: { topic: string; effect: string }[]; unlistedDeletions: number };

function DeletionList({ deletions, unlistedDeletions }: Deletions) {
  const topicsWith = (effect: string) => deletions.filter((each) => each.effect === effect).map(({ topic }) => topic);
  return (
    <>
      {[...new Set(deletions.map(({ effect }) => effect))].map((effect) => (
        <p key={effect} className="mb-2">
          {sentence(effect)} This affects {topicsWith(effect).join(", ")}.
        </p>
      ))}
      {unlistedDeletions > 0 && <p className="mb-2">It also affects {counted(unlistedDeletions, "other topic")}.</p>}
    </>
  );
}

/** Changes a setting for the cluster, or for `broker`. */
export function ClusterSettingDialog(props: { setting: ClusterSetting; broker?: number; close: () => void }) {
  const { setting, broker } = props;
  const { key, unit } = setting;
  // The functions for topic settings take the unit from the end of the key.
  const unitKey = `.${unit}`;
  const present = broker === undefined ? (setting.clusterValue ?? setting.defaultValue) : setting.values[0].value;
  const [input, setInput] = useState(toSettingInput(unitKey, present ?? ""));
  const [unsets, setUnsets] = useState(false);
  const value = fromSettingInput(unitKey, input);
  const choices = choicesOf(setting);
  // A consent counts only for the change whose topics the user has seen.
  const words = unsets ? key : `${key}=${value}`;
  const [warning, setWarning] = useState<Deletions & { words: string }>();
  const [acceptedWords, setAcceptedWords] = useState<string>();
  const needsConsent = warning?.words === words;
  const allowDeletion = acceptedWords === words;
  const target = broker === undefined ? "the cluster" : `broker ${broker}`;

  async function submit() {
    const request = { name: String(broker ?? ""), ...(unsets ? { unset: [key] } : { set: { [key]: value } }) };
    if (!allowDeletion) {
      const found = await call<Deletions>("AlterBrokerConfigs", { ...request, validateOnly: true, allowDeletion: true });
      if (found.deletions.length + found.unlistedDeletions > 0) return void setWarning({ ...found, words });
    }
    await call("AlterBrokerConfigs", { ...request, allowDeletion });
    return `The setting ${key} of ${target} was changed.`;
  }
  return (
    <Dialog
      title={`Change ${key} for ${target}`}
      action="Save"
      isDangerous={needsConsent}
      isDisabled={needsConsent && !allowDeletion}
      close={props.close}
      submit={submit}
      command={command(unsets ? "config unset" : "config set", [words], { broker, "allow-deletion": allowDeletion })}
    >
      <p className="muted">{setting.documentation}</p>
      <Field label="Value" hint={unit ? "A number with a unit, such as 3d or 512MiB." : sentence(setting.allowedValues)}>
        {choices.length > 0 ? (
          <select className="form-select" disabled={unsets} {...bind(input, setInput)}>
            {[...new Set([...choices, input])].map((choice) => (
              <option key={choice}>{choice}</option>
            ))}
          </select>
        ) : (
          <input className="form-control mono" disabled={unsets} {...bind(input, setInput)} />
        )}
      </Field>
      <Check checked={unsets} set={setUnsets}>
        {isForTopics(setting)
          ? `Use the default: ${valueText(setting, setting.defaultValue)}`
          : `Remove the value of ${target}`}
      </Check>
      {needsConsent && (
        <Notice tone="warning" title="Please confirm this change.">
          <DeletionList {...warning} />
          <Check checked={allowDeletion} set={(checked) => setAcceptedWords(checked ? words : undefined)}>
            Allow this change to delete records
          </Check>
        </Notice>
      )}
    </Dialog>
  );
}
