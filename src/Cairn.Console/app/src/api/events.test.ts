import { expect, it } from 'vitest';
import { readEvents } from './events';

it('reads the same events wherever the network cuts them', async () => {
  const bytes = new TextEncoder().encode('data: "größe 🪨"\n\n: note\n\nevent: end\ndata: {}\n\ndata: cut');
  for (let size = 1; size <= bytes.length; size++) {
    const body = new ReadableStream<Uint8Array>({
      start(stream) {
        for (let at = 0; at < bytes.length; at += size) stream.enqueue(bytes.slice(at, at + size));
        stream.close();
      },
    });
    const events = [];
    for await (const event of readEvents(body)) events.push(event);
    expect(events).toEqual([
      { name: 'message', data: '"größe 🪨"' },
      { name: 'end', data: '{}' },
    ]);
  }
});
