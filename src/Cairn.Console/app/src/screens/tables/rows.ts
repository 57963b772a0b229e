import type { Column } from '../../api/tables';

/** The values in the order of the columns, each as the text that the server wrote. */
export type Row = (string | null)[];

const Token = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}:,]|[^\s"[\]{}:,]+/g;

/** Reads an array of objects. `JSON.parse` would round whole numbers beyond 2^53, and move columns whose names are numbers. */
export function readRows(json: string): Row[] {
  const rows: Row[] = [];
  let [depth, start] = [0, -1];
  for (const { 0: token, index } of json.matchAll(Token)) {
    if (depth === 2 && token === ':') start = index + 1;
    if (depth === 2 && (token === ',' || token === '}') && start >= 0) {
      const text = json.slice(start, index).trim();
      rows.at(-1)!.push(text === 'null' ? null : text.startsWith('"') ? (JSON.parse(text) as string) : text);
      start = -1;
    }

    if (token === '{' || token === '[') {
      if (++depth === 2) rows.push([]);
    } else if (token === '}' || token === ']') depth--;
  }

  return rows;
}

export const isNumber = ({ type }: Column) => /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\([\d, ]+\))$/.test(type);
export const isTime = ({ type }: Column) => /^(DATE|TIMESTAMP[\w ]*)$/.test(type);
export const isId = ({ name }: Column) => /(^|_)id$/i.test(name);

/** How the values of a column are shown. Thousands get commas where they are amounts, and not ids or years. */
export function writerOf(column: Column, values: (string | null)[]): (text: string) => string {
  if (isTime(column)) {
    const isDays = values.every(v => v === null || /T00:00:00Z?$/.test(v));
    return text => (isDays ? text.replace(/T00:00:00Z?$/, '') : text.replace(/(\d)T(\d)/, '$1 $2'));
  }

  const isAmount = isNumber(column) && !isId(column) && values.some(v => /^-?\d{5}/.test(v ?? ''));
  return isAmount ? text => text.replace(/^-?\d+/, whole => whole.replace(/\B(?=(\d{3})+$)/g, ',')) : text => text;
}
