/** Derives a valid table name that is not taken from the name of a file. */
export function suggestName(fileName: string, taken: string[]): string {
  const plain = fileName.replace(/\.\w+$/, '').normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();
  const words: string[] = plain.match(/[a-z\d]+/g) ?? [];
  if (!/^[a-z]/.test(words[0] ?? '') || /^(duckdb|sqlite|pragma|pg)$/.test(words[0]!)) words.unshift('data');

  // A name has at most 64 characters, including the number.
  const stem = words.join('_').slice(0, 58);
  let name = stem;
  for (let number = 2; taken.includes(name); number++) name = `${stem}_${number}`;
  return name;
}

/** Returns a table name as the list of tables spells it. */
export const normalizeName = (name: string) => name.trim().toLowerCase().replace(/^default\.(?=[^.]*$)/, '');

/** Reads the option `types`, such as "zip:string;price:decimal(10,2)". */
export function readTypes(types: string): Map<string, string> {
  return new Map([...types.matchAll(/([^:;]+):([^;]+)/g)].map(([, column, type]) => [column!.trim(), type!.trim()]));
}

export function withType(types: string, column: string, type: string): string {
  return [...readTypes(types).set(column, type)].map(pair => pair.join(':')).join(';');
}
