// @vitest-environment jsdom
import { expect, test } from 'vitest';
import { asJson, changeRule, documentOf, nameRule, readRules, ruleXml, withRule } from './rules';

const old =
  '<Rule><ID>a</ID><Filter><And><Prefix>x/</Prefix><Tag><Key>k</Key><Value>v</Value></Tag></And></Filter><Status>Enabled</Status>' +
  '<Expiration><Days>30</Days></Expiration><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>' +
  '<NewerNoncurrentVersions>3</NewerNoncurrentVersions>' +
  '</NoncurrentVersionExpiration></Rule>';

test('a rule is a sentence', () => {
  const [rule] = readRules(documentOf(old));
  expect(rule).toMatchObject({
    id: 'a',
    isOn: true,
    appliesTo: 'x/, k = v',
    does: 'deletes objects after 30 days, old versions after 1 day except the newest 3',
  });
});

test('rules are added, switched off and removed without a change to the others', () => {
  const both = withRule(documentOf(old), ruleXml({ subject: 'uploads', prefix: 'a<b>&', days: 7 }, 'b'));
  expect(readRules(both).map(r => [r.id, r.does, r.prefix])[1]).toEqual([
    'b',
    'deletes incomplete uploads after 7 days',
    'a<b>&',
  ]);
  const off = changeRule(both, 'b', 'off')!;
  expect(readRules(off).map(r => r.isOn)).toEqual([true, false]);
  const one = changeRule(off, 'b', 'remove')!;
  expect(readRules(one)).toEqual(readRules(documentOf(old)));
  expect(changeRule(one, 'a', 'remove')).toBeNull();
  expect(() => changeRule(one, 'gone', 'remove')).toThrow('in the meantime');
});

test('a new rule gets a name of its own', () => {
  expect(nameRule({ subject: 'objects', prefix: 'rejected/2026/', days: 1 }, [])).toBe('rejected-2026');
  expect(nameRule({ subject: 'versions', prefix: '', days: 1 }, ['old-versions', 'old-versions-2'])).toBe('old-versions-3');
});

test('rules become the JSON of the AWS CLI, with lists, numbers and text as they were', () => {
  const tags = '<Tag><Key>a</Key><Value>1</Value></Tag><Tag><Key>b</Key><Value></Value></Tag>';
  const document = `<LifecycleConfiguration>
    <Rule><ID>7</ID><Filter><And><Prefix>it's &lt;</Prefix>${tags}</And></Filter><Expiration><Days>3</Days></Expiration></Rule>
    <Rule><Filter/><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration></Rule>
  </LifecycleConfiguration>`;
  const Tags = [{ Key: 'a', Value: '1' }, { Key: 'b', Value: '' }];
  expect(JSON.parse(asJson(document))).toEqual({
    Rules: [
      { ID: '7', Filter: { And: { Prefix: "it's <", Tags } }, Expiration: { Days: 3 } },
      { Filter: {}, Expiration: { ExpiredObjectDeleteMarker: true } },
    ],
  });
});
