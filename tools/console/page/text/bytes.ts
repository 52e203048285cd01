// Shows the bytes of records. They are untrusted: they must never become markup, hide other text, or
// make the page hang.

const INVISIBLE = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200b\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

export const fromBase64 = (text: string) => Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0));

/** Returns the UTF-8 bytes of a text in Base64. */
export const toBase64 = (text: string) =>
  btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));

/** Returns the text, or undefined for binary data. The bytes of a shortened value may end inside a character. */
export function asText(bytes: Uint8Array, isShortened = false) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: isShortened });
    // Log lines may have carriage returns, and escape sequences for colours.
    return /[\u0000-\u0008\u000e-\u001a\u001c-\u001f]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Reads binary data of 4 or 8 bytes as Kafka's IntegerSerializer and LongSerializer write it. */
export function asInteger(bytes: Uint8Array) {
  if ((bytes.length !== 4 && bytes.length !== 8) || asText(bytes) !== undefined) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  return bytes.length === 4
    ? { type: "int32", digits: String(view.getInt32(0)) }
    : { type: "int64", digits: String(view.getBigInt64(0)) };
}

/** Returns the schema id with which the bytes seem to begin, or undefined. */
export function schemaIdOf(bytes: Uint8Array) {
  const id = bytes.length >= 5 && bytes[0] === 0 ? new DataView(bytes.buffer, bytes.byteOffset).getInt32(1) : 0;
  return id > 0 ? id : undefined;
}

const escaped = (letter: string) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** Writes control characters, and characters that reverse the direction of text, as escape sequences. Lines stay lines. */
export const visibleText = (text: string) => text.replace(/\r(?=\n|$)/g, "").replace(INVISIBLE, escaped);

/** The same for a name. It also escapes spaces that a browser would hide, so that two names do not look equal. */
export const visible = (name: string) => name.replace(INVISIBLE, escaped).replace(/[^\S ]|^ | $| (?= )/g, escaped);

export const hex = (bytes: Uint8Array) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");

/** Returns lines with a position, 16 bytes, and their ASCII characters. */
export function hexDump(bytes: Uint8Array) {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const part = bytes.subarray(at, at + 16);
    const letters = Array.from(part, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : ".")).join("");
    lines.push(`${at.toString(16).padStart(6, "0")}  ${hex(part).padEnd(47)}  ${letters}`);
  }
  return lines.join("\n");
}

export type JsonPiece = { kind: "name" | "string" | "literal" | "layout"; text: string };

/**
 * Lays out a JSON object or array; returns undefined for any other text. It copies the tokens, because
 * JSON.stringify() would round large numbers and drop repeated names.
 */
export function layOutJson(text: string, maxPieces = Infinity): JsonPiece[] | undefined {
  try {
    if (!/^\s*[[{]/.test(text) || !JSON.parse(text)) return undefined;
    const tokens = text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g)!;
    let depth = 0;
    const lineBreak = () => "\n" + "  ".repeat(Math.min(depth, 20));
    return tokens.slice(0, maxPieces).map((token, index): JsonPiece => {
      if (token === "{" || token === "[") return { kind: "layout", text: token + (depth++, lineBreak()) };
      if (token === "}" || token === "]") return { kind: "layout", text: (depth--, lineBreak()) + token };
      if (token === "," || token === ":") return { kind: "layout", text: token === "," ? "," + lineBreak() : ": " };
      if (token[0] !== '"') return { kind: "literal", text: token.replace(/\s/g, "") };
      // Many producers write all letters beyond ASCII as escape sequences.
      const letters = token.includes("\\u") ? JSON.stringify(JSON.parse(token)) : token;
      return { kind: tokens[index + 1] === ":" ? "name" : "string", text: visibleText(letters) };
    });
  } catch {
    return undefined;
  }
}
