// What the page has to know of a statement's text. The server alone decides whether it is right.

interface Word {
  /** In lower case, and a name without its quotes. */
  text: string;
  from: number;
  to: number;
}

const Token = /--.*|\/\*[^]*?(?:\*\/|$)|'[^']*'?|"[^"]*"?|=>|[\p{L}\d_]+|\S/gu;
const AfterTable = new Set(
  (
    'anti asof at cross except fetch full group having inner intersect join left limit natural offset on order pivot positional ' +
    'qualify right select semi set tablesample union unpivot using where window'
  ).split(' '),
);

function wordsOf(sql: string): Word[] {
  return [...sql.matchAll(Token)]
    .filter(([text]) => !/^(--|\/\*)/.test(text))
    .map(({ 0: text, index }) => ({ text: text.replace(/^"|"$/g, '').toLowerCase(), from: index, to: index + text.length }));
}

export const isEmpty = (sql: string) => wordsOf(sql).length === 0;
export const verbOf = (sql: string) => wordsOf(sql)[0]?.text ?? '';
export const isChange = (sql: string) => /^(insert|update|delete|merge|truncate|create|alter|drop)$/.test(verbOf(sql));

export interface Mention {
  table: string;
  /** A snapshot's id, "other" for any other AT clause, and empty without one. */
  moment: string;
  /** The place of the AT clause, with the space before it. */
  from: number;
  to: number;
}

/** The known tables behind FROM and JOIN. */
export function mentionsOf(sql: string, known: string[]): Mention[] {
  const words = wordsOf(sql);
  const text = (i: number) => words[i]?.text ?? '';
  return words.flatMap((word, i) => {
    if (word.text !== 'from' && word.text !== 'join') return [];
    let last = text(i + 2) === '.' ? i + 3 : i + 1;
    const table = (last === i + 1 ? text(last) : `${text(i + 1)}.${text(last)}`).replace(/^default\./, '');
    if (!known.includes(table)) return [];
    if (text(last + 1) === 'as' && words[last + 2]) last += 2;
    else if (/^[\p{L}_]/u.test(text(last + 1)) && !AfterTable.has(text(last + 1))) last++;
    const from = words[last]!.to;
    if (text(last + 1) !== 'at' || text(last + 2) !== '(') return [{ table, moment: '', from, to: from }];

    let depth = 0;
    const end = words.slice(last + 2).find(w => (depth += w.text === '(' ? 1 : w.text === ')' ? -1 : 0) === 0);
    return [{ table, moment: text(last + 3) === 'version' ? text(last + 5) : 'other', from, to: end?.to ?? from }];
  });
}

/** The statement with a table as of a snapshot; empty: as it is now. */
export function withMoment(sql: string, table: string, snapshot: string): string {
  const clause = snapshot === '' ? '' : ` AT (VERSION => ${snapshot})`;
  return mentionsOf(sql, [table]).reduceRight((text, { from, to }) => text.slice(0, from) + clause + text.slice(to), sql);
}

/** The word at which an error is, if that can be known. */
export function placeOf(sql: string, message: string, position: number | undefined): { from: number; to: number } | null {
  const words = wordsOf(sql);
  if (position === undefined && !isChange(sql)) return null;

  // The position is in another text where the server had to rewrite the statement.
  const isParsed = !message.startsWith('Parser');
  if (isChange(sql) || (isParsed && words.some((w, i) => w.text === 'at' && words[i + 1]?.text === '('))) {
    const named = /"([^"]+)"/.exec(message)?.[1]?.toLowerCase();
    return words.find(w => w.text === named) ?? null;
  }

  const before = [...sql].slice(0, position).join('');
  return words.find(w => w.to > before.length) ?? words.at(-1) ?? null;
}

/** Words that DuckDB takes for no name. */
const Reserved = new Set([
  ...AfterTable,
  ...(
    'all analyse analyze and any array as asc asymmetric authorization between binary both by case cast check collate collation column ' +
    'concurrently constraint create default deferrable desc describe distinct do else end false for foreign freeze from glob ilike in ' +
    'initially into is isnull lambda lateral leading like not notnull null only or outer overlaps placing primary references ' +
    'returning show similar some summarize symmetric table then to trailing true unique unpack variadic verbose when with'
  ).split(' '),
]);

/** A name as it has to stand in a statement. */
export const quoted = (name: string) =>
  /^[a-z_]\w*$/i.test(name) && !Reserved.has(name.toLowerCase()) ? name : `"${name.replaceAll('"', '""')}"`;

/** Splits a name into its namespace, if any, and its table. A nested namespace contains periods itself. */
export const partsOf = (table: string) => table.split(/\.(?=[^.]*$)/);

export const firstRowsOf = (table: string) => `SELECT *\nFROM ${partsOf(table).map(quoted).join('.')}\nLIMIT 100`;
