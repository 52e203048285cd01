import assert from "assert";
import test from "node:test";
import { execFileSync } from "child_process";
import { command, quote } from "./command";

test("a shell reads a quoted word unchanged", () => {
  for (const word of [
    "plain",
    "",
    "a b",
    "it's",
    "$(touch x)`id`",
    "a\nb\u001b'\\",
    "=ls",
    "~",
    "*",
    "größe\u202e",
    "!!",
  ]) {
    assert.equal(execFileSync("bash", ["--norc", "-c", `printf %s ${quote(word)}`]).toString(), word);
    assert.doesNotMatch(quote(word), /[\n\u001b\u202e]/);
  }
});

test("a name or a value never becomes an option", () => {
  assert.equal(
    command("consume", ["t"], { key: "--group", header: ["a", "b=1"], tail: 0, follow: false, contains: "" }),
    "conclave consume t --key=--group --header a --header b=1 --tail 0",
  );
  assert.match(command("group delete", ["prod\0x"]), /^# No command/);
  assert.equal(command("offsets set", ["-g", "t"], { to: "latest" }), "conclave offsets set --to latest -- -g t");
});
