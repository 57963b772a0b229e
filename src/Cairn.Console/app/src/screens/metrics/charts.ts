import { about, bytes } from '../../format';

export interface Line {
  /** The server's name of the series. */
  series: string;
  name: string;
  /** A token, without its dashes. */
  colour: string;
  isFilled?: boolean;
}

export interface ChartKind {
  title: string;
  /** The first line gives the large figure, unless the lines add up or the highest counts. */
  lines: Line[];
  isSum?: boolean;
  isHighest?: boolean;
  /** The page shows the current value elsewhere, so the chart shows values only under the cursor. */
  isHistoryOnly?: boolean;
  format: (value: number) => string;
  /** The axis reaches at least so high, so that a flat line of zeros has a scale. */
  least: number;
}

const digits = (n: number) => (n >= 100 ? about(n) : String(Number(n.toPrecision(n >= 1 ? 3 : 2))));
const byteRate = (n: number) => `${bytes(n)}/s`;
const seconds = (n: number) => (n >= 1 ? `${digits(n)} s` : `${digits(n * 1000)} ms`);

export const traffic: ChartKind[] = [
  {
    title: 'Throughput',
    lines: [
      { series: 'sentBytesPerSecond', name: 'out', colour: 'c1', isFilled: true },
      { series: 'receivedBytesPerSecond', name: 'in', colour: 'c2' },
    ],
    isSum: true,
    format: byteRate,
    least: 1000,
  },
  {
    title: 'Requests',
    lines: [
      { series: 'requestsPerSecond', name: 'all', colour: 'c1', isFilled: true },
      { series: 'getsPerSecond', name: 'GET', colour: 'c3' },
      { series: 'putsPerSecond', name: 'PUT', colour: 'c2' },
    ],
    format: n => `${digits(n)}/s`,
    least: 1,
  },
  {
    title: 'Server errors',
    lines: [
      { series: 'serverErrorShare', name: 'server', colour: 'bad' },
      { series: 'clientErrorShare', name: 'client', colour: 'c6' },
    ],
    format: n => `${digits(n * 100)} %`,
    least: 0.004,
  },
  {
    title: 'Time to first byte',
    lines: [
      { series: 'firstByteMedianSeconds', name: 'median', colour: 'c1', isFilled: true },
      { series: 'firstByteP99Seconds', name: 'p99', colour: 'c3' },
    ],
    format: seconds,
    least: 0.002,
  },
];

export const allCharts: ChartKind[] = [
  ...traffic,
  {
    title: 'Drive latency',
    lines: [
      { series: 'driveSlowestSeconds', name: 'slowest drive', colour: 'c2' },
      { series: 'driveMeanSeconds', name: 'mean', colour: 'c1', isFilled: true },
    ],
    format: seconds,
    least: 0.002,
  },
  { title: 'Healing', lines: [{ series: 'healedBytesPerSecond', name: 'rebuilt', colour: 'c3' }], format: byteRate, least: 1000 },
  {
    title: 'Node memory',
    lines: [
      { series: 'memoryLargestBytes', name: 'largest', colour: 'c1', isFilled: true },
      { series: 'memorySmallestBytes', name: 'smallest', colour: 'c4' },
    ],
    format: bytes,
    least: 1000,
  },
  {
    title: 'Internode traffic',
    lines: [{ series: 'linkBytesPerSecond', name: 'network', colour: 'c1', isFilled: true }],
    format: byteRate,
    least: 1000,
  },
  { title: 'Objects', lines: [{ series: 'versions', name: 'including versions', colour: 'c1', isFilled: true }], format: about, least: 10 },
];

export const markColour = (kind: string) => (kind === 'drive' ? 'bad' : kind === 'update' ? 'c1' : 'c3');
