/** A server-sent event. */
export interface ServerEvent {
  name: string;
  data: string;
}

/** Reads events as the store writes them: an optional name, one line of data, an empty line. A cut-off event is dropped. */
export async function* readEvents(body: ReadableStream<Uint8Array>): AsyncGenerator<ServerEvent> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const events = (rest + decoder.decode(piece.value, { stream: true })).split('\n\n');
    rest = events.pop()!;
    for (const lines of events.map(e => e.split('\n'))) {
      const field = (start: string) => lines.find(l => l.startsWith(start))?.slice(start.length);
      const data = field('data: ');
      if (data !== undefined) yield { name: field('event: ') ?? 'message', data };
    }
  }
}
