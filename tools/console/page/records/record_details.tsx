import { useContext, useEffect, useMemo, useState } from "react";
import { ApiError, toApiError } from "../data/api";
import type { DecodedPart } from "../data/messages";
import { Badge, CopyButton, ErrorNotice, Loading, Notice, SessionContext } from "../parts/basics";
import { Link, topicUrl } from "../parts/router";
import {
  asInteger,
  asText,
  fromBase64,
  hex,
  hexDump,
  layOutJson,
  schemaIdOf,
  visible,
  visibleText,
} from "../text/bytes";
import { dateTime, sentence, size } from "../text/format";
import { readWholeRecord } from "./reading";
import type { Row } from "./record_search";

// A browser needs many seconds to lay out more than this.
const MAX_DUMP_BYTES = 64 << 10;
const MAX_JSON_PIECES = 20_000;
const MAX_LINES = 5000;
const MAX_LETTERS = 1 << 20;
const MAX_HEADERS = 200;

/** Shows a text from shortly before its first match, and marks the match. */
function Excerpt({ text, sought, limit }: { text: string; sought: string; limit: number }) {
  const lowerCase = (letters: string) => letters.replace(/[A-Z]+/g, (upper) => upper.toLowerCase());
  const at = sought ? lowerCase(text).indexOf(lowerCase(sought)) : -1;
  if (at < 0)
    return (
      <>
        {visibleText(text.slice(0, limit))}
        {text.length > limit && "…"}
      </>
    );
  const [begin, end] = [at > 40 ? at - 30 : 0, at + sought.length];
  return (
    <>
      {begin > 0 && "…"}
      {visibleText(text.slice(begin, at))}
      <mark>{visibleText(text.slice(at, end))}</mark>
      {visibleText(text.slice(end, end + limit))}
    </>
  );
}

type BytesProps = { base64?: string; isShortened: boolean; limit?: number; sought?: string };

/** Shows a key, a header or a part of a value in one line. */
function BytesText({ base64, isShortened, limit = 300, sought = "" }: BytesProps) {
  if (base64 === undefined || base64 === "")
    return <span className="absent">{base64 === undefined ? "null" : "empty"}</span>;
  const bytes = fromBase64(base64);
  const text = asText(bytes, isShortened);
  if (text !== undefined) return <Excerpt text={text} sought={sought} limit={limit} />;
  return (
    <>
      <Badge tone="neutral">binary</Badge>{" "}
      <span className="muted">
        {hex(bytes.subarray(0, limit / 4))}
        {bytes.length > limit / 4 && " …"}
      </span>
    </>
  );
}

const FORMAT_NAMES: Record<string, string> = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };

/** Returns the JSON of a part in Base64, or undefined if the part was not decoded. */
const jsonOf = (part?: DecodedPart) => (part && !part.problem ? part.json : undefined);

type PartProps = { row: Row; limit?: number; sought?: string };

export function KeyText({ row, ...options }: PartProps) {
  const base64 = jsonOf(row.decodedKey) ?? row.record.key;
  // In hexadecimal, all small numbers would begin with the same zeros.
  const integer = asInteger(fromBase64(base64 ?? ""));
  if (integer)
    return (
      <>
        {integer.digits} <Badge tone="neutral">{integer.type}</Badge>
      </>
    );
  return <BytesText base64={base64} isShortened={row.isShortened} {...options} />;
}

export const ValueText = ({ row, ...options }: PartProps) => (
  <>
    {row.decodedValue?.problem && (
      <>
        <Badge tone="warning">not decoded</Badge>{" "}
      </>
    )}
    <BytesText base64={jsonOf(row.decodedValue) ?? row.record.value} isShortened={row.isShortened} {...options} />
  </>
);

function SchemaTerm({ title, part }: { title: string; part?: DecodedPart }) {
  if (!part) return null;
  return (
    <>
      <dt>{title}</dt>
      <dd>
        {part.problem
          ? `Not decoded. ${visible(sentence(part.problem))}`
          : `${FORMAT_NAMES[part.format]}, id ${part.schemaId}`}
      </dd>
    </>
  );
}

function RegistryHint({ row }: { row: Row }) {
  const id = schemaIdOf(fromBase64(row.record.value?.slice(0, 8) ?? ""));
  if (useContext(SessionContext).schemaRegistry || id === undefined) return null;
  return (
    <>
      <dt>Schema</dt>
      <dd>The value may have the schema {id}. To decode it, start the console with --schema-registry.</dd>
    </>
  );
}

function Value({ row }: { row: Row }) {
  const { value } = row.record;
  const decoded = jsonOf(row.decodedValue);
  const { bytes, text, json } = useMemo(() => {
    const bytes = fromBase64(value ?? "");
    const text = decoded
      ? asText(fromBase64(decoded), row.isShortened)
      : asText(bytes, bytes.length < Number(row.valueBytes));
    return { bytes, text, json: text === undefined ? undefined : layOutJson(text, MAX_JSON_PIECES) };
  }, [value, decoded]);
  const forms = [...(json ? ["JSON"] : []), ...(text === undefined ? [] : ["Text"]), "Hex"];
  const [chosen, choose] = useState("");
  const form = forms.includes(chosen) ? chosen : forms[0];
  const wholeText = form === "Text" ? visibleText(text!) : "";
  const shownText = wholeText.slice(0, MAX_LETTERS).split("\n", MAX_LINES).join("\n");
  const isCut =
    form === "Hex"
      ? bytes.length > MAX_DUMP_BYTES
      : form === "JSON"
        ? json!.length === MAX_JSON_PIECES
        : shownText.length < wholeText.length;
  if (!value && !decoded)
    return (
      <p className="muted">
        {value === undefined ? "The value is null. In a compacted topic, this deletes the key." : "The value is empty."}
      </p>
    );
  return (
    <div className="value">
      <div className="value-bar">
        <div className="segments" role="group" aria-label="Form of the value">
          {forms.map((each) => (
            <button key={each} type="button" aria-pressed={each === form} onClick={() => choose(each)}>
              {each}
            </button>
          ))}
        </div>
        <span className="muted">
          {isCut && "Only the beginning of "}
          {size(row.valueBytes)}
        </span>
        <CopyButton text={text ?? value!} label={text === undefined ? "Copy the value in Base64" : "Copy the value"} />
      </div>
      <pre tabIndex={0} className={form === "Hex" ? "dump" : ""}>
        {form === "Hex" && hexDump(bytes.subarray(0, MAX_DUMP_BYTES))}
        {form === "Text" && shownText}
        {form === "JSON" &&
          json!.map((piece, index) => (
            <span key={index} className={`json-${piece.kind}`}>
              {piece.text}
            </span>
          ))}
      </pre>
    </div>
  );
}

export function RecordDetails({ topic, preview }: { topic: string; preview: Row }) {
  const [whole, setWhole] = useState(preview.isShortened ? undefined : preview);
  const [error, setError] = useState<ApiError>();
  useEffect(() => {
    const controller = new AbortController();
    if (!whole)
      readWholeRecord(topic, preview, controller.signal).then(setWhole, (thrown) => setError(toApiError(thrown)));
    return () => controller.abort();
  }, []);
  if (!whole && !error) return <Loading />;
  const row = whole ?? preview;
  const { headers, offset, timestampMs } = row.record;
  return (
    <div className="record-details">
      {error && <ErrorNotice error={error} />}
      {((whole && row.isShortened) || headers.length > MAX_HEADERS) && (
        <Notice tone="warning">
          The record is too large to show completely. Use conclave consume to get all of it.
        </Notice>
      )}
      <Value row={row} />
      <dl>
        <dt>Key</dt>
        <dd className="mono">
          <KeyText row={row} limit={4096} />
        </dd>
        <SchemaTerm title="Key schema" part={row.decodedKey} />
        <SchemaTerm title="Schema" part={row.decodedValue} />
        <RegistryHint row={row} />
        <dt>Headers</dt>
        <dd className="mono">
          {headers.length === 0 && <span className="absent">none</span>}
          {headers.slice(0, MAX_HEADERS).map((header, index) => (
            <div key={index}>
              <span className="json-name">{visible(header.key.slice(0, 1024))}</span>:{" "}
              <BytesText base64={header.value} isShortened={row.isShortened} limit={4096} />
            </div>
          ))}
        </dd>
        <dt>Timestamp</dt>
        <dd>
          {dateTime(timestampMs)} <span className="muted">({timestampMs})</span>
        </dd>
        <dt>Position</dt>
        <dd>
          <Link href={`${topicUrl(topic)}?start=offset&at=${offset}&partition=${row.partition}`}>
            Partition {row.partition}, offset {offset}
          </Link>
        </dd>
      </dl>
    </div>
  );
}
