import { counted, bytes, day } from '../../format';
import { escapeXml, Xml } from '../../api/xml';

export type Subject = 'objects' | 'versions' | 'uploads';

/** A rule as the page shows it. Its document stays as it is, so nothing is lost that the page does not know. */
export interface Rule {
  id: string;
  isOn: boolean;
  appliesTo: string;
  does: string;
  /** What it removes after how many days, for the drawing. */
  ends: { subject: Subject; days: number }[];
  prefix: string;
}

export function readRules(document: string): Rule[] {
  return Xml.read(document)
    .all('Rule')
    .map(rule => {
      const filter = rule.first('Filter')?.first('And') ?? rule.first('Filter') ?? rule;
      const prefix = filter.text('Prefix') ?? '';
      const expiration = rule.first('Expiration');
      const old = rule.first('NoncurrentVersionExpiration');
      const uploads = rule.first('AbortIncompleteMultipartUpload');
      const ends: Rule['ends'] = [];
      const does: string[] = [];
      if (expiration?.text('Days')) {
        ends.push({ subject: 'objects', days: expiration.number('Days') });
        does.push(`objects after ${counted(expiration.number('Days'), 'day')}`);
      }

      if (expiration?.text('Date')) does.push(`objects starting ${day(expiration.text('Date')!)}`);
      if (expiration?.isTrue('ExpiredObjectDeleteMarker')) does.push('expired delete markers');
      if (old) {
        const kept = old.number('NewerNoncurrentVersions');
        ends.push({ subject: 'versions', days: old.number('NoncurrentDays') });
        does.push(
          `old versions after ${counted(old.number('NoncurrentDays'), 'day')}${kept > 0 ? ` except the newest ${kept}` : ''}`,
        );
      }

      if (uploads) {
        ends.push({ subject: 'uploads', days: uploads.number('DaysAfterInitiation') });
        does.push(`incomplete uploads after ${counted(uploads.number('DaysAfterInitiation'), 'day')}`);
      }

      const limits = [
        prefix || null,
        ...filter.all('Tag').map(t => `${t.text('Key')} = ${t.text('Value')}`),
        filter.text('ObjectSizeGreaterThan') && `larger than ${bytes(filter.number('ObjectSizeGreaterThan'))}`,
        filter.text('ObjectSizeLessThan') && `smaller than ${bytes(filter.number('ObjectSizeLessThan'))}`,
      ].filter(Boolean);
      const transitions = [...rule.all('Transition'), ...rule.all('NoncurrentVersionTransition')];
      const actions = [
        does.length > 0 && `deletes ${does.join(', ')}`,
        transitions.length > 0 && `labels as ${transitions.map(t => t.text('StorageClass')).join(', ')}`,
      ].filter(Boolean);
      return {
        id: rule.text('ID') ?? '',
        isOn: rule.text('Status') === 'Enabled',
        prefix,
        ends,
        appliesTo: limits.length === 0 ? 'entire bucket' : limits.join(', '),
        does: actions.join('; ') || 'none',
      };
    });
}

export interface Draft {
  subject: Subject;
  prefix: string;
  days: number;
}

const Namespace = 'http://s3.amazonaws.com/doc/2006-03-01/';
const Names: Record<Subject, string> = { objects: 'old-objects', versions: 'old-versions', uploads: 'unfinished-uploads' };

/** A name that says what the rule is about, and that no other rule has. */
export function nameRule(draft: Draft, taken: string[]): string {
  const base = (draft.prefix.replace(/[^\p{L}\p{N}]+/gu, '-').replace(/^-|-$/g, '') || Names[draft.subject]).slice(0, 200);
  for (let i = 1; ; i++) {
    const name = i === 1 ? base : `${base}-${i}`;
    if (!taken.includes(name)) return name;
  }
}

export function ruleXml({ subject, prefix, days }: Draft, id: string): string {
  const action = {
    objects: `<Expiration><Days>${days}</Days></Expiration>`,
    versions: `<NoncurrentVersionExpiration><NoncurrentDays>${days}</NoncurrentDays></NoncurrentVersionExpiration>`,
    uploads: `<AbortIncompleteMultipartUpload><DaysAfterInitiation>${days}</DaysAfterInitiation></AbortIncompleteMultipartUpload>`,
  }[subject];
  return `<Rule><ID>${escapeXml(id)}</ID><Status>Enabled</Status><Filter><Prefix>${escapeXml(prefix)}</Prefix></Filter>${action}</Rule>`;
}

export const documentOf = (rules: string) => `<LifecycleConfiguration xmlns="${Namespace}">${rules}</LifecycleConfiguration>`;

/** The document with one more rule. */
export function withRule(document: string | null, rule: string): string {
  return document === null
    ? documentOf(rule)
    : document.replace(/<\/LifecycleConfiguration>\s*$/, `${rule}</LifecycleConfiguration>`);
}

/** Changes one rule of the document; null: no rule is left. */
export function changeRule(document: string, id: string, change: 'on' | 'off' | 'remove'): string | null {
  const xml = new DOMParser().parseFromString(document, 'application/xml');
  const rules = [...xml.documentElement.children].filter(r => r.localName === 'Rule');
  const child = (rule: Element, name: string) => [...rule.children].find(c => c.localName === name);
  const rule = rules.find(r => child(r, 'ID')?.textContent === id);
  if (rule === undefined) throw new Error('This rule was deleted in the meantime.');
  if (change === 'remove') rule.remove();
  else child(rule, 'Status')!.textContent = change === 'on' ? 'Enabled' : 'Disabled';
  return change === 'remove' && rules.length === 1 ? null : new XMLSerializer().serializeToString(xml);
}

const Numbers = /Days|NewerNoncurrentVersions|ObjectSize/;

function valueOf(element: Xml): unknown {
  const { name, value } = element;
  const children = element.children();
  if (children.length === 0 && name !== 'Filter') {
    return Numbers.test(name) ? Number(value) : name === 'ExpiredObjectDeleteMarker' ? value === 'true' : value;
  }

  const fields: Record<string, unknown> = {};
  for (const child of children) {
    const isList = child.name === 'Rule' || child.name.endsWith('Transition') || (child.name === 'Tag' && name === 'And');
    if (isList) ((fields[`${child.name}s`] ??= []) as unknown[]).push(valueOf(child));
    else fields[child.name] = valueOf(child);
  }

  return fields;
}

/** The document in the form that the AWS CLI and the SDKs take. */
export const asJson = (document: string, indent = 0) => JSON.stringify(valueOf(Xml.read(document)), null, indent);
