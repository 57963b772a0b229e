export const Day = 86_400;

/** Seconds since 1970, and used bytes. */
export type Point = [number, number];

/** Bytes a day, by least squares; null for less than a day of history, which says nothing about the next months. */
export function growthOf(points: Point[]): number | null {
  if (points.length < 2 || points.at(-1)![0] - points[0]![0] < Day) return null;
  const mean = (of: (point: Point) => number) => points.reduce((sum, point) => sum + of(point), 0) / points.length;
  const [time, used] = [mean(p => p[0]), mean(p => p[1])];
  return (Day * mean(p => (p[0] - time) * (p[1] - used))) / mean(p => (p[0] - time) ** 2);
}
