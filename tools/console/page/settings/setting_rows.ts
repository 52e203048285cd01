// Turns the answer of DescribeSettings into the rows of the page.
import { duration, size } from "../text/format";

export type SettingValue = { value?: string; origin: string; brokerIds: number[]; controllerIds: number[] };
export interface ClusterSetting {
  key: string;
  scope: string;
  needsRestart: boolean;
  unit: string;
  allowedValues: string;
  defaultValue?: string;
  defaultRule: string;
  documentation: string;
  clusterValue?: string;
  values: SettingValue[];
}

export const isForTopics = (setting: ClusterSetting) => setting.scope === "SETTING_SCOPE_TOPICS";
export const isChanged = (setting: ClusterSetting) =>
  setting.values.some(({ origin }) => origin !== "CONFIG_ORIGIN_DEFAULT");

/** Returns the choices of a setting that allows only some words, or else an empty list. */
export const choicesOf = ({ allowedValues }: Pick<ClusterSetting, "allowedValues">) =>
  /^\S+( or \S+)+$/.test(allowedValues) ? allowedValues.split(" or ") : [];

/** Returns the values of one broker, and the defaults for topics. Without a broker, returns everything. */
export function settingsOfBroker(settings: ClusterSetting[], broker?: number) {
  return settings
    .map((setting) =>
      broker === undefined || isForTopics(setting)
        ? setting
        : { ...setting, values: setting.values.filter(({ brokerIds }) => brokerIds.includes(broker)) },
    )
    .filter((setting) => setting.values.length > 0);
}

export function valueText({ unit, defaultRule }: ClusterSetting, value?: string) {
  if (value === undefined) return defaultRule || "none";
  if (!unit || !/^-?\d+$/.test(value)) return value;
  if (value === "-1" || value.length > 16) return "unlimited";
  return unit === "bytes" ? size(value) : duration(Number(value) * (unit === "minutes" ? 60_000 : 1));
}

/** Returns a text such as "brokers 1, 2 and controller 3". */
export function nodesText({ brokerIds, controllerIds }: SettingValue) {
  const named = (role: string, ids: number[]) =>
    ids.length === 0 ? [] : [`${role}${ids.length > 1 ? "s" : ""} ${ids.join(", ")}`];
  return [...named("broker", brokerIds), ...named("controller", controllerIds)].join(" and ");
}
