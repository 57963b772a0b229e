/** A text as one word of a POSIX shell, whatever it holds. */
export const quote = (text: string) => (/^[\w.:=/@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
