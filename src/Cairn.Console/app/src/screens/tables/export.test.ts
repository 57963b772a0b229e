import { expect, it } from 'vitest';
import { toJsonArray } from './export';

function convert(lines: string, chunkBytes: number): Promise<string> {
  const bytes = new TextEncoder().encode(lines);
  const chunks = new ReadableStream<Uint8Array<ArrayBuffer>>({
    start(output) {
      for (let i = 0; i < bytes.length; i += chunkBytes) output.enqueue(bytes.slice(i, i + chunkBytes));
      output.close();
    },
  });
  return new Response(toJsonArray(chunks)).text();
}

it('keeps every digit and character, wherever the chunks end', async () => {
  const rows = ['{"n":9007199254740993}', '{"n":0.10000000000000000001}', '{"n":"Köln 😀\\n"}'];
  for (let chunkBytes = 1; chunkBytes < 80; chunkBytes++) {
    expect(await convert(`${rows.join('\n')}\n`, chunkBytes)).toBe(`[\n${rows.join(',\n')}\n]\n`);
  }
});

it('writes an empty array for no rows', async () => {
  expect(JSON.parse(await convert('', 1))).toEqual([]);
});
