import type { Row } from './listing';

/** S3 lists by name only, so any other order needs all rows in the browser. */
export const MostSorted = 10_000;

const Orders = ['size', '-size', 'changed', '-changed'] as const;

/** A column; with a minus the largest or newest comes first. */
export type Order = (typeof Orders)[number];

export const readOrder = (text: string | null): Order | undefined => Orders.find(o => o === text);

/** Folders stay in front, and equal objects stay in the order of their names. */
export function sorted(rows: Row[], order: Order): Row[] {
  const sign = order.startsWith('-') ? -1 : 1;
  const valueOf = order.endsWith('size') ? (r: Row) => r.size : (r: Row) => Date.parse(r.changed);
  const objects = rows.filter(r => !r.isFolder).map(row => ({ row, value: sign * valueOf(row) }));
  return [...rows.filter(r => r.isFolder), ...objects.sort((a, b) => a.value - b.value).map(o => o.row)];
}
