import { useQuery } from '@tanstack/react-query';
import { s3, s3Xml } from '../../api/s3';
import { escapeXml } from '../../api/xml';

export interface EventRule {
  id: string;
  arn: string;
  events: string[];
  prefix: string;
  suffix: string;
}

/** The name by which the store knows a target, whatever region and case a rule has. */
export const targetOf = (arn: string) => arn.trim().split(':').slice(4).join(':').toLowerCase();

async function read(bucket: string): Promise<EventRule[]> {
  return (await s3Xml('GET', bucket, '', { notification: '' })).all('QueueConfiguration').map(rule => {
    const filters = rule.first('Filter')?.first('S3Key')?.children() ?? [];
    const filter = (name: string) => filters.find(f => f.text('Name')?.trim().toLowerCase() === name)?.text('Value') ?? '';
    return {
      id: rule.text('Id') ?? '',
      arn: rule.text('Queue') ?? '',
      events: rule.all('Event').map(e => e.value.trim()),
      prefix: filter('prefix'),
      suffix: filter('suffix'),
    };
  });
}

function write({ id, arn, events, prefix, suffix }: EventRule): string {
  const text = (name: string, value: string) => `<${name}>${escapeXml(value)}</${name}>`;
  const filter = (name: string, value: string) => value && `<FilterRule>${text('Name', name)}${text('Value', value)}</FilterRule>`;
  return (
    `<QueueConfiguration>${text('Id', id)}${text('Queue', arn)}${events.map(e => text('Event', e)).join('')}` +
    `<Filter><S3Key>${filter('prefix', prefix)}${filter('suffix', suffix)}</S3Key></Filter></QueueConfiguration>`
  );
}

/** Adds or removes one rule. The others are read anew, so that what somebody else has changed since the page loaded stays. */
export async function setEventRule(bucket: string, rule: EventRule, isThere: boolean): Promise<void> {
  const others = (await read(bucket)).map(write).filter(other => other !== write(rule));
  const body = `<NotificationConfiguration>${others.join('')}${isThere ? write(rule) : ''}</NotificationConfiguration>`;
  await s3('PUT', bucket, '', { notification: '' }, { body });
}

export const useEventRules = (bucket: string) => useQuery({ queryKey: ['bucket', bucket, 'events'], queryFn: () => read(bucket) });
