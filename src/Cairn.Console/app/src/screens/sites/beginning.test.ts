import { expect, it } from 'vitest';
import { MostBytes, readLines } from './beginning';

it('reads lines of either ending', async () => {
  expect(await readLines(new Response('a\r\nb\nc'))).toEqual(['a', 'b', 'c']);
});

it('stops at the limit, also inside a character', async () => {
  expect(await readLines(new Response(`x${'ä'.repeat(MostBytes)}`))).toEqual([`x${'ä'.repeat(MostBytes / 2 - 1)}`]);
});

it('does not take other bytes for text', async () => {
  expect(await readLines(new Response(new Uint8Array([0x89, 0x50, 0x4e])))).toBeNull();
  expect(await readLines(new Response(new Uint8Array([0x50, 0, 0x4e])))).toBeNull();
});
