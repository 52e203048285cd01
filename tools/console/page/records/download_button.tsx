import { useEffect, useState } from "react";
import { toApiError } from "../data/api";
import { Icon } from "../parts/basics";
import { counted, sentence } from "../text/format";
import { downloadLines } from "./download";
import { readWholeRecord } from "./reading";
import type { Row } from "./record_search";

function saveFile(name: string, lines: string[]) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(lines, { type: "application/x-ndjson" }));
  link.download = name;
  link.click();
  // The browser reads the data after the click has returned.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** Saves the records of the list in a file. */
export function DownloadButton({ topic, rows }: { topic: string; rows: Row[] }) {
  const [running, setRunning] = useState<AbortController>();
  const [problem, setProblem] = useState("");
  useEffect(() => () => running?.abort(), [running]);
  async function download() {
    const controller = new AbortController();
    setRunning(controller);
    setProblem("");
    try {
      const lines = await downloadLines(topic, rows, (row) => readWholeRecord(topic, row, controller.signal));
      saveFile(`${topic}.jsonl`, lines);
    } catch (error) {
      setProblem(
        `Nothing was downloaded. ${sentence(error instanceof Error ? error.message : toApiError(error).message)}`,
      );
    }
    setRunning(undefined);
  }
  if (rows.length === 0) return null;
  return (
    <>
      <button type="button" className="btn btn-plain btn-sm download" disabled={!!running} onClick={download}>
        <Icon name="download" />
        {running ? "Downloading…" : `Download ${counted(rows.length, "record")}`}
      </button>
      {problem && (
        <span className="download-problem" role="alert">
          {problem}
        </span>
      )}
    </>
  );
}
