import assert from "assert";
import test from "node:test";
import { fromSettingInput, toSettingInput, withCaseOfChoice } from "./setting_text";

test("an input field gets the exact value", () => {
  assert.deepEqual(
    ["604800000", "90000", "1001", "0", "-1", "9223372036854775807"].map((value) =>
      toSettingInput("retention.ms", value),
    ),
    ["7d", "90s", "1001", "0", "-1", "9223372036854775807"],
  );
  assert.equal(toSettingInput("min.insync.replicas", "1000"), "1000");
});

test("a choice may be typed in any case, and a quantity stays as it is", () => {
  assert.deepEqual(
    ["LZ4", "Compact,Delete", "TRUE", "logappendtime", "512MiB"].map(withCaseOfChoice),
    ["lz4", "compact,delete", "true", "LogAppendTime", "512MiB"],
  );
});

test("the forms of the page are accepted, but two numbers are not joined", () => {
  assert.deepEqual(
    ["3 d", " 5 min", "unlimited", "1 2"].map((input) => fromSettingInput("retention.ms", input)),
    ["3d", "5m", "-1", "1 2"],
  );
});
