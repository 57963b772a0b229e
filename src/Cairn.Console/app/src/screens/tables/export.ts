import { tables } from '../../api/tables';

export type Format = 'csv' | 'json' | 'parquet';

/** Runs a statement for its whole result. The server writes every value, and protects CSV cells that look like formulas. */
export async function exportRows(sql: string, format: Format, signal: AbortSignal): Promise<Blob> {
  if (format !== 'json') return (await tables.file(sql, format, signal)).blob();
  const lines = await tables.file(sql, 'jsonl', signal);
  return new Response(toJsonArray(lines.body!), { headers: { 'Content-Type': 'application/json' } }).blob();
}

/** Turns JSON lines into one array. It does not parse them, because `JSON.parse` rounds long numbers. */
export function toJsonArray(lines: ReadableStream<Uint8Array<ArrayBuffer>>): ReadableStream<Uint8Array> {
  // A line break at the end of a chunk gets its comma only if another row follows.
  let separator = '\n';
  const array = new TransformStream<string, string>({
    start: output => output.enqueue('['),
    transform(text, output) {
      const endsLine = text.endsWith('\n');
      output.enqueue(separator + (endsLine ? text.slice(0, -1) : text).replaceAll('\n', ',\n'));
      separator = endsLine ? ',\n' : '';
    },
    flush: output => output.enqueue('\n]\n'),
  });
  return lines.pipeThrough(new TextDecoderStream()).pipeThrough(array).pipeThrough(new TextEncoderStream());
}
