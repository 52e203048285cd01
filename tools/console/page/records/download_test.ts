import assert from "assert";
import test from "node:test";
import { toBase64 } from "../text/bytes";
import { downloadLines } from "./download";
import type { Row } from "./record_search";

const row: Row = {
  partition: 1,
  rank: 0,
  valueBytes: "1",
  isShortened: false,
  record: { key: "/w==", value: "AA==", headers: [{ key: "h" }], offset: "9007199254740993", timestampMs: "5" },
  decodedValue: { schemaId: "7", problem: "", format: "AVRO", json: toBase64("[9007199254740993]") },
};
const preview = { ...row, decodedValue: undefined, isShortened: true };

test("a download has whole records with exact numbers", async () =>
  assert.deepEqual(await downloadLines("t", [preview], async () => row), [
    '{"topic":"t","partition":1,"offset":9007199254740993,"timestamp":5,"key":{"base64":"/w=="},' +
      '"value":[9007199254740993],"value_schema_id":"7","headers":[{"key":"h","value":null}]}\n',
  ]));

test("a download never has a shortened record", async () =>
  assert.equal(await downloadLines("t", [preview], async () => preview).catch(() => "refused"), "refused"));
