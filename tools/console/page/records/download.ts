// Writes records in the format of `conclave consume --format json`, one on each line.
import type { Base64, DecodedPart } from "../data/messages";
import { fromBase64 } from "../text/bytes";
import type { Row } from "./record_search";

const MAX_DOWNLOAD_LETTERS = 64 << 20;

const utf8 = (base64: Base64) => new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(fromBase64(base64));

function bytesJson(base64?: Base64) {
  if (base64 === undefined) return "null";
  try {
    return JSON.stringify(utf8(base64));
  } catch {
    return JSON.stringify({ base64 });
  }
}

function partJson(name: string, base64?: Base64, decoded?: DecodedPart) {
  if (decoded && !decoded.problem) return `"${name}":${utf8(decoded.json)},"${name}_schema_id":"${decoded.schemaId}"`;
  return `"${name}":${bytesJson(base64)}` + (decoded ? `,"${name}_error":${JSON.stringify(decoded.problem)}` : "");
}

/** It joins texts, because JSON.stringify() would round large numbers. */
function recordLine(topic: string, { partition, record, decodedKey, decodedValue }: Row) {
  const headers = record.headers.map(({ key, value }) => `{"key":${JSON.stringify(key)},"value":${bytesJson(value)}}`);
  const members = [
    `"topic":${JSON.stringify(topic)},"partition":${partition}`,
    `"offset":${record.offset},"timestamp":${record.timestampMs}`,
    partJson("key", record.key, decodedKey),
    partJson("value", record.value, decodedValue),
    `"headers":[${headers.join(",")}]`,
  ];
  return `{${members.join(",")}}\n`;
}

/** Returns the lines of the file. It throws an error instead of returning an incomplete record. */
export async function downloadLines(topic: string, rows: Row[], readWhole: (row: Row) => Promise<Row>) {
  const advice = "use the command above with --format json";
  const lines: string[] = [];
  let letters = 0;
  for (const preview of rows) {
    const row = preview.isShortened ? await readWhole(preview) : preview;
    if (row.isShortened)
      throw new Error(`offset ${row.record.offset} of partition ${row.partition} is too large to download; ${advice}`);
    lines.push(recordLine(topic, row));
    letters += lines[lines.length - 1].length;
    if (letters > MAX_DOWNLOAD_LETTERS) throw new Error(`the records are too large to download; ${advice}`);
  }
  return lines;
}
