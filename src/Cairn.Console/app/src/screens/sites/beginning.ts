/** As much as a person reads side by side. */
export const MostBytes = 64_000;

/** The first bytes of an answer as lines of text; null where they are no text. The rest is not fetched. */
export async function readLines(response: Response): Promise<string[] | null> {
  const reader = response.body?.getReader();
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  for (let left = MostBytes; reader !== undefined && left > 0; ) {
    const { done, value } = await reader.read();
    if (done) break;
    try {
      text += decoder.decode(value.subarray(0, left), { stream: true });
    } catch {
      text = '\0';
      break;
    }
    left -= value.length;
  }

  await reader?.cancel();
  return text.includes('\0') ? null : text.split(/\r?\n/);
}
