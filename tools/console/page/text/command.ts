// Writes the `conclave` command that does the same as a view or an action.

/** Quotes a word for bash and zsh. Names and keys are untrusted, and users paste the command into a shell. */
export function quote(word: string) {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word;
  if (!/[\u0000-\u001f\u007f-\u009f\u061c\u200b-\u200f\u2028-\u202e\u2066-\u2069]/.test(word))
    return `'${word.replace(/'/g, `'\\''`)}'`;
  // A terminal would act on control characters even inside quotes.
  const escape = (byte: number) =>
    /[\w ./-]/.test(String.fromCharCode(byte)) ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, "0")}`;
  return `$'${Array.from(new TextEncoder().encode(word), escape).join("")}'`;
}

type OptionValue = string | number | boolean | undefined | string[];

/** An option is left out if its value is false, undefined or empty. A list repeats the option. */
export function command(verb: string, names: (string | number)[] = [], options: Record<string, OptionValue> = {}) {
  const optionWords = Object.entries(options).flatMap(([option, values]) =>
    [values].flat().flatMap((value) => {
      if (value === undefined || value === false || value === "") return [];
      return value === true
        ? `--${option}`
        : `--${option}${String(value).startsWith("-") ? "=" : " "}${quote(String(value))}`;
    }),
  );
  // A shell would cut the word at this byte, and the command would then name another thing.
  if ([...names, ...Object.values(options).flat()].some((word) => String(word).includes("\0")))
    return "# No command can do this, because a name contains a zero byte.";
  const nameWords = names.map((name) => quote(String(name)));
  // Without "--", the command would take such a name for an option.
  const hasHyphen = names.some((name) => String(name).startsWith("-"));
  return [
    "conclave",
    verb,
    ...(hasHyphen ? [...optionWords, "--", ...nameWords] : [...nameWords, ...optionWords]),
  ].join(" ");
}
