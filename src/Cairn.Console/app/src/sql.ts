/** Quotes any text as a SQL string. A carriage return is escaped, because the editor would turn it into a line feed. */
export function literal(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return text.includes('\r') ? `E${quoted.replaceAll('\\', '\\\\').replaceAll('\r', '\\r')}` : quoted;
}
