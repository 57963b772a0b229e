/** An element of an S3 answer. Names are looked up without their namespace, texts are never markup. */
export class Xml {
  private constructor(private readonly element: Element) {}

  /** Throws on text that is not XML. */
  static read(text: string): Xml {
    const root = new DOMParser().parseFromString(text, 'application/xml').documentElement;
    if (root.localName === 'parsererror' || root.getElementsByTagName('parsererror').length > 0) {
      throw new Error('The response is not valid XML.');
    }

    return new Xml(root);
  }

  get name(): string {
    return this.element.localName;
  }

  /** The text of the element itself. */
  get value(): string {
    return this.element.textContent ?? '';
  }

  all(name: string): Xml[] {
    return [...this.element.children].filter(child => child.localName === name).map(child => new Xml(child));
  }

  /** All children, whatever they are called, in their order. */
  children(): Xml[] {
    return [...this.element.children].map(child => new Xml(child));
  }

  first(name: string): Xml | null {
    for (const child of this.element.children) if (child.localName === name) return new Xml(child);
    return null;
  }

  /** The text of a child; null without the child. */
  text(name: string): string | null {
    return this.first(name)?.value ?? null;
  }

  number(name: string): number {
    return Number(this.text(name) ?? 0);
  }

  isTrue(name: string): boolean {
    return this.text(name) === 'true';
  }
}

/** Text for between two tags, or for an attribute. */
export function escapeXml(text: string): string {
  return text.replace(/[<>&"'\r\n\t]/g, c => `&#${c.charCodeAt(0)};`);
}
