import assert from "assert";
import test from "node:test";
import { asInteger, asText, fromBase64, hexDump, layOutJson, toBase64, visible, visibleText } from "./bytes";

const laidOut = (text: string) =>
  layOutJson(text)
    ?.map((piece) => piece.text)
    .join("");

test("text survives Base64", () => assert.equal(asText(fromBase64(toBase64("größe 日本 🙂"))), "größe 日本 🙂"));

test("binary data is no text", () => {
  assert.equal(asText(Uint8Array.of(0x61, 0xff)), undefined);
  assert.equal(asText(Uint8Array.of(0, 0, 0, 7)), undefined);
  assert.equal(asText(Uint8Array.of(0x61, 0xc3)), undefined);
  assert.equal(asText(Uint8Array.of(0x61, 0xc3), true), "a");
  assert.equal(hexDump(Uint8Array.of(0x3c, 0)), "000000  3c 00" + " ".repeat(44) + "<.");
});

test("hidden characters become visible", () =>
  assert.equal(visibleText("a\u202eb\u001b[0m\rc\r\nd\r"), "a\\u202eb\\u001b[0m\\u000dc\nd"));

test("similar names look different", () =>
  assert.equal(
    new Set(
      ["a b", "a b\r", "a b ", "a  b", "a\nb", "a\u00a0b"].map((name) => visible(name).trim().replace(/\s+/g, " ")),
    ).size,
    6,
  ));

test("JSON keeps its numbers and repeated names", () => {
  assert.equal(
    laidOut('{"id":12345678901234567890,"id":[1.0,{ },"a\\",:"]}'),
    '{\n  "id": 12345678901234567890,\n  "id": [\n    1.0,\n    {},\n    "a\\",:"\n  ]\n}',
  );
  assert.equal(laidOut("{broken"), undefined);
  assert.equal(laidOut("17"), undefined);
});

test("JSON shows letters instead of their escape sequences, unless they are invisible", () =>
  assert.equal(laidOut('["Z\\u00fcrich\\u202e"]'), '[\n  "Zürich\\u202e"\n]'));

test("binary keys of 8 bytes are numbers", () => {
  assert.deepEqual(asInteger(Uint8Array.of(0, 32, 0, 0, 0, 0, 0, 1)), { type: "int64", digits: "9007199254740993" });
  assert.equal(asInteger(fromBase64(toBase64("order-17"))), undefined);
});

test("deep JSON does not grow with the square of its depth", () =>
  assert.ok(laidOut("[".repeat(2000) + "]".repeat(2000))!.length < 200_000));
