import assert from "assert";
import test from "node:test";
import { choicesOf, ClusterSetting, nodesText, settingsOfBroker, valueText } from "./setting_rows";

const on = (brokerIds: number[], controllerIds: number[] = []) => ({ origin: "", brokerIds, controllerIds });
const setting = (fields: Partial<ClusterSetting>) => ({ unit: "", defaultRule: "", ...fields }) as ClusterSetting;

test("only a list of words has choices", () => {
  assert.deepEqual(choicesOf({ allowedValues: "delete or compact,delete" }), ["delete", "compact,delete"]);
  assert.deepEqual(choicesOf({ allowedValues: "a path, or several separated by commas" }), []);
});

test("a broker has its own values and the defaults for topics", () => {
  const settings = [
    setting({ key: "topics", scope: "SETTING_SCOPE_TOPICS", values: [on([])] }),
    setting({ key: "brokers", values: [on([1]), on([2, 3])] }),
    setting({ key: "controllers", values: [on([], [2])] }),
  ];
  const shown = settingsOfBroker(settings, 2).map(({ key, values }) => [key, values.map(nodesText)]);
  assert.deepEqual(shown, [
    ["topics", [""]],
    ["brokers", ["brokers 2, 3"]],
  ]);
});

test("a value has the unit of its setting", () => {
  assert.equal(valueText(setting({ unit: "minutes" }), "10080"), "7 d");
  assert.equal(valueText(setting({}), "-1"), "-1");
  assert.equal(valueText(setting({ defaultRule: "2 or 1" })), "2 or 1");
});
