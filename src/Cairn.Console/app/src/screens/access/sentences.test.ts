import { expect, test } from 'vitest';
import { joined, linesOf, read } from './sentences';

const text = JSON.stringify(
  {
    Version: '2012-10-17',
    Statement: [
      {
        Effect: 'Allow',
        Action: 's3:ListBucket',
        Resource: 'arn:aws:s3:::photos',
        Condition: { StringLike: { 's3:prefix': 'ridge/*' } },
      },
      { Effect: 'Deny', Action: ['s3:PutObject', 's3:DeleteObject'], Resource: 'arn:aws:s3:::photos/ridge/raw/*' },
      {
        Effect: 'Allow',
        Action: 's3:GetObject',
        Resource: 'arn:aws:s3:::exports/*',
        Condition: { IpAddress: { 'aws:SourceIp': '10.20.0.0/16' } },
      },
    ],
  },
  null,
  2,
);

test('statements are sentences', () => {
  const said = read(text).map(
    s =>
      `${s.isAllowed ? 'May' : 'May never'} ${joined(s.verbs, s.isAllowed ? 'and' : 'or')} ${s.what}${s.only && `, ${s.only}`}.`,
  );
  expect(said).toEqual([
    'May list the bucket photos, only under ridge/.',
    'May never write or delete photos/ridge/raw/.',
    'May read everything in exports, only from 10.20.0.0/16.',
  ]);
});

test('each statement knows its lines', () => {
  const lines = text.split('\n');
  for (const [from, to] of linesOf(text)) {
    expect(lines[from - 1]).toBe('    {');
    expect(lines[to - 1]).toMatch(/^    \}/);
  }

  expect(linesOf(text)).toHaveLength(3);
  expect(linesOf('{"Version":"Statement",\n"Statement":\n{"Effect":"Allow",\n"Action":"a{\\"}"}\n}')).toEqual([[3, 4]]);
});
